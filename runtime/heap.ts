/** Node ends a process whose heap is full, and no code can catch that. This notices it in time. */

import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';

/** Above this share, V8 does little but collect garbage, and soon gives up. */
const FULL_SHARE = 0.85;

export const readHeapLimitBytes = (): number => getHeapStatistics().heap_size_limit;

export function describeFullHeap(): string {
  const largerMb = Math.max(4096, 1024 * Math.round((2 * readHeapLimitBytes()) / 2 ** 30));
  return `too little memory: Node's heap is full; raise its limit, as with NODE_OPTIONS=--max-old-space-size=${largerMb}`;
}

/** No HistoryError, because it says nothing about the file or about the flags that were being tried. */
class FullHeapError extends Error {
  override readonly name = 'FullHeapError';
}

/** Returns a function for a growing task to call now and then. It throws FullHeapError if the task fills the heap. */
export function createHeapGuard(): () => void {
  const flagBytes = readOldGenerationFlagBytes();
  let lowestShare = 1;
  return () => {
    const share = measureOldGenerationShare(flagBytes);
    lowestShare = Math.min(lowestShare, share);
    // A heap that was crowded all along may hold only the garbage of an earlier task.
    if (share > FULL_SHARE && lowestShare < FULL_SHARE / 2) throw new FullHeapError(describeFullHeap());
  };
}

function measureOldGenerationShare(flagBytes: number): number {
  let usedBytes = 0;
  let limitBytes = readHeapLimitBytes();
  for (const space of getHeapSpaceStatistics()) {
    // The limit includes the young generation, which may take half as much again as its main space.
    if (space.space_name === 'new_space') limitBytes -= 1.5 * space.space_size;
    else usedBytes += space.space_used_size;
  }
  return usedBytes / Math.min(limitBytes, flagBytes);
}

/**
 * V8 shrinks the young generation as the heap fills, but still counts its largest size in the limit. That matters in a
 * heap that was made small with this flag.
 */
function readOldGenerationFlagBytes(): number {
  const flags = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const megabytes = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=(\d+)/g)].at(-1)?.[1];
  return Number(megabytes) * 2 ** 20 || Number.POSITIVE_INFINITY;
}
