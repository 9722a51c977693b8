/** Moves the start of a scheduled fault. It ends when it did before. */

import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';

export function moveStart(fault: ScheduledFault, at: number): ScheduledFault {
  return { ...fault, at, durationNs: Math.max(0, fault.at + fault.durationNs - at) };
}

/** The same crash at a fixed time, without a crash point or stalled syncs. */
export function toPlainCrash(fault: ScheduledFault, at: number): ScheduledFault {
  const { point: _point, holdNs: _hold, ...asked } = Object(fault.asked);
  return moveStart({ ...fault, asked }, at);
}
