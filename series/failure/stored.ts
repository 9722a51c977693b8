/** Reads and writes the failure that a stored trial is for, and how often its reruns have failed. */

import { hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';
import type { ReproCount } from '../../history/store/repro-counts.ts';
import { readReproCounts, saveReproCount } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { isSameCommit } from '../../reports/nightly/failure-history.ts';
import { InputError } from '../../trial/input-error.ts';
import { currentCommit, testedCommit } from '../../trial/provenance.ts';
import { asVerdict } from '../../trial/stored.ts';
import { loadTrialHistory } from '../../trial/trial-report.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { isSimulated } from '../../world/name.ts';
import { fingerprintOf } from '../identity/fingerprint.ts';
import { identifyAnomalies, listSymptoms } from '../identity/identify.ts';
import type { Identity } from '../identity/identity.ts';
import type { FailureRate } from '../repro/certainty.ts';
import { sumRates } from '../repro/certainty.ts';
import type { RepeatResult } from '../repro/repeat-trial.ts';
import { buildRerunSpec } from '../repro/rerun-spec.ts';
import type { Failure } from './failure.ts';
import { describeRecordedFailure, failureSchema, isFailure, toRecordedFailure } from './failure.ts';
import type { ListedFailure } from './list.ts';
import { findCodeOfTrial } from './tested-code.ts';

/** Null if the trial shows none. A trial that has no record yet gets one, which is not stored. */
export function readTrialFailure(database: ResultsDatabase, trial: TrialRow): Failure | null {
  const stored = failureSchema.safeParse(JSON.parse(database.failures.readOfTrial(trial.id) ?? 'null')).data;
  if (stored !== undefined) return stored;
  const verdict = asVerdict(trial.verdict);
  if (verdict === null || !isFailure({ outcome: verdict.outcome, reasons: reasonsOf(verdict) })) return null;
  const data = { ...loadTrialHistory(database, trial), io: database.readIoRecord(trial.id) };
  return describeRecordedFailure(data, findCodeOfTrial(trial));
}

export const saveTrialFailure = (database: ResultsDatabase, id: string, failure: Failure): void =>
  database.failures.saveOfTrial(id, JSON.stringify(failure));

/** For a trial whose files are loaded. Throws InputError. */
export function readRecordedFailure(database: ResultsDatabase, trial: TrialRow) {
  const failure = trial.outcome === 'violation' ? readTrialFailure(database, trial) : null;
  if (failure === null) throw new InputError(`trial ${trial.id} shows no violation`);
  const rate = readMeasuredRate(database, trial, failure.rate);
  // If no repeat has failed, the find is the only failure among them. An unknown rate would take far fewer tries.
  const withFind = isSimulated(trial) ? undefined : rate && { same: 1, tries: rate.tries + 1 };
  const recorded = toRecordedFailure(failure, buildRerunSpec(database, trial));
  return { ...recorded, id: failure.fingerprint.id, rate: rate?.same ? rate : withFind };
}

/** The symptoms of a stored trial, which a shrunk trial or one in the other world must show. */
export const readSymptoms = (database: ResultsDatabase, trial: TrialRow): Identity[] =>
  listSymptoms(identifyAnomalies(loadTrialHistory(database, trial)));

/**
 * Sums a trial's reruns on code that had the bug: series that failed, and series at the recorded commit. `known` may
 * cover the same runs, so the rate with more of them counts.
 */
export function readMeasuredRate(database: ResultsDatabase, trial: TrialRow, known?: FailureRate) {
  const recordedCommit = testedCommit(trial.provenance);
  const counts = readReproCounts(database.directory, trial.id);
  const rate = sumRates(counts.filter(({ same, commit }) => same > 0 || isSameCommit(commit, recordedCommit)));
  return rate.tries > (known?.tries ?? 0) ? rate : known;
}

/** The reruns of a trial measure its first failure. One beside that may be far rarer. */
export function readListedRate(database: ResultsDatabase, listed: ListedFailure): FailureRate | undefined {
  const trial = database.findTrial(listed.trial);
  const isFirst = trial !== null && readTrialFailure(database, trial)?.fingerprint.id === listed.id;
  return isFirst ? readMeasuredRate(database, trial, listed.rate) : listed.rate;
}

/** Stores how often repeats on processes, or simulated neighbours, ended as a trial did. Null if none counted. */
export function saveFailureRate(
  database: ResultsDatabase,
  trial: TrialRow,
  oracle: Oracle | null,
  { tries, same, other, trials }: Omit<RepeatResult, 'tally'>,
): ReproCount | null {
  if (tries === 0) return null;
  // Failures count whatever their faults were. Leaving out only the clean runs that differed would raise the rate.
  const differing = trials.filter(({ outcome, differences }) => outcome === 'pass' && differences !== undefined);
  const count: ReproCount = {
    at: Date.now(),
    commit: currentCommit(trial.provenance),
    oracle: oracle === null ? null : describeOracle(oracle),
    tries: oracle !== null && same > 0 ? tries + differing.length : tries,
    same,
    other,
  };
  saveReproCount(database.directory, trial.id, count);
  return count;
}

/** Null for a pass, for a trial without a valid verdict, and for one that was only interrupted. */
export function fingerprintOfTrial(database: ResultsDatabase, trial: TrialRow): Fingerprint | null {
  const failure = readTrialFailure(database, trial);
  if (failure !== null) return failure.fingerprint;
  const verdict = asVerdict(trial.verdict);
  return verdict === null || hasReason(verdict, 'interrupted') ? null : fingerprintOf(verdict, trial);
}
