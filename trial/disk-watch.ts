/**
 * Watches the disk that a trial's nodes share with the results folder. Nodes whose writes fail may crash, stall or lose
 * data. Nobody asked for that fault, so such a trial says nothing about the store.
 */

import { isDiskFull } from '../history/store/disk-space.ts';
import { systemOf } from './spec/definitions.ts';
import type { TrialRun } from './trial-run.ts';

const CHECK_INTERVAL_MS = 100;
/** The built-in cluster marks the errors of a disk fault. Other nodes' exits under such a fault are no failures. */
const NO_SPACE = /no space left on device(?! \(injected\))/i;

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

/**
 * Marks the failures that name a lack of space, so that the trial is broken. The watch misses a disk that is full only
 * for a moment, and an allocation that fails as a whole. A system's own fault may fill a disk on purpose.
 */
export function distrustFailuresWithoutSpace({ spec, faults, failures }: TrialRun): void {
  const ownKinds = Object.keys(systemOf(spec).ownFaults ?? {});
  if ([...faults.values()].some(({ kind }) => ownKinds.includes(kind))) return;
  for (const [index, failure] of failures.entries())
    if (NO_SPACE.test(JSON.stringify(failure))) failures[index] = { ...failure, detail: { spoilsHistory: true } };
}
