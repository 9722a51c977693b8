/** The sentences about the faults around an anomaly. Each comes with the faults that it names, for the picture. */

import { endTimeOf } from '../../../history/operation.ts';
import { moment } from '../../times.ts';
import { client, listed, verb } from '../../wording.ts';
import { buildFaultClause, buildFaultSentence, findMentionedFaults, showsNoEffect } from '../faults/describe.ts';
import { type FaultPeriod, faultPeriodsOf } from '../faults/periods.ts';
import type { TrialData } from '../trial-data.ts';
import { type SentenceContext, witnessesOf } from './context.ts';

export interface Circumstance {
  /** Empty if there is nothing to say. */
  readonly text: string;
  readonly faults: readonly FaultPeriod[];
}

export const NO_CIRCUMSTANCE: Circumstance = { text: '', faults: [] };

const LAST_FAULTS = 2;

/** "The read ran during the partition …." */
export function faultsOver(
  data: TrialData,
  time: readonly [number, number],
  what: string,
  over = 'was answered',
): Circumstance {
  return {
    text: buildFaultSentence(faultPeriodsOf(data), time, what, over),
    faults: findMentionedFaults(faultPeriodsOf(data), ...time),
  };
}

/** Completes an opening such as "This was at 4.420 s", if a fault was near. */
export function faultsAt(data: TrialData, at: number, opening: string): Circumstance {
  const clause = buildFaultClause(faultPeriodsOf(data), at);
  return { text: clause && `${opening}${clause}.`, faults: findMentionedFaults(faultPeriodsOf(data), at) };
}

/** The faults during the impossible operation. */
export function faultsOfAnswer(context: SentenceContext): Circumstance {
  const { seen, other } = witnessesOf(context) ?? {};
  if (seen === undefined) return NO_CIRCUMSTANCE;
  const isAlike = other != null && other.f === seen.f;
  const later = other != null && other.invokedAt > seen.invokedAt ? 'the earlier' : 'the later';
  const whose = !isAlike ? 'the' : other.process === seen.process ? later : `${client(seen, context.data.notation)}'s`;
  const over = seen.outcome === 'ok' ? 'was answered' : 'was over';
  return faultsOver(context.data, [seen.invokedAt, endTimeOf(seen)], `${whose} ${verb(seen.f)}`, over);
}

/** For a store that did not recover. */
export function lastFaults(data: TrialData): Circumstance {
  const faults = faultPeriodsOf(data)
    .filter(({ bit }) => bit)
    .slice(-LAST_FAULTS);
  const names = listed(faults.map(({ words }) => `the ${words}`));
  const text = `The last ${faults.length === 1 ? 'fault was' : 'faults were'} ${names}.`;
  return faults.length === 0 ? NO_CIRCUMSTANCE : { text, faults };
}

/** For an anomaly that no fault was near. */
export function latestFault(data: TrialData, at: number): Circumstance {
  if (data.trial.world === null) return NO_CIRCUMSTANCE;
  const when = `This was at ${moment(at)}`;
  const last = faultPeriodsOf(data).findLast((one) => !showsNoEffect(one) && one.startedAt <= at);
  if (last !== undefined)
    return { text: `${when}. The latest fault was the ${last.words}, at ${moment(last.startedAt)}.`, faults: [last] };
  const why = data.faults.length === 0 ? 'without any fault' : 'before any fault had taken effect';
  return { text: `${when}, ${why}.`, faults: [] };
}
