/** Creates the temporary folder in which a tracer's simulated programs keep their files. */

import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { createTemporaryFolder, MEMORY_FOLDER } from '../../../runtime/temporary-folder.ts';

/** Files in memory are much quicker to replace, but Docker allows only 64 MB of them. */
const AMPLE_BYTES = 2 ** 30;

/** Makes a folder in memory, unless that is short of space and the temporary folder has more. */
export function createTracerFolder(needsExec = false): string {
  const fitsMemory = measureFreeBytes(MEMORY_FOLDER) > Math.min(AMPLE_BYTES, measureFreeBytes(tmpdir()));
  const parent = fitsMemory && !(needsExec && isMountedNoexec(MEMORY_FOLDER)) ? MEMORY_FOLDER : tmpdir();
  return createTemporaryFolder(parent).path;
}

/** Docker mounts /dev/shm with noexec, and servers unpack libraries into their /tmp. */
const isMountedNoexec = (folder: string): boolean =>
  new RegExp(String.raw` ${folder} \S+ \S*\bnoexec\b`).test(fs.readFileSync('/proc/self/mounts', 'utf8'));

function measureFreeBytes(folder: string): number {
  try {
    fs.accessSync(folder, fs.constants.W_OK);
    const { bavail, bsize } = fs.statfsSync(folder);
    return bavail * bsize;
  } catch {
    return 0;
  }
}
