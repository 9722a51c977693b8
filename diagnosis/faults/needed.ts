/** Finds a trial's own faults among those that reruns have shown its failure to need. */

import type { Blame } from '../../checker/verdict.ts';
import { namesOfFault } from '../../history/fault-names.ts';
import { crashesAbruptly, crashesOnly, dropsUnsynced } from '../../nemesis/lookup.ts';
import type { TrialRecord } from '../record.ts';
import { type FaultPeriod, isSameAttack } from './periods.ts';

export type Need = Blame['needs'][number];

/** The periods that may stand for a need: those with its index, else with its site, else of its kind. */
export function matchNeed({ faults }: TrialRecord, periods: readonly FaultPeriod[], need: Need): FaultPeriod[] {
  const indexOf = ({ index, restart }: FaultPeriod): number => restart?.partOf?.index ?? index;
  const named = faults.filter((fault) => namesOfFault(fault).includes(need.kind)).map(({ index }) => index);
  const ofKind = periods.filter(
    (period) => named.includes(indexOf(period)) || (crashesOnly(need.kind) && crashesAbruptly(period)),
  );
  const withIndex = periods.filter((period) => indexOf(period) === need.index);
  const atSite = ofKind.filter(({ facts }) => need.site !== undefined && facts.crashPoint?.site === need.site);
  return [withIndex, atSite].find(({ length }) => length > 0) ?? ofKind;
}

/** A different fault for each need, those with a site first. `periods` has the likeliest first. */
export function chooseNeededFaults(
  record: TrialRecord,
  periods: readonly FaultPeriod[],
  { needs }: Blame,
): FaultPeriod[] {
  const choices = needs.map((need) => ({ need, matches: matchNeed(record, periods, need) }));
  const atSites: FaultPeriod[] = [];
  const others: FaultPeriod[] = [];
  // A need with few matches chooses first, so that another does not take its only one.
  for (const { need, matches } of choices.sort((a, b) => a.matches.length - b.matches.length)) {
    const free = matches.find((period) => !atSites.includes(period) && !others.includes(period));
    (need.site === undefined ? others : atSites).push(...matches.filter((period) => free && isSameNeed(period, free)));
  }
  return [...atSites, ...periods.filter((period) => others.includes(period))];
}

/** An experiment does not take a chase apart, so all its strikes count. */
const isSameNeed = (a: FaultPeriod, b: FaultPeriod): boolean =>
  isSameAttack(a, b) || (a.index === b.index && a.strike !== undefined);

export const needsPowerCut = ({ needs }: Blame): boolean => needs.some(({ kind }) => dropsUnsynced(kind));

/** Whether the crashes that the simulator adds by itself may matter. Without an experiment, they may. */
export const mayNeedSimulatedCrashes = (blame: Blame | undefined): boolean =>
  blame?.needs.some(({ kind }) => kind === 'background:process') ?? true;
