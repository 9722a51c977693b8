/** Loads a user's file, locates errors in it, and hashes it to detect changes. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { relativePath } from '../slashes.ts';
import { formatFrameLocation, parseFrames } from '../stack.ts';
import { createTemporaryFolder } from '../temporary-folder.ts';
import { withTimeout } from '../with-timeout.ts';
import { onForeignExit } from './foreign-exit.ts';
import { importUserModule } from './user-module.ts';

const RELATIVE_IMPORT = /\b(?:from|import)\s*\(?\s*['"](\.[^'"]+)['"]/g;

const LOADING_TIMEOUT_MS = 30_000;
const LOADING_TIMEOUT_MESSAGE = 'it is not loaded after 30 s: perhaps an await outside of all functions still waits';

export interface UserFile {
  /** The file's absolute path. */
  readonly path: string;
  /** A hash of the file and of the user files that it imports. */
  readonly sha256: string;
  readonly exported: { readonly [name: string]: unknown };
}

/** A mistake in a user's file; the message says where: "my-store.ts:12:7: …". */
export class UserFileError extends Error {
  override readonly name = 'UserFileError';
}

/** Rejects with UserFileError if the file is missing, does not parse, or throws. */
export async function importUserFile(file: string): Promise<UserFile> {
  const source = path.resolve(file);
  if (!existsSync(source)) throw new UserFileError(`${file}: there is no such file`);
  process.setSourceMapsEnabled(true);
  const stopWatchingExit = onForeignExit((code, location) =>
    console.error(`ordeal: broken: process.exit(${code}) at ${location} ended the process while ${file} was loaded`),
  );
  try {
    const exported = await withTimeout(importUserModule(source), LOADING_TIMEOUT_MS, LOADING_TIMEOUT_MESSAGE);
    return { path: source, sha256: digestOf(source), exported };
  } catch (error) {
    throw new UserFileError(describeLoadError(error, file, path.dirname(source)), { cause: error });
  } finally {
    stopWatchingExit();
  }
}

/** The file and all user files it imports, directly or indirectly. */
export function listFileAndImports(source: string): readonly string[] {
  const files = new Set([source]);
  // Iterating over a Set also visits elements added during the loop.
  for (const file of files)
    for (const [, imported = ''] of readFileSync(file, 'utf8').matchAll(RELATIVE_IMPORT)) {
      const target = path.resolve(path.dirname(file), imported);
      if (existsSync(target) && statSync(target).isFile()) files.add(target);
    }
  return [...files];
}

function digestOf(source: string): string {
  const hash = createHash('sha256');
  for (const file of listFileAndImports(source)) hash.update(readFileSync(file));
  return hash.digest('hex');
}

/** Prefixes the message with the error's location in the user's files, if known: "my-store.ts:12:7: Cannot read …". */
function describeLoadError(error: unknown, file: string, folder: string): string {
  if (!(error instanceof Error)) return `${file}: it threw ${String(error)}`;
  // The TypeScript loader reports "/path/my-store.ts:12:7: ERROR: message".
  const [, syntaxLocation, syntaxMessage] = /^((?:\/|\w:\\).*:\d+:\d+): ERROR: (.*)$/m.exec(error.message) ?? [];
  if (syntaxLocation !== undefined) return `${relativePath(process.cwd(), syntaxLocation)}: ${syntaxMessage}`;
  const location =
    findErrorLocation(error, folder) ?? (error instanceof SyntaxError ? locateSyntaxError(path.resolve(file)) : null);
  return `${location ?? file}: ${error.message}`;
}

/** Node reports the line of a syntax error only when that error terminates the process. */
function locateSyntaxError(source: string): string | null {
  using folder = createTemporaryFolder();
  const copy = path.join(folder.path, 'copy.mjs');
  for (const file of listFileAndImports(source)) {
    copyFileSync(file, copy);
    const { stderr } = spawnSync(process.execPath, ['--check', copy], { encoding: 'utf8' });
    const [, line] = /copy\.mjs:(\d+)/.exec(stderr) ?? [];
    if (line !== undefined) return `${relativePath(process.cwd(), file)}:${line}`;
  }
  return null;
}

/** Prefixes the error's message with its location in the user's files, and returns the error for rethrowing. */
export function prefixErrorLocation(error: unknown, folder: string): unknown {
  const location = findErrorLocation(error, folder);
  if (error instanceof Error && location !== null && !error.message.startsWith(location))
    error.message = `${location}: ${error.message}`;
  return error;
}

/** The first stack frame in a file under `folder`, as "my-store.ts:12:7"; null if there is no such frame. */
export function findErrorLocation(error: unknown, folder: string): string | null {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const frame = parseFrames(stack).find(
    ({ file }) => file.startsWith(folder + path.sep) && !file.includes('node_modules'),
  );
  return frame === undefined ? null : formatFrameLocation(frame);
}
