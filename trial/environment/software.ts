/**
 * Fingerprints the software of a simulated trial: the tracer, the processor, and the files that the programs loaded. If
 * a rerun diverges, comparing the fingerprints shows what has changed.
 */

import { createHash } from 'node:crypto';
import { existsSync, realpathSync, statSync } from 'node:fs';
import { arch, cpus, homedir } from 'node:os';
import path from 'node:path';
import { z } from 'zod';
import { tryReadFile } from '../../runtime/optional-files.ts';
import { isPossibleSecretName } from '../../runtime/secrets/names.ts';
import { findSecretsInText } from '../../runtime/secrets/patterns.ts';
import { splitCommand } from '../../systems/maelstrom/node-programs.ts';
import { ensureTracerBuilt } from '../../world/simulator/programs/build.ts';
import type { LoadedFile } from '../../world/simulator/programs/loaded-files.ts';
import { projectRoot } from '../project/root.ts';
import { filesOf, type SpecNames } from '../spec/definitions.ts';

/** Digests by file name. The names are only shown and compared: a stored name never makes Ordeal read a file. */
const digests = z.record(z.string(), z.string());

export const softwareSchema = z.object({
  /** A digest of the tracer's sources. */
  simulator: z.string(),
  processor: z.string(),
  /** The user's own files. */
  own: digests,
  /** The installed programs that were executed. */
  interpreters: digests,
  libraries: digests,
});

export type Software = z.output<typeof softwareSchema>;
export type SoftwareKind = 'own' | 'interpreters' | 'libraries';

const SYSTEM_PATH = /^\/(usr|lib\w*|s?bin|etc|opt|nix|snap)\//;
const PACKAGE_PATH = /\/((site|dist)-packages|node_modules|gems|lib\/(python[\d.]+|ruby|jvm)|\.\w[^/]*)\//;
const CODE_FILE =
  /\.(so[\d.]*|pyc?|pyz|rb|[cm]?[jt]sx?|node|wasm|jar|zip|class|java|clj.?|dll|beam|exs?|erl|lua|p[lm]|php)$/;
const CONFIG_FILE = /\.(json|ya?ml|toml|ini|conf|cfg|properties|edn|xml|sh)$/;
const FILES_MAX = 5000;
const FILE_BYTES_MAX = 512 * 2 ** 20;

/** Also returns the contents of the user's own files, as `sources`. */
export function fingerprintSoftware(
  spec: SpecNames,
  loaded: readonly LoadedFile[],
): { software: Software; sources: Buffer[] } {
  const software: Software = {
    simulator: path.basename(path.dirname(ensureTracerBuilt().tracer)),
    processor: `${cpus()[0]?.model ?? 'unknown'} (${arch()})`,
    own: {},
    interpreters: {},
    libraries: {},
  };
  const sources: Buffer[] = [];
  const nodeArgv = filesOf(spec).flatMap((file) => (file.role === 'node' ? splitCommand(file.path) : []));
  const commandFiles = nodeArgv.filter(path.isAbsolute).flatMap(resolveFile);
  const executed = loaded.filter(({ isExecuted }) => isExecuted).flatMap(({ file }) => resolveFile(file));
  const root = realpathSync(projectRoot());
  for (const file of [...new Set(loaded.flatMap(({ file }) => resolveFile(findPythonSource(file))))]
    .slice(0, FILES_MAX)
    .sort()) {
    const kind = isUserFile(file, root, commandFiles, executed)
      ? 'own'
      : executed.includes(file)
        ? 'interpreters'
        : 'libraries';
    const isCode = CODE_FILE.test(file) || executed.includes(file) || commandFiles.includes(file);
    const content = isCode || kind === 'own' ? tryReadFile(file) : null;
    if (content === null) continue;
    if (kind === 'own') sources.push(content);
    const digest = kind === 'own' ? digestUserFile(file, content, isCode) : digestOf(content);
    if (digest !== null) software[kind][formatPortablePath(file, root, kind)] = digest;
  }
  return { software, sources };
}

/** Whether the user wrote or built the file. `commandFiles` are the files on the node's command line. */
function isUserFile(file: string, root: string, commandFiles: readonly string[], executed: readonly string[]): boolean {
  if (file.startsWith(`${root}/`)) return commandFiles.includes(file) || !PACKAGE_PATH.test(file.slice(root.length));
  // An interpreter in PREFIX/bin keeps its libraries in PREFIX/lib.
  const prefixes = executed.flatMap((executable) => /^(.+\/)bin\/[^/]+$/.exec(executable)?.[1] ?? []);
  const belongsToInterpreter = prefixes.some(
    (prefix) => file.startsWith(`${prefix}bin/`) || file.startsWith(`${prefix}lib/`),
  );
  return file === commandFiles.at(-1) || !(SYSTEM_PATH.test(file) || PACKAGE_PATH.test(file) || belongsToInterpreter);
}

/**
 * The digest of a small file would let anyone guess a password in it. So a configuration file is identified only by its
 * size, and source code is hashed without its secrets. Returns null for other data files.
 */
function digestUserFile(file: string, content: Buffer, isCode: boolean): string | null {
  if (!isCode && content.toString('latin1', 0, 2) !== '#!') return CONFIG_FILE.test(file) ? formatSize(content) : null;
  // A NUL byte marks a binary.
  if (content.includes(0)) return digestOf(content);
  // Drop the value from assignments such as `const password = "…"`.
  const text = content.toString().replace(/^(\W*(?:\w+ ){0,4}(\w+)\W{0,3}[=:]\s*)["'].*/gm, (line, start, name) => {
    return isPossibleSecretName(name) ? start : line;
  });
  return digestOf(findSecretsInText(text).reduce((rest, secret) => rest.replaceAll(secret, ''), text));
}

const formatSize = (content: Buffer): string => `${content.length} bytes`;
const digestOf = (content: Buffer | string): string => createHash('sha256').update(content).digest('hex').slice(0, 16);

/** Maps a cached .pyc file to its source. The .pyc embeds the source's modification time, so its digest is unstable. */
function findPythonSource(file: string): string {
  const source = file.replace(/__pycache__\/([^/.]+)\.[^/]*pyc$/, '$1.py');
  return existsSync(source) ? source : file;
}

function formatPortablePath(file: string, root: string, kind: SoftwareKind): string {
  if (file.startsWith(`${root}/`)) return `.${file.slice(root.length)}`;
  if (kind === 'own') return `…/${file.split('/').slice(-2).join('/')}`;
  return file.startsWith(`${homedir()}/`) ? `~${file.slice(homedir().length)}` : file;
}

/** Returns the real path, or nothing if the file is empty, too large or missing: programs probe many paths. */
function resolveFile(file: string): string[] {
  try {
    const status = statSync(file);
    return status.isFile() && status.size > 0 && status.size <= FILE_BYTES_MAX ? [realpathSync.native(file)] : [];
  } catch {
    return [];
  }
}
