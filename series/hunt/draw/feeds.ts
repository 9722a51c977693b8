/** What a hunt does for a change feed, whose code no other workload reaches, and whose bugs lie around compactions. */

import { MS } from '../../../history/time-units.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { compactsLogs } from '../../../nemesis/lookup.ts';
import { drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { between, draws } from '../../../runtime/draw.ts';
import { WORKLOADS } from '../../../workload/registry.ts';
import type { ScheduleContext } from '../sequences/schedule.ts';

const FEED_WEIGHT = 3;
const COMPACTIONS = 6;
const COMPACTION_MS = 20;

export const followsFeed = (workload: string): boolean => WORKLOADS.get(workload)?.traits.followsFeed === true;

/** Repeats a feed's workload at the end of the list, so that it is taken more often. */
export const weighFeeds = (workloads: readonly string[]): string[] => [
  ...workloads,
  ...Array.from({ length: FEED_WEIGHT - 1 }, () => workloads.filter(followsFeed)).flat(),
];

/** Compactions throughout the trial, unless the hunt does not allow them, or they are among its drawn `kinds`. */
export function drawCompactions(
  { seed, nodes, timeMs }: ScheduleContext,
  possible: readonly Fault[],
  kinds: readonly Fault[],
): ScheduledFault[] {
  const fault = possible.find(compactsLogs);
  const periodMs = Math.floor(timeMs / (COMPACTIONS + 1));
  if (fault === undefined || kinds.some(compactsLogs) || periodMs < 4 * COMPACTION_MS) return [];
  const draw = draws(seed, 'hunt.compactions');
  return Array.from({ length: COMPACTIONS }, (_, index) => {
    const atMs = (index + 1) * periodMs - between(draw(index), 0, Math.floor(periodMs / 2));
    return planFault(fault.name, atMs * MS, COMPACTION_MS * MS, drawSeedParams(fault, seed, index, nodes));
  });
}
