/** The folder in which a store keeps the files and the output of a trial's nodes. */

import { cpSync, lstatSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const nodeFilesOf = (storeDirectory: string, id: string): string => join(storeDirectory, 'nodes', id);

/** Leaves out sockets and pipes, and follows no link. */
export function copyNodeFiles(from: string, to: string): void {
  const filter = (file: string): boolean => {
    const entry = lstatSync(file);
    return entry.isFile() || entry.isDirectory() || entry.isSymbolicLink();
  };
  cpSync(from, to, { recursive: true, verbatimSymlinks: true, preserveTimestamps: true, filter });
}

export function moveNodeFiles(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  try {
    renameSync(from, to);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error;
    copyNodeFiles(from, to);
    rmSync(from, { recursive: true, force: true });
  }
}
