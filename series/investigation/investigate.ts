/**
 * Takes a failure through stages, within a budget. A command chooses the stages, and nothing else. The failure is in
 * the list from the moment that it is seen, and is saved again after each stage, so a kill or the end of the budget
 * loses only the stage under way. A later command goes on from there.
 */

import { isDeepStrictEqual } from 'node:util';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { isFileName } from '../../trial/spec/file-name.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { storeKeyOf } from '../../trial/spec/store-key.ts';
import { storedFilesOf } from '../../trial/spec/user-files.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { reviseStoredTrial } from '../confirm/revise.ts';
import type { Failure } from '../failure/failure.ts';
import { describeRecordedFailure, describeSeenFailure } from '../failure/failure.ts';
import type { Sighting } from '../failure/list.ts';
import { FailureList } from '../failure/list.ts';
import { readMeasuredRate, saveTrialFailure } from '../failure/stored.ts';
import { findCodeOfTrial, readTestedCode } from '../failure/tested-code.ts';
import type { TrialSize } from '../shrink/size.ts';
import type { TryRun } from '../shrink/try-run.ts';
import { createTryRun } from '../shrink/try-run.ts';
import type { Find, InvestigationOptions } from './find.ts';
import { blame } from './stages/blame.ts';
import { rate } from './stages/rate.ts';
import { record } from './stages/record.ts';
import { shrink } from './stages/shrink.ts';

const STAGES = { record, blame, shrink, rate };
export type StageName = keyof typeof STAGES;

/** A search may end with a find, so its investigation may go on for so long. */
export const OVERTIME_MS = 15_000;
/** With that, this keeps a command within half a minute of its budget. */
const STORING_MS = 10_000;

type SaveOptions = Pick<InvestigationOptions, 'store' | 'source' | 'examines' | 'onSaved'>;
export type FindFields = Pick<Find, 'spec'> & Partial<Pick<Find, 'run' | 'trial' | 'repeats' | 'stages'>>;

/** A find that is not in the list yet. */
export const createFind = ({ run, trial = run?.stored ?? null, stages = [], ...fields }: FindFields): Find => ({
  ...fields,
  run,
  trial: trial && { id: trial.id, reportPath: trial.reportPath },
  failure: null,
  stages: trial ? [...new Set(['record', ...stages])] : stages,
  listings: [],
  isReproduced: !run?.reasons.some(({ code }) => code === 'program-unrepeatable'),
  shrunk: null,
  errors: [],
});

/** Puts a failure into the list as soon as it is seen. */
export const reportFind = (fields: FindFields, options: SaveOptions): Find => save(createFind(fields), options);

/** For a find that has turned out to need no place of its own in the list. */
export function retractFind(find: Find, options: InvestigationOptions): Find {
  if (find.listings.length === 0) return find;
  new FailureList(options.store).retract(find.listings);
  const retracted = { ...find, listings: [] };
  options.onSaved?.(retracted);
  return retracted;
}

const tryRuns = new WeakMap<CompleteSpec, TryRun>();

/** Skips the stages that the find has had. Never rejects for a stage that fails. */
export async function investigate(
  start: Find,
  stages: readonly StageName[],
  options: InvestigationOptions,
): Promise<Find> {
  const leftMs = options.endsAt - performance.now();
  const signal = abortAfter(leftMs, options.signal);
  const hardEnd = abortAfter(leftMs + STORING_MS);
  const tryRun = tryRuns.getOrInsertComputed(start.spec, () => createTryRun(options.runner));
  let find = start;
  for (const name of stages) {
    const isOver =
      name === 'record' ? leftMs + STORING_MS <= 0 : options.signal.aborted || performance.now() >= options.endsAt;
    if (isOver || find.stages.includes(name)) continue;
    const report = (text: string, size?: TrialSize): void => options.onProgress?.(name, text, size);
    try {
      const { isCutShort, ...added } = await STAGES[name](find, { ...options, signal, hardEnd, tryRun, report });
      find = { ...find, ...added, stages: isCutShort ? find.stages : [...find.stages, name] };
      if (find.listings.length > 0 || (find.shrunk ?? find).trial !== null) find = save(find, options);
    } catch (error) {
      find = { ...find, errors: [...find.errors, error instanceof Error ? error : new Error(String(error))] };
    }
  }
  return find;
}

/** Brings the verdict, the report, the trials' records and the list up to date. */
function save(given: Find, options: SaveOptions): Find {
  const { store: database, source } = options;
  const find = saveBlame(given, database);
  const { spec, repeats } = find;
  const trials = [find.trial, find.shrunk?.trial].flatMap((one) => (one ? database.getTrial(one.id) : []));
  const records = trials.map((trial) =>
    describeRecordedFailure(
      loadTrialData(database, trial.id),
      (trial.id === find.trial?.id && repeats?.code) || findCodeOfTrial(trial),
      options.examines ? spec : undefined,
    ),
  );
  const [original, example = original] =
    trials.length > 0 ? records : [find.run && describeSeenFailure(find.run, spec, readTestedCode())];
  if (!original || !example) return find;
  const trial = trials.at(-1);
  // The id comes from the original: a shrunk trial may show another anomaly, and depends on the time that was left.
  // Without its stack, the same crash would be listed a second time, under another id.
  const ofExample = example.symptoms
    .map((symptom, rank) => (rank > 0 && symptom.fingerprint.standsAlone ? symptom : { ...symptom, isShrunk: true }))
    .filter(({ fingerprint }) => !fingerprint.isStackUnread);
  const symptoms = [...original.symptoms, ...ofExample];
  // After a broken rule, the name says what this trial's clients saw.
  const named = example.symptoms[0]?.oracle.invariant ? example.finding : (repeats?.finding ?? original.finding);
  const inherited = find.shrunk === null ? repeats?.rate : undefined;
  const failure: Failure = {
    ...example,
    fingerprint: repeats?.fingerprint ?? original.fingerprint,
    finding: { ...example.finding, name: named.name },
    symptoms: [...Map.groupBy(symptoms, ({ fingerprint }) => fingerprint.id).values()].flatMap(
      ([first]) => first ?? [],
    ),
    rate: trial ? readMeasuredRate(database, trial, inherited) : inherited,
    stages: find.stages,
  };
  const provenance = trial?.provenance ?? describeStore(spec);
  const sighting = {
    failure,
    spec: { ...((trial?.spec as object) ?? spec), definitions: spec.definitions } as CompleteSpec,
    provenance,
    trial: trial?.id ?? null,
    at: trial?.startedAt ?? Date.now(),
  };
  // Only the first failure need have survived shrinking.
  const [first] = trials;
  const beside = first && first !== trial && { failure: original, spec: first.spec, trial: first.id };
  const listings = database.writeAtomically(() => {
    const added = new FailureList(database).add(
      { ...sighting, ...(beside && { original: beside }) },
      source,
      find.listings,
    );
    const { fingerprint } = added[0]?.failure ?? failure;
    for (const [index, { id }] of trials.entries()) {
      saveTrialFailure(database, id, { ...(id === trial?.id ? failure : (records[index] ?? failure)), fingerprint });
      database.failures.markTrialListed(id);
    }
    return added;
  });
  const saved = { ...find, failure, listings };
  options.onSaved?.(saved);
  return saved;
}

function saveBlame(find: Find, database: ResultsDatabase): Find {
  if (find.trial === null) return find;
  const stored = parseStoredVerdict(database.getTrial(find.trial.id)).blame;
  const { blame = stored } = find;
  if (blame === undefined || isDeepStrictEqual(blame, stored)) return { ...find, blame };
  return {
    ...find,
    trial: { ...find.trial, reportPath: reviseStoredTrial(database, find.trial.id, { blame }).reportPath },
  };
}

export function describeStore(spec: CompleteSpec): Sighting['provenance'] {
  const files = storedFilesOf(spec);
  const systemName = isFileName(spec.system) && systemOf(spec).name;
  return { storeKey: storeKeyOf(spec), ...(files.length > 0 && { files }), ...(systemName && { systemName }) };
}
