/**
 * Adds to the list what no investigation has: the trials of commands that only run or import them, those of a command
 * that was killed, and the open failures of nightly runs from before there was a list.
 */

import type { Fingerprint } from '../../history/store/nightly-run.ts';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { originalOf } from '../../history/store/stored-trial.ts';
import { buildFailureHistories, rankExamples } from '../../reports/nightly/failure-history.ts';
import { describeFailure } from '../../reports/nightly/failure-text.ts';
import { isImportedHistory } from '../../trial/imported/history-source.ts';
import { isReplTrial } from '../../trial/repl/record.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isSameFailure } from '../identity/compare.ts';
import { planTries } from '../repro/certainty.ts';
import type { Failure } from './failure.ts';
import { codeSchema, describeNamedFailure, signatureOf, withFingerprint } from './failure.ts';
import type { ListedFailure, Listing } from './list.ts';
import { FailureList } from './list.ts';
import type { FailureSource } from './source.ts';
import { findOwner, withRecordedOwner } from './source.ts';
import { readListedRate, readMeasuredRate, readTrialFailure, saveTrialFailure } from './stored.ts';
import { followsFailedCommit, hasFailedOn, readTestedCode } from './tested-code.ts';

export function updateFailureList(
  database: ResultsDatabase,
  source: FailureSource,
  loaded: WithDefinitions = {},
): void {
  database.writeAtomically(() => {
    if (database.failures.takeUnlistedNights()) listFailuresOfNights(database);
  });
  for (const id of database.failures.listUnlistedTrials()) {
    const trial = database.findTrial(id);
    if (trial !== null && trial.state !== 'running') listTrial(database, trial, source, loaded);
  }
}

/** Returns the trial's failures. A history that cannot run again only gets its record. */
export function listTrial(
  database: ResultsDatabase,
  trial: TrialRow,
  source: FailureSource,
  { definitions }: WithDefinitions = {},
): Listing[] {
  const own = readTrialFailure(database, trial);
  const isNamed = database.failures.readOfTrial(trial.id) !== null;
  const failure = own && !isNamed ? { ...own, fingerprint: findRepeatedId(database, trial, own) } : own;
  return database.writeAtomically(() => {
    database.failures.markTrialListed(trial.id);
    if (failure === null) return [];
    const spec = { ...(trial.spec as object), definitions } as CompleteSpec;
    const sighting = { failure, spec, trial: trial.id, provenance: trial.provenance, at: trial.startedAt };
    const seenBy = withRecordedOwner(source, trial.provenance);
    const listings = canRunAgain(trial) ? new FailureList(database).add(sighting, seenBy) : [];
    saveTrialFailure(database, trial.id, { ...failure, fingerprint: (listings[0]?.failure ?? failure).fingerprint });
    return listings;
  });
}

const canRunAgain = (trial: TrialRow): boolean =>
  trial.spec !== null && trial.system !== null && !isImportedHistory(trial) && !isReplTrial(trial);

/** A rerun or a shrunk trial that shows the same failure has its id. */
function findRepeatedId(database: ResultsDatabase, trial: TrialRow, own: Failure): Fingerprint {
  const earlier = database.findTrial(trial.provenance.repeatOf ?? originalOf(trial));
  const repeated = earlier && earlier.id !== trial.id && readTrialFailure(database, earlier);
  return repeated && isSameFailure(signatureOf(own), signatureOf(repeated)) ? repeated.fingerprint : own.fingerprint;
}

/** Their clean replays begin anew. One whose trials were deleted stays open until it is expected. */
function listFailuresOfNights(database: ResultsDatabase): void {
  using runLog = openNightlyRunLog(database.directory, 'read');
  const list = new FailureList(database);
  for (const { fingerprint, closedBy, occurrences, system } of buildFailureHistories(runLog.list())) {
    if (closedBy || fingerprint.outcome !== 'violation') continue;
    const items = occurrences.toReversed().flatMap((occurrence) => occurrence.items);
    const examples = occurrences.toReversed().flatMap((occurrence) => rankExamples(occurrence.items));
    const trial = examples.map((item) => database.findTrial(item.trial)).find((row) => row?.outcome === 'violation');
    const { name, headline } = describeFailure({ fingerprint, items });
    const record = trial && readTrialFailure(database, trial);
    for (const { run } of occurrences) {
      const code = codeSchema.parse(run);
      const failure = record
        ? { ...withFingerprint(record, fingerprint), code }
        : describeNamedFailure(fingerprint, { name, headline }, code);
      const stored = { trial: trial?.id ?? null, provenance: trial?.provenance ?? {}, spec: trial?.spec ?? { system } };
      list.add({ ...stored, failure, at: run.startedAt }, { ownerOf: () => findOwner(database.directory, run) });
    }
  }
}

/**
 * A rate holds only for its own trial. So a trial of an open failure becomes its example, if that was measured less.
 * Returns the failure.
 */
export function preferMeasuredTrial(database: ResultsDatabase, trial: TrialRow): ListedFailure | undefined {
  const list = new FailureList(database);
  const failure = readTrialFailure(database, trial);
  const listed = list.findOwned(failure?.fingerprint.id);
  const [owner] = listed?.owners ?? [];
  if (!failure || !listed || !owner || listed.closed) return undefined;
  const rate = readMeasuredRate(database, trial, failure.rate);
  if (!rate?.same || rate.tries <= (readListedRate(database, listed)?.tries ?? 0)) return listed;
  const { id, provenance, startedAt: at } = trial;
  const sighting = { failure: { ...failure, rate }, spec: trial.spec, trial: id, provenance, at };
  return list.add(sighting, { ownerOf: () => owner })[0]?.listed;
}

/**
 * Closes the failure whose example has become clean on later code of its store, if its rate is measured and the tries
 * were enough for that. Returns its id if it stays open.
 */
export function closeAfterRepro(database: ResultsDatabase, trial: TrialRow, spec: CompleteSpec, cleanRuns: number) {
  const list = new FailureList(database);
  const code = readTestedCode();
  const own = preferMeasuredTrial(database, trial);
  const listed = list.list().find((one) => one.trial === trial.id && one.owners.length > 0 && !one.closed);
  if (listed === undefined) return own?.id ?? null;
  const rate = readListedRate(database, listed);
  const isSameStore = spec.system === listed.subject.system && spec.options?.node === listed.subject.options?.node;
  if (!isSameStore || !followsFailedCommit(listed) || hasFailedOn(listed, code)) return listed.id;
  if (!rate?.same || cleanRuns < planTries({ spec, rate }, 'normal').tries) return listed.id;
  list.addReplay({ failure: listed.id, isGone: true, cleanRuns, sentence: '' }, code);
  return null;
}
