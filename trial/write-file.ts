/** Writes user-named output files atomically, with a clear error on failure. */

import { existsSync, readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { makeDirectory } from '../history/store/directory.ts';
import { StoreError } from '../history/store/store-error.ts';
import { isStaticPage } from '../reports/static-page.ts';
import { isInside } from '../runtime/slashes.ts';
import { InputError } from './input-error.ts';

/** Writes a file, creating its folder if needed. `advice` tells the user what to do if the path is not writable. */
export function writeAtomically(path: string, text: string, advice: string): void {
  const existing = statSync(path, { throwIfNoEntry: false });
  const temporaryPath = `${path}.tmp`;
  try {
    // A device or pipe, such as /dev/stdout, is written directly and never replaced.
    if (existing !== undefined && !existing.isFile()) {
      writeFileSync(path, text);
      return;
    }
    makeDirectory(dirname(resolve(path)));
    writeFileSync(temporaryPath, text);
    renameSync(temporaryPath, existing === undefined ? path : realpathSync(path));
  } catch (error) {
    tryRemove(temporaryPath);
    throw createWriteError(path, error, advice);
  }
}

/** For a page whose name Ordeal chooses inside `--out`. Throws InputError if somebody else's file has that name. */
export function requireReplaceablePage(path: string): void {
  if (existsSync(path) && statSync(path).isFile() && !isStaticPage(readFileSync(path, 'utf8')))
    throw new InputError(`${path} was not written by Ordeal: move it, or give --out another directory`);
}

/** Whether `input` is the file or folder `output`, or lies inside it, also by way of links. */
export function isWithinOutput(output: string, input: string): boolean {
  if (isInside(output, input)) return true;
  return existsSync(output) && existsSync(input) && isInside(realpathSync(output), realpathSync(input));
}

/** A full disk is a store error. Any other failure is a usage error, because the user chose the path. */
export function createWriteError(path: string, error: unknown, advice: string): InputError | StoreError {
  const { code, message = String(error) } = error as NodeJS.ErrnoException;
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new StoreError('full', `no room left on the disk to write ${path} (${code}): free some space`);
  return new InputError(`cannot write ${path} (${code ?? message}): ${advice}`);
}

function tryRemove(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The parent path is not a directory, or is not writable.
  }
}
