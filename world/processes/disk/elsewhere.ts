/**
 * Finds a file that a node writes outside its directory. Only files that are open at this moment can be seen (proc(5)).
 */

import { constants, lstatSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { unlessGone } from '../supervisor/process-family.ts';

const STANDARD_STREAMS = ['0', '1', '2'];
/** Nobody keeps lasting data in the kernel's files or in shared memory. */
const VOLATILE = ['/proc', '/sys', '/dev'];

/** `directory` is a real path, and `sinceMs` a time of the wall clock. */
export function fileWrittenElsewhere(pids: readonly number[], directory: string, sinceMs: number): string | undefined {
  const written = (link: string): string[] => {
    const file = readlinkSync(link);
    // The path is checked first, because a call into the node's mount may hang.
    if (!file.startsWith('/') || [directory, ...VOLATILE].some((folder) => `${file}/`.startsWith(`${folder}/`)))
      return [];
    const isOpenForWriting = (lstatSync(link).mode & constants.S_IWUSR) !== 0;
    const status = statSync(link);
    return isOpenForWriting && status.isFile() && status.nlink > 0 && status.mtimeMs >= sinceMs ? [file] : [];
  };
  return pids.flatMap((pid) =>
    unlessGone(() => readdirSync(`/proc/${pid}/fd`))
      .filter((descriptor) => !STANDARD_STREAMS.includes(descriptor))
      .flatMap((descriptor) => unlessGone(() => written(`/proc/${pid}/fd/${descriptor}`))),
  )[0];
}
