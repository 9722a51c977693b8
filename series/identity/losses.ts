/**
 * Gives the wrong answers that follow from a loss the identity of that loss. After a store has forgotten a write, it is
 * chance which call meets the old state first: a read, a compare-and-set, or a second acquire.
 *
 * An expected loss must not excuse another bug. So an anomaly keeps its own identity unless going back to an earlier
 * state explains its kind, its proof spans the loss, and the data in question was not seen again.
 */

import { isAbsence } from '../../checker/absence.ts';
import { modelTraits } from '../../checker/models/registry.ts';
import { isCollection, type ModelTraits } from '../../checker/models/traits.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { isDelete, isReadOnlyOperation } from '../../history/declarations/questions.ts';
import { endTimeOf } from '../../history/operation.ts';
import { isLoss, isWrongAnswer } from './compare.ts';
import {
  type IdentifiedAnomaly,
  type Identity,
  LOST_ELEMENT,
  LOST_GRANT,
  LOST_WRITE,
  type TimeSpan,
} from './identity.ts';
import { SIDE_EFFECTS_OF_LOSS, SIGNS_OF_LOSS } from './loss-kinds.ts';
import { findProofSpan, listRestarts, type Restart } from './proof-span.ts';
import { normalizeShape } from './shape.ts';
import { Sightings } from './sightings.ts';

export function attributeToLosses(record: TrialRecord, identified: IdentifiedAnomaly[]): IdentifiedAnomaly[] {
  const allRestarts = listRestarts(record);
  const listRestartsDuring = ([from, to]: TimeSpan) => allRestarts.filter((one) => one.to >= from && one.from <= to);
  const trial = { record, listRestartsDuring, sightings: new Sightings(record, identified) };
  const open = identified.filter((one) => isWrongAnswer(one.identity) && !one.isOnlyOnReplicas);

  const spans = new Map<IdentifiedAnomaly, TimeSpan>();
  const spanOfLossAt = new Map<Restart, TimeSpan>();
  for (const one of open) {
    const span = findKnownLoss(trial, one) ?? findLostPremise(trial, one) ?? findLossAtRestart(trial, one);
    if (span === null) continue;
    spans.set(one, span);
    for (const restart of listRestartsDuring(span)) spanOfLossAt.set(restart, span);
  }
  for (const one of spanOfLossAt.size > 0 ? open : []) {
    const span =
      spans.get(one) ??
      listPossibleRestarts(trial, one)
        .map((restart) => spanOfLossAt.get(restart))
        .find(Boolean);
    if (span !== undefined) spans.set(one, span);
  }

  const identity = chooseLossIdentity(modelTraits(record.verdict.model));
  return identified.map((one) => {
    const span = spans.get(one);
    if (span === undefined) return one;
    return { ...one, identity, span };
  });
}

interface ExaminedTrial {
  readonly record: TrialRecord;
  readonly sightings: Sightings;
  listRestartsDuring(span: TimeSpan): Restart[];
}

/** Stores often keep these kinds of data in different ways. Locks, for example, may be meant to live only in memory. */
function chooseLossIdentity(traits: ModelTraits): Identity {
  if (traits.readBack === 'token' || traits.finalReads === 'none') return LOST_GRANT;
  return isCollection(traits) || traits.readBack === 'list' || traits.readBack === 'log' ? LOST_ELEMENT : LOST_WRITE;
}

/** The diagnosis has found a missing write. Like the next two functions, this returns when it was lost, or null. */
function findKnownLoss(trial: ExaminedTrial, { anomaly, identity }: IdentifiedAnomaly): TimeSpan | null {
  if (!isLoss(identity) && diagnoseAnomaly(trial.record, anomaly).missing === null) return null;
  const whole = findProofSpan(trial.record, anomaly);
  return narrowToRestarts(trial, anomaly, whole) ?? whole;
}

/** An update contradicts a write that other answers show to be lost, at whatever fault. */
function findLostPremise({ record }: ExaminedTrial, { anomaly }: IdentifiedAnomaly): TimeSpan | null {
  const { core, wronglyAnswered: update } = diagnoseAnomaly(record, anomaly);
  if (update === undefined || isReadOnlyOperation(update) || !isSignOfLoss(record, anomaly)) return null;
  const { lost, notFound } = diagnose(record).losses;
  const write = core.find((call) => endTimeOf(call) < update.invokedAt && (lost.has(call) || notFound.has(call)));
  if (write === undefined) return null;
  // The update may have been right at its time, and be contradicted only by answers after the loss.
  const answered = core.filter(({ outcome }) => outcome !== 'info');
  return [write.invokedAt, answered.reduce((last, call) => Math.max(last, endTimeOf(call)), endTimeOf(update))];
}

/** Every node restarted, and the store then answered from an earlier state. */
function findLossAtRestart(trial: ExaminedTrial, { anomaly }: IdentifiedAnomaly): TimeSpan | null {
  const { record } = trial;
  const { nodes } = record.trial;
  const { wronglyAnswered: answer } = diagnoseAnomaly(record, anomaly);
  // In a cluster, a read may just have come to a node that is still catching up.
  const mayBeStale = nodes.length > 1 && !isAbsence(anomaly) && (answer === undefined || isReadOnlyOperation(answer));
  if (mayBeStale || !isSignOfLoss(record, anomaly)) return null;
  const span = narrowToRestarts(trial, anomaly, findProofSpan(record, anomaly));
  const restarted = span === null ? [] : trial.listRestartsDuring(span).flatMap((restart) => restart.nodes);
  return nodes.every((node) => restarted.includes(node)) ? span : null;
}

/** For an anomaly that shows no loss by itself: the restarts at which a loss would explain it. */
function listPossibleRestarts(trial: ExaminedTrial, { anomaly }: IdentifiedAnomaly): Restart[] {
  const { record } = trial;
  const [from, to] = findProofSpan(record, anomaly);
  if (isSignOfLoss(record, anomaly)) {
    const span = narrowToRestarts(trial, anomaly, [from, to]);
    return span === null ? [] : trial.listRestartsDuring(span);
  }
  if (!SIDE_EFFECTS_OF_LOSS.has(normalizeShape(anomaly))) return [];
  // A watcher, for example, resumes from a revision that it got before the restart.
  const { core } = diagnoseAnomaly(record, anomaly);
  return trial.listRestartsDuring([core.reduce((first, { invokedAt }) => Math.min(first, invokedAt), from), to]);
}

/** Null unless a node restarted in the part of the span in which the data can have been lost. */
function narrowToRestarts(trial: ExaminedTrial, anomaly: Anomaly, whole: TimeSpan): TimeSpan | null {
  const last = trial.listRestartsDuring(whole).reduce((latest, { from }) => Math.max(latest, from), -Infinity);
  const span = last === -Infinity ? null : trial.sightings.narrow(anomaly, whole, last);
  return span !== null && trial.listRestartsDuring(span).length > 0 ? span : null;
}

function isSignOfLoss(record: TrialRecord, anomaly: Anomaly): boolean {
  const { fate, witnesses } = diagnoseAnomaly(record, anomaly);
  // A delete seems to be seen late whenever another delete empties its key.
  const isOfDelete = witnesses?.contradicted && isDelete(witnesses.contradicted);
  if ((fate === 'late' && !isOfDelete) || fate === 'not-spread') return false;
  const shape = normalizeShape(anomaly);
  if (modelTraits(record.verdict.model).readBack !== 'sum') return SIGNS_OF_LOSS.has(shape);
  // A count is too high after a lost decrement, and "judged" if no choice among the adds gives it.
  const hasDecrements = (): boolean => record.operations.some(({ value }) => Number(value) < 0);
  return SIGNS_OF_LOSS.has(shape) || shape === 'judged' || (shape === 'count-too-high' && hasDecrements());
}
