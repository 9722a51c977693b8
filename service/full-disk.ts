/** What the service says when its disk is full, and how it keeps the reserve that lets it go on. */

import { fillReserve, isDiskFull, measureRoom } from '../history/store/disk-space.ts';
import { Problem } from './problem.ts';

const REFILL_INTERVAL_MS = 5000;

export const adviseFreeing = (bytes: number): string =>
  `free ${bytes > 0 ? `at least ${Math.ceil(bytes / 1e5) / 10} MB` : 'some'}, for example by deleting trials`;

/** Null if there is room. */
export function describeFullDisk(directory: string): string | null {
  const missingBytes = -measureRoom(directory);
  if (missingBytes <= 0) return null;
  return `the disk of the results folder is full, so no trial or check can start: ${adviseFreeing(missingBytes)}`;
}

export function createDiskFullProblem(directory: string, neededBytes = 0): Problem {
  const detail =
    describeFullDisk(directory) ??
    `the disk has no room for this: ${adviseFreeing(neededBytes - measureRoom(directory))}`;
  return new Problem(503, 'disk-full', detail, { retryAfter: 60 });
}

/** Throws Problem 503 if the disk is full, or would be with these bytes. */
export function requireRoom(directory: string, bytes = 0): void {
  if (measureRoom(directory) < bytes) throw createDiskFullProblem(directory, bytes);
}

/** Fills the reserve now, and whenever there is room again. Returns the function that stops it. */
export function maintainReserve(directory: string): () => void {
  fillReserve(directory);
  const timer = setInterval(() => isDiskFull(directory) || fillReserve(directory), REFILL_INTERVAL_MS).unref();
  return () => clearInterval(timer);
}
