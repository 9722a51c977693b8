/** Rules out the faults that were only near an anomaly in time, so that no sentence sends the reader to them. */

import { compactsLogs, crashesNodes, delaysMessages, losesMessages } from '../../nemesis/lookup.ts';
import { findFaultsDuring, groupPeriodsByFault, type NearbyFaults, SUSPECTS_MAX, showsNoEffect } from './nearby.ts';
import type { FaultPeriod } from './periods.ts';

/** Compactions, and slow or lossy links, also occur in a healthy system. */
export const isMild = (period: FaultPeriod): boolean =>
  compactsLogs(period) || delaysMessages(period) || losesMessages(period);

/**
 * `from..to` is the time of the whole proof. `failingNodes` is empty unless the anomaly was seen inside nodes.
 * - Slow and lossy links are ruled out if a node crashed or restarted in that time.
 * - A compaction must have hit a failing node. If none is known, any other fault in that time rules it out.
 */
export function selectCandidates(
  periods: readonly FaultPeriod[],
  failingNodes: readonly string[],
  from: number,
  to: number,
): readonly FaultPeriod[] {
  const others = periods.filter((period) => !showsNoEffect(period) && !compactsLogs(period));
  const active = findFaultsDuring(others, from, to);
  const hasCrash = active
    .filter(crashesNodes)
    .some(({ startedAt, endedAt }) => startedAt >= from || (endedAt ?? Infinity) <= to);
  return periods.filter((period) => {
    if (!compactsLogs(period)) return !(hasCrash && isMild(period));
    return failingNodes.length === 0 ? active.length === 0 : period.targets.some((node) => failingNodes.includes(node));
  });
}

/** A compaction that was not ruled out has changed a failing node's files, so harsher faults must not crowd it out. */
export function promoteCompaction(nearby: NearbyFaults): NearbyFaults {
  const groups = groupPeriodsByFault(nearby.active);
  const position = groups.findIndex((group) => group.some(compactsLogs));
  if (position < SUSPECTS_MAX) return nearby;
  groups.splice(SUSPECTS_MAX - 1, 0, ...groups.splice(position, 1));
  return { ...nearby, active: groups.flat() };
}

export const sortMildLast = (periods: readonly FaultPeriod[]): FaultPeriod[] =>
  periods.toSorted((a, b) => Number(isMild(a)) - Number(isMild(b)));
