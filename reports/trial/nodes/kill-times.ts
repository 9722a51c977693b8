/**
 * Works out when a kill fault actually killed its nodes. The fault may stall their disks first and kill them a little
 * later.
 */

import { didDisksHang } from '../../../history/reasons/legacy-sentences.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';
import { fieldOf, numberFieldOf } from '../../json-field.ts';

export interface KillTimes {
  /** When the nodes' disks began to hang; null if they did not. */
  readonly hungAt: number | null;
  /** A lower bound: no node was killed before this time. */
  readonly killedAt: number;
  /** When the last target was seen to exit; null if no exit was recorded. */
  readonly deadBy: number | null;
}

/**
 * Derives the times from the exits recorded during the fault. If there are none, uses the time at which the fault
 * began.
 */
export function deriveKillTimes(
  { targets, startedAt, endedAt, asked: parameters }: FaultRecord,
  events: readonly NodeEvent[],
): KillTimes {
  const exits = events
    .filter(
      ({ kind, node, at }) =>
        kind === 'exited' && targets.includes(node) && at >= startedAt && (endedAt === null || at <= endedAt),
    )
    .map(({ at }) => at);
  const stallNs = numberFieldOf(fieldOf(parameters, 'drawn'), 'holdNs') ?? numberFieldOf(parameters, 'holdNs') ?? 0;
  // The nemesis draws a stall time even for a system whose disks cannot hang, so check that they did.
  const wasStalled =
    stallNs > 0 && (fieldOf(parameters, 'disksHung') ?? didDisksHang(fieldOf(parameters, 'summary'))) === true;
  const diedAfterStall = wasStalled && exits.length > 0 && exits.every((at) => at >= startedAt + stallNs);
  return {
    hungAt: diedAfterStall ? startedAt : null,
    // `struckAt` is set if the kill waited for a crash point, such as the node's next sync.
    killedAt: diedAfterStall ? startedAt + stallNs : (numberFieldOf(parameters, 'struckAt') ?? startedAt),
    deadBy: exits.length === 0 ? null : Math.max(...exits),
  };
}
