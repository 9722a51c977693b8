/** Finds the faults that were active at a given time, or had just ended. */

import { groupBy } from '../../history/lists.ts';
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

/** A fault that healed at most this long ago is still mentioned. */
export const RECENT_NS = 2e9;

/** Further active faults are only counted. */
export const SUSPECTS_MAX = 2;

export interface NearbyFaults {
  readonly active: readonly FaultPeriod[];
  /** A fault that had ended. If it is set, none was active. */
  readonly last?: FaultPeriod;
  /** The end of the time in question. */
  readonly at: number;
}

/**
 * Chooses the first of these that exists:
 * 1. The faults that were active in from..to, except those that showed no effect.
 * 2. The last effective fault to end, however long ago, if any fault was active or had ended within RECENT_NS.
 * 3. The active faults that showed no effect.
 */
export function findNearbyFaults(faults: readonly FaultPeriod[], from: number, to: number): NearbyFaults {
  // A call that began at the instant of a heal came after the fault.
  const active = findFaultsDuring(faults, from, to).filter(({ endedAt }) => from === to || endedAt !== from);
  const effective = active.filter((fault) => !showsNoEffect(fault));
  if (effective.length > 0) return { active: effective, at: to };
  const ended = faults
    .filter((fault) => endOf(fault) <= to)
    .sort((a, b) => endOf(b) - endOf(a) || b.startedAt - a.startedAt);
  const last = ended.find(({ tookEffect }) => tookEffect);
  const isAnyNear = active.length > 0 || ended.some((fault) => to - endOf(fault) <= RECENT_NS);
  return last !== undefined && isAnyNear ? { active: [], last, at: to } : { active, at: to };
}

const endOf = ({ endedAt }: FaultRecord): number => endedAt ?? Number.POSITIVE_INFINITY;

export const listSuspects = ({ active, last }: NearbyFaults): FaultPeriod[] =>
  last === undefined ? groupPeriodsByFault(active).slice(0, SUSPECTS_MAX).flat() : [last];

/** Groups the periods of one kill, whose nodes come back at different times. */
export function groupPeriodsByFault(periods: readonly FaultPeriod[]): FaultPeriod[][] {
  return [...groupBy(periods, ({ index, kind }) => `${index} ${kind}`).values()].flatMap((group) =>
    group[0]?.traits.messages === 'blocked' ? group.map((period) => [period]) : [group],
  );
}
