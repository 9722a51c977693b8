/**
 * Finds a file that a node writes outside its directory. A simulated power cut cannot affect such a file, so the
 * fault's evidence names it. Only files that are open at this moment can be seen (proc(5)).
 */

import { constants, lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { readOrEmpty } from '../supervisor/process-tree.ts';

const STANDARD_STREAMS = ['0', '1', '2'];
/** Nobody keeps lasting data in the kernel's files or in shared memory. */
const VOLATILE_FOLDERS = ['/proc', '/sys', '/dev'];

/**
 * `directory` is a real path, and `sinceMs` a time of the wall clock. `ownLog` is Ordeal's log of connections, which a
 * child of the node's reaper may have open.
 */
export function findFileWrittenOutside(
  pids: readonly number[],
  directory: string,
  sinceMs: number,
  ownLog?: string,
): string | undefined {
  const resolveIfWritten = (link: string): string[] => {
    const file = readlinkSync(link);
    // The path is checked first, because a call into the node's mount may hang.
    if (!file.startsWith('/') || [directory, ...VOLATILE_FOLDERS].some((folder) => `${file}/`.startsWith(`${folder}/`)))
      return [];
    if (ownLog !== undefined && basename(file) === basename(ownLog)) return [];
    // The permissions of a link in /proc/PID/fd show the mode in which the file was opened.
    const isOpenForWriting = (lstatSync(link).mode & constants.S_IWUSR) !== 0;
    const status = statSync(link);
    return isOpenForWriting && status.isFile() && status.nlink > 0 && status.mtimeMs >= sinceMs ? [file] : [];
  };
  return pids.flatMap((pid) =>
    readOrEmpty(() => readdirSync(`/proc/${pid}/fd`))
      .filter((descriptor) => !STANDARD_STREAMS.includes(descriptor))
      .flatMap((descriptor) => readOrEmpty(() => resolveIfWritten(`/proc/${pid}/fd/${descriptor}`))),
  )[0];
}
