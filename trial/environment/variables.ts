/** Which environment variables may be written into a record, and which may be taken from a stranger's. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { isSecretName, secretsIn } from '../../runtime/secrets.ts';

/** Settings of runtimes that neither hold a secret nor name code. */
const SETTING =
  /^(LANG|LC_(ALL|CTYPE)|GO(MAXPROCS|GC|MEMLIMIT|DEBUG)|PYTHON(UNBUFFERED|HASHSEED|OPTIMIZE|UTF8)|NODE_ENV)$/;

/** Loaders, shells and runtimes take code from variables that begin or end like this. */
const RUNTIMES = [
  'LD_|GLIBC_|GCONV_|MALLOC_|OPENSSL_|BASH|ZDOT|GIT_|SSH_|XDG_|ORDEAL_|PYTHON|PYENV_|PIP_|UV_|CONDA|VIRTUAL_ENV',
  'NODE_(?!COUNT$|ID$)|NPM_|DENO_|BUN_|RUBY|RBENV_|GEM_|BUNDLE|PERL|LUA_|PHP|JULIA_|_?JAVA|JDK_|JVM_|ERL_|ELIXIR_',
  'DOTNET_|CORECLR_|COMPLUS_|MONO_|CARGO_|RUSTC|RUSTUP_|CGO_|GO(ENV|TOOLCHAIN|CACHE|AUTH)|GHCRTS|(ENV|IFS|PS4)$',
];
const LOADS_CODE = new RegExp(`^(${RUNTIMES.join('|')})|(PATH|HOME|ROOT|OPTS|OPTIONS|FLAGS|PROXY|CMD|COMMAND)$`, 'i');

const SECRET_WORD =
  /SECRET|TOKEN|PASSW|CREDENTIAL|PRIVATE|COOKIE|LICEN|KEY(_|$)|(^|_)(PASS|PWD?|AUTH|CREDS?|PIN|OTP|SALT|PAT)(_|$)/i;
const WORD_OR_NUMBER =
  /^([a-z]{1,16}|[A-Z]{1,16}|[a-z]*([A-Z][a-z]{2,}){1,3}|[a-z]\d\d?|[\d.]{1,6}([a-z]|ms|us|.i?B)?)$/;
const PLAIN = { charactersMax: 40, wordsMax: 5 };

export const isSetting = (name: string, value: string): boolean =>
  SETTING.test(name) && /^(\w[\w.,=@-]{0,200})?$/.test(value);

/** It says where this machine keeps its software. Another machine may well do without it. */
export const isLocation = (name: string): boolean =>
  /^(PATH|LD_LIBRARY_PATH|TMPDIR|VIRTUAL_ENV|CONDA_PREFIX)$|(HOME|ROOT)$/.test(name);

/** Wider than `isSecretName`, because a mistake here only keeps a value out of a record. */
export const maybeSecretName = (name: string): boolean => isSecretName(name) || SECRET_WORD.test(name);

/** Too little to be a secret, a program or a name. */
export const isSwitch = (value: string): boolean => /^(\d?|true|false|yes|no|on|off)$/i.test(value);

/** Whether it reads like "stale", "read-index" or "150ms", and nothing suggests a secret. */
export function isPlain(name: string, value: string): boolean {
  if (isSetting(name, value) || isSwitch(value)) return true;
  if (maybeSecretName(name) || value.length > PLAIN.charactersMax || secretsIn(value).length > 0) return false;
  const words = value.split(/[-_,=]/);
  return words.length <= PLAIN.wordsMax && words.every((word) => WORD_OR_NUMBER.test(word));
}

/** Whether a record may set it unasked: it names no code, file, host, flag or variable, and replaces no path. */
export function isHarmless(name: string, value: string): boolean {
  if (isSetting(name, value)) return true;
  if (LOADS_CODE.test(name) || process.env[name]?.startsWith('/')) return false;
  if (isSwitch(value) || /^\d+(\.\d+)?[a-z]{0,2}$/.test(value)) return true;
  return /^\w[\w,=-]{0,200}$/.test(value) && process.env[value] === undefined && !isProgram(value);
}

/** A wrapper script may run "$PYTHON". */
function isProgram(word: string): boolean {
  const folders = [...(process.env.PATH?.split(path.delimiter) ?? []), '/usr/bin', '/bin', '/usr/sbin', '/sbin'];
  return folders.some((folder) => existsSync(path.join(folder, word)));
}

/** A script must never run "rm -r $DATA/" without its variable. */
export function isRiskyToHide(name: string, value: string, sources: readonly Buffer[]): boolean {
  if (!/^[A-Za-z_]\w{0,199}$/.test(name)) return false;
  const isPath = value.includes('/') && !value.includes('://');
  const use = new RegExp(String.raw`\$\{?${name}\b${isPath ? `|["'.]${name}\\b` : ''}`);
  return sources.some((source) => !source.includes(0) && source.includes(name) && use.test(source.toString()));
}
