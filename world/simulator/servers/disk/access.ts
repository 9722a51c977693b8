/** Works on a node's real files without root, even where the store has made them read-only. */

import fs from 'node:fs';
import { joinPathBytes } from '../../../disk/inode.ts';

/** For a directory or a regular file. */
export function withAccess<T>(path: Buffer, act: () => T, stat = fs.lstatSync(path)): T {
  const needed = stat.isDirectory() ? 0o700 : 0o600;
  if ((stat.mode & needed) === needed) return act();
  fs.chmodSync(path, stat.mode | needed);
  try {
    return act();
  } finally {
    fs.chmodSync(path, stat.mode);
  }
}

/** Sorted, because the file system's own order may differ between runs. */
export const namesIn = (directory: Buffer): string[] => fs.readdirSync(directory, 'latin1').sort();

export function empty(directory: Buffer): void {
  withAccess(directory, () => {
    for (const name of namesIn(directory)) remove(joinPathBytes(directory, name));
  });
}

export function remove(path: Buffer): void {
  const stat = fs.lstatSync(path, { throwIfNoEntry: false });
  if (stat?.isDirectory()) {
    empty(path);
    fs.rmdirSync(path);
  } else if (stat !== undefined) fs.unlinkSync(path);
}
