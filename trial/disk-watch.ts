/**
 * Watches the disk that a trial's nodes share with the results folder. Nodes whose writes fail may crash, stall or lose
 * data. Nobody asked for that fault, so such a trial says nothing about the store.
 */

import { isDiskFull } from '../history/store/disk-space.ts';

const CHECK_INTERVAL_MS = 100;

/** Calls `onFull` whenever it finds the disk full. The returned function looks a last time, and ends the watch. */
export function watchDisk(directory: string, onFull: () => void): () => void {
  const check = (): void => {
    if (isDiskFull(directory)) onFull();
  };
  const timer = setInterval(check, CHECK_INTERVAL_MS).unref();
  return () => {
    clearInterval(timer);
    check();
  };
}
