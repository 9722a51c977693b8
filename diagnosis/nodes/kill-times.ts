/**
 * Works out when a kill fault actually killed its nodes. The fault may stall their disks first and kill them a little
 * later.
 */

import type { FaultRecord, NodeEvent } from '../../history/trial-records.ts';
import { stallNsOf } from '../faults/find-periods.ts';

export interface KillTimes {
  /** A lower bound: no node was killed before this time. */
  readonly killedAt: number;
  /** When the last target was seen to exit; null if no exit was recorded. */
  readonly deadBy: number | null;
}

/**
 * Derives the times from the exits recorded during the fault. If there are none, uses the time at which the fault
 * began.
 */
export function deriveKillTimes(fault: FaultRecord, events: readonly NodeEvent[]): KillTimes {
  const { targets, startedAt, endedAt } = fault;
  const exits = events
    .filter(
      ({ kind, node, at }) =>
        kind === 'exited' && targets.includes(node) && at >= startedAt && (endedAt === null || at <= endedAt),
    )
    .map(({ at }) => at);
  const dueAt = startedAt + stallNsOf(fault);
  const diedWhenDue = exits.length > 0 && exits.every((at) => at >= dueAt);
  return {
    killedAt: fault.facts.struckAt ?? (diedWhenDue ? dueAt : startedAt),
    deadBy: exits.length === 0 ? null : Math.max(...exits),
  };
}
