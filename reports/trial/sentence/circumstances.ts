/**
 * Writes the sentence about the faults around an anomaly, for a report's headline. Each sentence comes with the faults
 * that it names, so that the picture can show the same ones.
 */

import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { type FaultPeriod, faultPeriodsOf, isStall } from '../../../diagnosis/faults/periods.ts';
import { endTimeOf } from '../../../history/operation.ts';
import { joinWithAnd } from '../../../runtime/text.ts';
import { formatTime } from '../../times.ts';
import { formatClient, operationNounOf } from '../../wording.ts';
import { buildFaultClause, buildFaultSentence, findMentionedFaults } from '../faults/describe.ts';
import { isImportedHistory, type TrialData } from '../trial-data.ts';
import { type SentenceContext, witnessesOf } from './context.ts';
import { findSimulatedCrashes } from './simulated-crashes.ts';

export interface Circumstance {
  /** Empty if there is nothing to say. */
  readonly text: string;
  readonly faults: readonly FaultPeriod[];
}

export const NO_CIRCUMSTANCE: Circumstance = { text: '', faults: [] };

const LAST_FAULTS = 2;

/** "The read ran during the partition …." */
export function describeFaultsDuring(
  data: TrialData,
  time: readonly [number, number],
  subject: string,
  ending = 'was answered',
): Circumstance {
  return {
    text: buildFaultSentence(faultPeriodsOf(data), time, subject, ending),
    faults: findMentionedFaults(faultPeriodsOf(data), ...time),
  };
}

/** Completes an opening such as "This was at 4.420 s", if a fault was near. */
export function describeFaultsAt(data: TrialData, at: number, opening: string): Circumstance {
  const clause = buildFaultClause(faultPeriodsOf(data), at);
  return { text: clause && `${opening}${clause}.`, faults: findMentionedFaults(faultPeriodsOf(data), at) };
}

/**
 * Names the faults during the operation whose answer is impossible. If the operation that it contradicts has the same
 * function, the subject tells them apart: "the later read", or "client 3's read".
 */
export function describeFaultsDuringAnswer(context: SentenceContext): Circumstance {
  const { impossible, contradicted } = witnessesOf(context) ?? {};
  if (impossible === undefined) return NO_CIRCUMSTANCE;
  const isSameFunction = contradicted != null && contradicted.f === impossible.f;
  const ordinal = contradicted != null && contradicted.invokedAt > impossible.invokedAt ? 'the earlier' : 'the later';
  const determiner = !isSameFunction
    ? 'the'
    : contradicted.process === impossible.process
      ? ordinal
      : `${formatClient(impossible, context.data.notation)}'s`;
  const ending = impossible.outcome === 'ok' ? 'was answered' : 'was over';
  return describeFaultsDuring(
    context.data,
    [impossible.invokedAt, endTimeOf(impossible)],
    `${determiner} ${operationNounOf(impossible.f)}`,
    ending,
  );
}

/** Names the last faults that took effect, for a system that did not recover. */
export function describeLastFaults(data: TrialData): Circumstance {
  const faults = faultPeriodsOf(data)
    .filter((period) => period.tookEffect && !isStall(period))
    .slice(-LAST_FAULTS);
  const names = joinWithAnd(faults.map(({ words: name }) => `the ${name}`));
  const text = `The last ${faults.length === 1 ? 'fault was' : 'faults were'} ${names}.`;
  return faults.length === 0 ? NO_CIRCUMSTANCE : { text, faults };
}

/** Names the latest earlier fault, for an anomaly that had none nearby. An imported history has no faults to name. */
export function describeLatestFault(data: TrialData, at: number): Circumstance {
  if (isImportedHistory(data.trial)) return NO_CIRCUMSTANCE;
  const when = `This was at ${formatTime(at)}`;
  const last = faultPeriodsOf(data).findLast((period) => !showsNoEffect(period) && period.startedAt <= at);
  if (last !== undefined)
    return {
      text: `${when}. The latest fault was the ${last.words}, at ${formatTime(last.startedAt)}.`,
      faults: [last],
    };
  if (findSimulatedCrashes(data).some((crash) => crash.at <= at)) return NO_CIRCUMSTANCE;
  const why = data.faults.length === 0 ? 'without any fault' : 'before any fault had taken effect';
  return { text: `${when}, ${why}.`, faults: [] };
}
