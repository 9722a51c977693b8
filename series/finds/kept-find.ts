/**
 * Stores a failing trial ("find") of a hunt in the results database, with its report, and shrinks it. A hunt records
 * nothing while it searches. So a simulated find is run again with recording, and a find on real processes is imported
 * from the bundle (its whole record) that it came with.
 */

import type { Blame } from '../../checker/verdict.ts';
import { hasReason } from '../../history/reasons/reason.ts';
import { readSpecSettings } from '../../history/schemas/spec.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { anomalyTitleOf } from '../../reports/trial/sentence/anomaly-sentence.ts';
import { summarizeAnomaly } from '../../reports/trial/sentence/short-verdict.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { findNondeterminism } from '../../trial/determinism.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { loadTrialData, writeReport } from '../../trial/trial-report.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { reviseStoredTrial } from '../confirm/revise.ts';
import { describeShrunkTrial, describeStoredResult, type ShrunkDescription } from '../describe-failure.ts';
import { buildSeedSpec } from '../hunt/hunt.ts';
import { type HuntParts, huntPartOf, NotRepeatable } from '../hunt/worlds.ts';
import { isRecurrence } from '../identity/compare.ts';
import { identifyAnomalies, listSymptoms } from '../identity/identify.ts';
import type { Identity } from '../identity/identity.ts';
import { importTrialBundle, type KeptTrial } from '../import-bundle.ts';
import type { Runner } from '../runner.ts';
import type { Experiment } from '../shrink/blame/experiment.ts';
import { shrinkByRerunning } from '../shrink/processes/shrink.ts';
import type { SearchEnd } from '../shrink/search.ts';
import type { TrialSize } from '../shrink/size.ts';
import { shrinkAndStore } from '../shrink/store-shrunk.ts';
import type { TrialEvent, TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';

export const NOT_REPRODUCED_MESSAGE =
  'it did not reproduce exactly: the program reads something that the simulator does not control';

/** A failing seed, its stored trial, and the shrunk version. */
export interface KeptFind {
  readonly find: TrialSummary;
  readonly trial: KeptTrial;
  /** The verdict in its long form. */
  readonly sentence: string;
  /** Its name and one sentence. The record may tell more than the summary of the seed, such as a source line. */
  readonly shortSentence: string;
  /** The same without the needed faults. */
  readonly bareSentence: string;
  /** Those of the record, in which a crash may have its native stack. */
  readonly symptoms: readonly Identity[];
  readonly blame: Blame | undefined;
  /** Shrinking goes on from here. */
  readonly experiment?: Experiment | undefined;
  /** False if a simulated program behaved differently when its seed ran again. */
  readonly isReproduced: boolean;
  readonly shrunk: ShrunkFind | null;
  /** Shrinking was tried, and found no smaller trial that fails. */
  readonly gainedNothing?: true;
}

export interface ShrunkFind extends ShrunkDescription, SearchEnd {
  readonly trial: KeptTrial;
  readonly before: TrialSize;
  readonly after: TrialSize;
  /** On processes: the steps that reproduce the failure, and how often they do, one to a line. */
  readonly scenario?: string;
}

export interface KeepOptions {
  readonly parts: HuntParts;
  readonly tally: Tally;
  readonly store: ResultsDatabase;
  readonly runner: Runner;
  /** Stops shrinking and keeps the smallest trial so far. */
  readonly signal: AbortSignal;
  /** An earlier command may have stored the same failures. */
  readonly isResumed?: () => boolean;
  /** Gets the events of a simulated failure while it runs again to be recorded. */
  readonly onRecording?: (find: TrialSummary, event: TrialEvent) => void;
}

export interface ShrinkFindOptions extends Omit<KeepOptions, 'parts'>, WithDefinitions {
  readonly shrinkMs: number;
  readonly onProgress?: (text: string) => void;
}

/** A trial can be stored if it came with its record, or if it is a simulated failure, which can be run again. */
export const canBeKept = (trial: TrialSummary): boolean =>
  trial.bundle !== undefined ||
  (traitsOf(trial).isDeterministic && (trial.outcome === 'violation' || trial.worlds !== undefined));

export const specOf = (find: TrialSummary, parts: HuntParts): CompleteSpec =>
  find.spec ?? buildSeedSpec(find.seed, huntPartOf(parts, find));

export const storeFind = async (find: TrialSummary, options: KeepOptions): Promise<KeptFind> =>
  readKeptFind(find, await storeTrial(find, options), options.store);

export async function tryStoreFind(find: TrialSummary, options: KeepOptions): Promise<KeptFind | Error> {
  if (!canBeKept(find)) return new Error('it was too large, or one of many');
  return storeFind(find, options).catch((error: unknown) =>
    error instanceof Error ? error : new Error(String(error)),
  );
}

export function readKeptFind(find: TrialSummary, trial: KeptTrial, database: ResultsDatabase): KeptFind {
  const data = loadTrialData(database, trial.id);
  const isSameTrace = database.getTrial(trial.id).traceHash === find.traceHash;
  return {
    find,
    trial,
    sentence: describeTrialVerdict(data),
    shortSentence: describeStoredResult(data),
    bareSentence: describeStoredResult(data, true),
    symptoms: listSymptoms(identifyAnomalies(data)),
    blame: data.verdict.blame,
    isReproduced: isSameTrace && !hasReason(data.verdict, 'program-unrepeatable'),
    shrunk: null,
  };
}

/** Puts what the experiment has proved into the stored verdict and its report. */
export function addExperiment(kept: KeptFind, experiment: Experiment | undefined, database: ResultsDatabase): KeptFind {
  if (experiment?.blame === undefined) return { ...kept, experiment };
  const trial = { ...kept.trial, ...reviseStoredTrial(database, kept.trial.id, { blame: experiment.blame }) };
  return { ...readKeptFind(kept.find, trial, database), experiment };
}

/** The name and sentence of a symptom that the find's report does not open with. */
export function describeSymptom({ trial }: KeptFind, identity: Identity, database: ResultsDatabase): string {
  const data = loadTrialData(database, trial.id);
  // The record may add a native stack to the identity.
  const anomaly = identifyAnomalies(data).find((one) => isRecurrence(one.identity, identity))?.anomaly;
  return anomaly ? `${anomalyTitleOf(data, anomaly)}: ${summarizeAnomaly(data, anomaly).sentence}` : identity.kind;
}

/** A simulated seed runs again with full recording, unless a hunt that was killed has stored it already. */
async function storeTrial(find: TrialSummary, options: KeepOptions): Promise<KeptTrial> {
  const { seed, bundle, traceHash } = find;
  const { store: database, parts, tally } = options;
  const { target } = parts.main;
  if (bundle !== undefined) return importTrialBundle(database, bundle, target);
  const spec = specOf(find, parts);
  const isSame = (row: TrialRow) =>
    row.traceHash === traceHash &&
    JSON.stringify({ ...readSpecSettings(row.spec), environment: undefined }) === JSON.stringify(spec);
  const alreadyStored = options.isResumed?.() ? database.listTrials().find(isSame) : undefined;
  if (alreadyStored !== undefined) return { id: alreadyStored.id, ...writeReport(database, alreadyStored.id) };
  const recording = {
    purpose: 'recording',
    tally,
    store: database,
    earlier: find,
    stacksSignal: options.signal,
    onEvent: (event: TrialEvent) => options.onRecording?.(find, event),
  } as const;
  const trial = await options.runner.record(spec, recording);
  const { isTraced } = trialTraits(spec);
  const reason = isTraced && trial.outcome === 'violation' ? null : await findNondeterminism(spec, trial, find);
  if (reason === null) return trial.stored;
  if (!isTraced) throw new NotRepeatable(`seed ${seed} did not reproduce: ${reason.text}`);
  // The violation still counts without a record, but a trial that passed must not be stored in its place.
  discardTrials(database, [trial.stored.id]);
  throw new Error(`seed ${seed} did not reproduce: ${reason.text}`);
}

/** Shrinking may also revise the faults that the original needs. */
export async function shrinkFind(kept: KeptFind, spec: CompleteSpec, options: ShrinkFindOptions): Promise<KeptFind> {
  const { oracle } = kept.find;
  if (options.shrinkMs <= 0 || oracle === null || !kept.isReproduced) return kept;
  const shrunk = await findSmaller(kept, spec, { ...options, oracle });
  return shrunk === null
    ? { ...kept, gainedNothing: true }
    : { ...readKeptFind(kept.find, kept.trial, options.store), experiment: kept.experiment, shrunk };
}

/** Null if no smaller trial fails. */
async function findSmaller(
  { find, trial, experiment }: KeptFind,
  spec: CompleteSpec,
  options: ShrinkFindOptions & { readonly oracle: Oracle },
): Promise<ShrunkFind | null> {
  const { store: database, definitions, shrinkMs: budgetMs } = options;
  const shrinking = { ...options, budgetMs };
  if (traitsOf(find).isDeterministic) {
    const shrunk = await shrinkAndStore(spec, trial.id, { ...shrinking, failed: find, experiment });
    return shrunk === null || 'problem' in shrunk ? null : shrunk;
  }
  const { found, ...end } = await shrinkByRerunning(
    database,
    { ...database.getTrial(trial.id), definitions },
    shrinking,
  );
  return found && { ...found, ...end, ...describeShrunkTrial(database, found.trial.id) };
}
