/** Records the files that simulated programs loaded, and what ran them. */

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { arch, cpus, homedir } from 'node:os';
import path from 'node:path';
import { z } from 'zod';
import { secretsIn } from '../../runtime/secrets.ts';
import { wordsOf } from '../../systems/maelstrom/node-programs.ts';
import { builtSupervisor } from '../../world/simulator/programs/build.ts';
import type { LoadedFile } from '../../world/simulator/programs/loaded-files.ts';
import { projectRoot } from '../project/root.ts';
import { filesOf, type Named } from '../spec/definitions.ts';
import { maybeSecretName } from './variables.ts';

/** By the file's name. The names are only shown and compared: a record never makes Ordeal read a file. */
const digests = z.record(z.string(), z.string());

export const softwareSchema = z.object({
  /** A digest of the supervisor's sources. */
  simulator: z.string(),
  processor: z.string(),
  own: digests,
  /** The installed programs that were executed. */
  interpreters: digests,
  libraries: digests,
});

export type Software = z.output<typeof softwareSchema>;
export type FileKind = 'own' | 'interpreters' | 'libraries';

const INSTALLED = /^\/(usr|lib\w*|s?bin|etc|opt|nix|snap)\//;
const PACKAGES = /\/((site|dist)-packages|node_modules|gems|lib\/(python[\d.]+|ruby|jvm)|\.\w[^/]*)\//;
const CODE =
  /\.(so[\d.]*|pyc?|pyz|rb|[cm]?[jt]sx?|node|wasm|jar|zip|class|java|clj.?|dll|beam|exs?|erl|lua|p[lm]|php)$/;
const SETTINGS = /\.(json|ya?ml|toml|ini|conf|cfg|properties|edn|xml|sh)$/;
const FILES_MAX = 5000;
const FILE_BYTES_MAX = 512 * 2 ** 20;

/** `sources` are the contents of the user's own files. */
export function softwareOf(spec: Named, loaded: readonly LoadedFile[]): { software: Software; sources: Buffer[] } {
  const software: Software = {
    simulator: path.basename(path.dirname(builtSupervisor().supervisor)),
    processor: `${cpus()[0]?.model ?? 'unknown'} (${arch()})`,
    own: {},
    interpreters: {},
    libraries: {},
  };
  const sources: Buffer[] = [];
  const words = filesOf(spec).flatMap((file) => (file.role === 'node' ? wordsOf(file.path) : []));
  const named = words.filter(path.isAbsolute).flatMap(resolved);
  const executed = loaded.filter(({ isExecuted }) => isExecuted).flatMap(({ file }) => resolved(file));
  const root = realpathSync(projectRoot());
  for (const file of [...new Set(loaded.flatMap(({ file }) => resolved(sourceOf(file))))].slice(0, FILES_MAX).sort()) {
    const kind = isOwn(file, root, named, executed) ? 'own' : executed.includes(file) ? 'interpreters' : 'libraries';
    const isCode = CODE.test(file) || executed.includes(file) || named.includes(file);
    const content = isCode || kind === 'own' ? contentOf(file) : null;
    if (content === null) continue;
    if (kind === 'own') sources.push(content);
    const digest = kind === 'own' ? ownDigest(file, content, isCode) : digestOf(content);
    if (digest !== null) software[kind][spelled(file, root, kind)] = digest;
  }
  return { software, sources };
}

function isOwn(file: string, root: string, named: readonly string[], executed: readonly string[]): boolean {
  if (file.startsWith(`${root}/`)) return named.includes(file) || !PACKAGES.test(file.slice(root.length));
  // An interpreter in PREFIX/bin keeps its libraries in PREFIX/lib.
  const prefixes = executed.flatMap((one) => /^(.+\/)bin\/[^/]+$/.exec(one)?.[1] ?? []);
  const isOfInterpreter = prefixes.some((one) => file.startsWith(`${one}bin/`) || file.startsWith(`${one}lib/`));
  return file === named.at(-1) || !(INSTALLED.test(file) || PACKAGES.test(file) || isOfInterpreter);
}

/** The digest of a small file would let anyone guess a password in it. So settings are known only by their size. */
function ownDigest(file: string, content: Buffer, isCode: boolean): string | null {
  if (!isCode && content.toString('latin1', 0, 2) !== '#!') return SETTINGS.test(file) ? sizeOf(content) : null;
  if (content.includes(0)) return digestOf(content);
  const text = content.toString().replace(/^(\W*(?:\w+ ){0,4}(\w+)\W{0,3}[=:]\s*)["'].*/gm, (line, start, name) => {
    return maybeSecretName(name) ? start : line;
  });
  return digestOf(secretsIn(text).reduce((rest, secret) => rest.replaceAll(secret, ''), text));
}

const sizeOf = (content: Buffer): string => `${content.length} bytes`;
const digestOf = (content: Buffer | string): string => createHash('sha256').update(content).digest('hex').slice(0, 16);

/** Python opens a module's compiled copy if there is one. That holds the time of its source. */
function sourceOf(file: string): string {
  const source = file.replace(/__pycache__\/([^/.]+)\.[^/]*pyc$/, '$1.py');
  return existsSync(source) ? source : file;
}

function spelled(file: string, root: string, kind: FileKind): string {
  if (file.startsWith(`${root}/`)) return `.${file.slice(root.length)}`;
  if (kind === 'own') return `…/${file.split('/').slice(-2).join('/')}`;
  return file.startsWith(`${homedir()}/`) ? `~${file.slice(homedir().length)}` : file;
}

/** Nothing if it is no file: programs try many places. */
function resolved(file: string): string[] {
  try {
    const status = statSync(file);
    return status.isFile() && status.size > 0 && status.size <= FILE_BYTES_MAX ? [realpathSync.native(file)] : [];
  } catch {
    return [];
  }
}

function contentOf(file: string): Buffer | null {
  try {
    return readFileSync(file);
  } catch {
    return null;
  }
}
