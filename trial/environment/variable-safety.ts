/**
 * Heuristics for the environment variables that are stored with a simulated trial. Stored trials get shared, so there
 * are two risks: storing a value may leak a secret (`isSafeToDisclose`), and applying a value from a stranger's trial
 * may run code (`isSafeToApply`). In doubt, only the variable's name is stored.
 */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { containsKnownSecret } from '../../runtime/secrets/mask.ts';
import { isPossibleSecretName } from '../../runtime/secrets/names.ts';
import { findSecretsInText } from '../../runtime/secrets/patterns.ts';
import { isPlainSetting } from '../../runtime/secrets/variables.ts';

/** Settings of runtimes that neither hold a secret nor name code. */
const RUNTIME_SETTING =
  /^(LANG|LC_(ALL|CTYPE)|GO(MAXPROCS|GC|MEMLIMIT|DEBUG)|PYTHON(UNBUFFERED|HASHSEED|OPTIMIZE|UTF8)|NODE_ENV)$/;

/** Loaders, shells and runtimes take code from variables that begin or end like this. */
const RUNTIME_PREFIXES = [
  'LD_|GLIBC_|GCONV_|MALLOC_|OPENSSL_|BASH|ZDOT|GIT_|SSH_|XDG_|ORDEAL_|PYTHON|PYENV_|PIP_|UV_|CONDA|VIRTUAL_ENV',
  'NODE_(?!COUNT$|ID$)|NPM_|DENO_|BUN_|RUBY|RBENV_|GEM_|BUNDLE|PERL|LUA_|PHP|JULIA_|_?JAVA|JDK_|JVM_|ERL_|ELIXIR_',
  'DOTNET_|CORECLR_|COMPLUS_|MONO_|CARGO_|RUSTC|RUSTUP_|CGO_|GO(ENV|TOOLCHAIN|CACHE|AUTH)|GHCRTS|(ENV|IFS|PS4)$',
];
const LOADS_CODE = new RegExp(
  `^(${RUNTIME_PREFIXES.join('|')})|(PATH|HOME|ROOT|OPTS|OPTIONS|FLAGS|PROXY|CMD|COMMAND)$`,
  'i',
);

export const isRuntimeSetting = (name: string, value: string): boolean =>
  RUNTIME_SETTING.test(name) && /^(\w[\w.,=@-]{0,200})?$/.test(value);

/** Whether the variable says where this machine keeps its software. Another machine may not need it. */
export const isInstallPathVariable = (name: string): boolean =>
  /^(PATH|LD_LIBRARY_PATH|TMPDIR|VIRTUAL_ENV|CONDA_PREFIX)$|(HOME|ROOT)$/.test(name);

/** Whether the value is empty, a digit or a boolean, and so cannot be a secret, a program or a name. */
export const isSwitch = (value: string): boolean => /^(\d?|true|false|yes|no|on|off)$/i.test(value);

/** Whether it reads like "stale", "read-index" or "150ms", and nothing suggests a secret. */
export function isSafeToDisclose(name: string, value: string): boolean {
  if (isRuntimeSetting(name, value) || isSwitch(value)) return true;
  if (isPossibleSecretName(name) || !isPlainSetting(value)) return false;
  return findSecretsInText(value).length === 0 && !containsKnownSecret(value);
}

/**
 * Whether a stored trial may set the variable without the user's consent. The value must name no code, file, host, flag
 * or variable, and replace no path.
 */
export function isSafeToApply(name: string, value: string): boolean {
  if (isRuntimeSetting(name, value)) return true;
  if (LOADS_CODE.test(name) || process.env[name]?.startsWith('/')) return false;
  const isQuantity = /^\d+(\.\d+)?[a-z]{0,2}$/.test(value);
  if (isSwitch(value) || isQuantity) return true;
  const isPlainWord = /^\w[\w,=-]{0,200}$/.test(value);
  return isPlainWord && process.env[value] === undefined && !isProgramName(value);
}

/** A program's name is an unsafe value, because a wrapper script may execute a variable, as in "$PYTHON". */
function isProgramName(word: string): boolean {
  const folders = [...(process.env.PATH?.split(path.delimiter) ?? []), '/usr/bin', '/bin', '/usr/sbin', '/sbin'];
  return folders.some((folder) => existsSync(path.join(folder, word)));
}

/**
 * Whether one of the user's text files expands the variable, or looks it up while it holds a path. A script must never
 * run "rm -r $DATA/" with DATA unset.
 */
export function isRiskyToUnset(name: string, value: string, sources: readonly Buffer[]): boolean {
  if (!/^[A-Za-z_]\w{0,199}$/.test(name)) return false;
  const isPath = value.includes('/') && !value.includes('://');
  // Matches a shell's $NAME, with or without braces. For a path, it also matches "NAME" and env.NAME.
  const reference = new RegExp(String.raw`\$\{?${name}\b${isPath ? `|["'.]${name}\\b` : ''}`);
  return sources.some((source) => !source.includes(0) && source.includes(name) && reference.test(source.toString()));
}
