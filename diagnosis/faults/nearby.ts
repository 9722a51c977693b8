/** Finds the faults that were active at a given time, or had just ended. */

import type { FaultRecord } from '../../history/trial-records.ts';

/** Whether a fault ended without evidence of any effect. An active fault has no final evidence yet. */
export function showsNoEffect(fault: Pick<FaultRecord, 'tookEffect' | 'endedAt'>): boolean {
  return !fault.tookEffect && fault.endedAt !== null;
}

/** Faults active at any time in from..to. Those that showed no effect come last. */
export function findFaultsDuring<Fault extends FaultRecord>(
  faults: readonly Fault[],
  from: number,
  to: number,
): readonly Fault[] {
  const active = faults.filter((fault) => fault.startedAt <= to && (fault.endedAt === null || fault.endedAt >= from));
  return [...active.filter((fault) => !showsNoEffect(fault)), ...active.filter(showsNoEffect)];
}
