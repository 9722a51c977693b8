import { readdirSync, readFileSync } from 'node:fs';

/** Processes whose command line contains the directory: a trial's nodes and its network process. Needs Linux. */
export function processesOf(directory: string): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes(directory);
    } catch {
      return false;
    }
  });
}
