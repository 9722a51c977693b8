/** Works on a node's real files without root, even where the store has made them read-only. */

import fs from 'node:fs';
import { joinPathBytes } from '../../../disk/inode.ts';

/** Runs `action` while the owner has full access to a directory or a regular file, and then restores its mode. */
export function withAccess<T>(path: Buffer, action: () => T, stat = fs.lstatSync(path)): T {
  const needed = stat.isDirectory() ? 0o700 : 0o600;
  if ((stat.mode & needed) === needed) return action();
  fs.chmodSync(path, stat.mode | needed);
  try {
    return action();
  } finally {
    fs.chmodSync(path, stat.mode);
  }
}

/** Sorted, because the file system's own order may differ between runs. */
export const listNames = (directory: Buffer): string[] => fs.readdirSync(directory, 'latin1').sort();

export function emptyDirectory(directory: Buffer): void {
  withAccess(directory, () => {
    for (const name of listNames(directory)) removeRecursively(joinPathBytes(directory, name));
  });
}

export function removeRecursively(path: Buffer): void {
  const stat = fs.lstatSync(path, { throwIfNoEntry: false });
  if (stat?.isDirectory()) {
    emptyDirectory(path);
    fs.rmdirSync(path);
  } else if (stat !== undefined) fs.unlinkSync(path);
}
