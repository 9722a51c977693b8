/** Chooses where simulated programs keep their files. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Files in memory are much quicker to replace, but Docker allows only 64 MB of them. */
const MEMORY_FOLDER = '/dev/shm';
const AMPLE_BYTES = 2 ** 30;

/** Makes a folder in memory, unless that is short of space and the temporary folder has more. */
export function newFolder(holdsCode = false): string {
  const fitsMemory = freeBytes(MEMORY_FOLDER) > Math.min(AMPLE_BYTES, freeBytes(tmpdir()));
  const parent = fitsMemory && !(holdsCode && forbidsCode(MEMORY_FOLDER)) ? MEMORY_FOLDER : tmpdir();
  return fs.mkdtempSync(path.resolve(parent, 'ordeal-'));
}

/** Docker mounts it so, and servers unpack libraries into their /tmp. */
const forbidsCode = (folder: string): boolean =>
  new RegExp(String.raw` ${folder} \S+ \S*\bnoexec\b`).test(fs.readFileSync('/proc/self/mounts', 'utf8'));

function freeBytes(folder: string): number {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    const { bavail, bsize } = fs.statfsSync(folder);
    return bavail * bsize;
  } catch {
    return 0;
  }
}
