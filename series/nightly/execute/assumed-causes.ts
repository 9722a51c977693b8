/**
 * A loss at a power cut might need only a kill, and so be one that the configuration expects. It is excused only if a
 * rerun with the milder fault has shown as much. In the simulator, the find's experiment is that rerun.
 */

import { because, type Reason } from '../../../history/reasons/reason.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { crashesOnly } from '../../../nemesis/lookup.ts';
import { withoutFinalFaults } from '../../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { loadTrialData } from '../../../trial/trial-report.ts';
import { traitsOf } from '../../../world/traits.ts';
import type { KeptFind } from '../../finds/kept-find.ts';
import { type Cause, causeOfKind, compareCauses, restartsNodes } from '../../identity/cause.ts';
import { findCauseOfId, fingerprintOfReason } from '../../identity/fingerprint.ts';
import { readRecordedFailure } from '../../repro/recorded-failure.ts';
import { withSchedule } from '../../schedules.ts';
import { replaceKind } from '../../shrink/steps/kinds-of-fault.ts';
import { Tally } from '../../tally.ts';
import type { ItemContext, ItemResult } from '../item.ts';

type Find = Pick<KeptFind, 'find' | 'trial' | 'experiment'>;
/** The results of this nightly run so far, whose reruns need not be made again. */
type EarlierResults = readonly Pick<ItemResult, 'symptoms'>[];

/** A loss that is rarer than this shows under its own id, which can be expected too. */
const RERUNS_MAX = 3;

export async function withoutAssumedCauses(
  result: ItemResult,
  kept: Find,
  context: ItemContext,
  earlier: EarlierResults = context.finished ?? [],
): Promise<ItemResult> {
  const { symptoms = [] } = result;
  if (!context.known?.expectsAny || symptoms.length === 0) return result;
  if (traitsOf(kept.find).isDeterministic) return withSymptoms(result, keepShownCause(symptoms, kept));
  const system = context.store.getTrial(kept.trial.id).system ?? '';
  const checked: Fingerprint[] = [];
  let doubt: Reason | undefined;
  for (const symptom of symptoms) {
    const expectedId = findAssumedId(symptom, context);
    const reruns: MilderReruns =
      expectedId === undefined || wasShownEarlier(symptom, expectedId, earlier)
        ? { mayExcuse: true }
        : await rerunWithMilderFaults(expectedId, kept, context);
    doubt ??= reruns.doubt;
    checked.push(reruns.mayExcuse ? symptom : keepPossibleId(symptom, undefined));
  }
  const reservation = doubt && fingerprintOfReason('unknown', doubt, system);
  return { ...withSymptoms(result, checked), ...(reservation && { reservation }) };
}

/** For a find without a record, which cannot be run again. */
export const keepCausesShownEarlier = (symptoms: readonly Fingerprint[], earlier: EarlierResults): Fingerprint[] =>
  symptoms.map((symptom) => {
    const shownIds = symptom.possibleIds?.filter((id) => wasShownEarlier(symptom, id, earlier));
    return symptom.standsAlone ? { ...symptom, possibleIds: shownIds } : symptom;
  });

function withSymptoms(result: ItemResult, symptoms: Fingerprint[]): ItemResult {
  const [first] = symptoms;
  return { ...result, ...(first && first !== result.symptoms?.[0] && { fingerprint: first }), symptoms };
}

const keepPossibleId = ({ possibleIds: _, ...symptom }: Fingerprint, id: string | undefined): Fingerprint => ({
  ...symptom,
  ...(id !== undefined && { possibleIds: [id] }),
});

/** The experiment is about the first symptom only. */
function keepShownCause(symptoms: readonly Fingerprint[], { find, experiment }: Find): Fingerprint[] {
  const { cause = 'none', possible = [] } = find.cause ?? {};
  const shown = experiment?.reduced.trial.cause?.cause ?? cause;
  return symptoms.map((symptom, rank) => {
    if (!symptom.standsAlone || (rank === 0 && !restartsNodes(cause))) return symptom;
    const isShownMilder = rank === 0 && shown !== cause;
    return keepPossibleId(symptom, isShownMilder ? symptom.possibleIds?.[possible.indexOf(shown)] : undefined);
  });
}

/** The expected id that excuses a loss only if its cause is milder than its faults suggest. */
function findAssumedId(symptom: Fingerprint, { known }: ItemContext): string | undefined {
  const isExcusedAs = (id: string | undefined) => known?.excuses([keepPossibleId(symptom, id)]);
  return symptom.standsAlone && !isExcusedAs(undefined) ? symptom.possibleIds?.find(isExcusedAs) : undefined;
}

const wasShownEarlier = ({ id }: Fingerprint, expectedId: string, earlier: EarlierResults) =>
  earlier.some(({ symptoms = [] }) => symptoms.some((one) => one.id === id && one.possibleIds?.includes(expectedId)));

interface MilderReruns {
  readonly mayExcuse: boolean;
  /** Why the nightly run cannot pass all the same. */
  readonly doubt?: Reason | undefined;
}

async function rerunWithMilderFaults(
  expectedId: string,
  { trial }: Find,
  { store: database, runner, signal, definitions, known, onProgress }: ItemContext,
): Promise<MilderReruns> {
  const row = { ...database.getTrial(trial.id), definitions };
  const { spec } = readRecordedFailure(database, row);
  const cause = findCauseOfId(loadTrialData(database, trial.id), expectedId);
  if (cause === undefined) return { mayExcuse: false };
  const milder = limitFaults(spec, cause);
  const tally = new Tally();
  let doubt: Reason | undefined;
  for (let rerun = 0; rerun < RERUNS_MAX && !signal.aborted; rerun++) {
    onProgress('trying whether the loss is the expected one');
    const run = await runner.run(milder, { purpose: 'variant', tally, signal, examines: true });
    const { fingerprints = [], outcome, summary = '' } = run ?? {};
    if (outcome === 'violation' && !known?.excuses(fingerprints))
      doubt ??= because('extra-run-failed', { failure: summary });
    if (fingerprints.some(({ id }) => id === expectedId)) return { mayExcuse: true, doubt };
  }
  return signal.aborted ? { mayExcuse: true, doubt: because('cause-unchecked') } : { mayExcuse: false };
}

/** Leaves only the faults up to `cause`. A power cut or a disk error becomes a kill, if kills stay. */
function limitFaults(spec: CompleteSpec, cause: Cause): CompleteSpec {
  const keepsKills = compareCauses(cause, 'process-crash') >= 0;
  const schedule = spec.schedule.flatMap((fault) => {
    if (compareCauses(causeOfKind(fault.kind), cause) <= 0) return fault;
    return keepsKills ? replaceKind(fault, crashesOnly) : [];
  });
  return withSchedule({ ...(keepsKills ? spec : withoutFinalFaults(spec)), original: undefined }, schedule);
}
