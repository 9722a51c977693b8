/** Finds the faults that were active at a given time. */

import type { FaultRecord } from '../../history/trial-records.ts';
import type { FaultPeriod } from './periods.ts';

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

/** Groups the periods of one kill, whose nodes come back at different times. */
export function groupPeriodsByFault(periods: readonly FaultPeriod[]): FaultPeriod[][] {
  return [...Map.groupBy(periods, ({ index, kind }) => `${index} ${kind}`).values()].flatMap((group) =>
    group[0]?.traits.messages === 'blocked' ? group.map((period) => [period]) : [group],
  );
}
