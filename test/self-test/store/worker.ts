/** The process that a server detaches. */

import { readFileSync } from 'node:fs';

export const WORKER = ['sleep', '601'];

export function isWorker(pid: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8') === `${WORKER.join('\0')}\0`;
  } catch {
    return false;
  }
}
