/** Chooses where simulated programs keep their files. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** Files in memory are much quicker to replace, but Docker allows only 64 MB of them. */
const MEMORY_FOLDER = '/dev/shm';
const AMPLE_BYTES = 2 ** 30;

/** Makes a folder in memory, unless that is short of space and the temporary folder has more. */
export function newFolder(): string {
  const fitsMemory = freeBytes(MEMORY_FOLDER) > Math.min(AMPLE_BYTES, freeBytes(tmpdir()));
  return fs.mkdtempSync(path.resolve(fitsMemory ? MEMORY_FOLDER : tmpdir(), 'ordeal-'));
}

function freeBytes(folder: string): number {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    const { bavail, bsize } = fs.statfsSync(folder);
    return bavail * bsize;
  } catch {
    return 0;
  }
}
