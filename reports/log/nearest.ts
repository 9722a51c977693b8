/**
 * Finds what any node logged just around a call. Its own node may only have forwarded it, and polls find a new leader
 * too late, so no node is preferred. The report and its script both use this.
 */

import { keepLowestRanked } from '../../history/lists.ts';
import type { LogLine } from '../../history/trial-records.ts';
import { templateOf } from './repeats.ts';

const AROUND_NS = 250e6;
/** A node that logs more lines of one kind in that time is doing its usual work. */
const REPEATS_MAX = 2;
/** A later line names no cause, unless it was read late. It counts as this many times further away. */
const LATER_WEIGHT = 5;

/** The lines nearest to `at`, in the order of `logs`, with at most one of each kind. */
export function findNearestLines(
  logs: readonly LogLine[],
  at: number,
  max: number,
  isWanted: (line: LogLine) => boolean,
): LogLine[] {
  const distance = (line: LogLine): number => Math.max(at - line.at, LATER_WEIGHT * (line.at - at));
  const nearby = logs.filter((line) => Math.abs(line.at - at) <= AROUND_NS && isWanted(line));
  const candidates = new Set(
    [...Map.groupBy(nearby, templateOf).values()]
      .filter((lines) => lines.length <= REPEATS_MAX * new Set(lines.map(({ node }) => node)).size)
      .flatMap((lines) => keepLowestRanked(lines, 1, distance)),
  );
  return keepLowestRanked(
    nearby.filter((line) => candidates.has(line)),
    max,
    distance,
  );
}
