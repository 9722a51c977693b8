/** What reruns need to know of a past failure. It is read from a stored trial; a corpus entry has the same fields. */

import { type ReproCount, readReproCounts, saveReproCount } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { InputError } from '../../trial/input-error.ts';
import { currentCommit, testedCommit } from '../../trial/provenance.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { loadTrialHistory } from '../../trial/trial-report.ts';
import { describeOracle, type Oracle, oracleOfAnomaly } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import type { EvidenceRule } from '../evidence.ts';
import { type FailureSignature, listMatchingIds } from '../identity/compare.ts';
import { buildFingerprintContext, fingerprintOfAnomaly } from '../identity/fingerprint.ts';
import { identifyAnomalies, listSymptoms } from '../identity/identify.ts';
import type { Identity } from '../identity/identity.ts';
import { type Reached, readReached } from '../observed/reached.ts';
import { type FailureRate, sumRates } from './certainty.ts';
import type { TimedScenario } from './neighbours.ts';
import { findNightlyFailureRate, listOtherFailureIds } from './nightly-output.ts';
import type { RepeatResult } from './repeat-trial.ts';
import { buildRerunSpec } from './rerun-spec.ts';

export interface RecordedFailure extends FailureSignature, EvidenceRule, TimedScenario {
  /** The check that failed. */
  readonly oracle: Oracle;
  readonly rate?: FailureRate | undefined;
  readonly reached?: Reached | undefined;
}

/**
 * `bundle` is the file that the trial came from. If it lies in a nightly run's output, that run tells how often the
 * failure shows, and which of the trial's anomalies belong to other failures. Throws InputError.
 */
export function readRecordedFailure(database: ResultsDatabase, trial: TrialRow, bundle?: string) {
  const { id } = trial;
  const data = loadTrialHistory(database, trial);
  const { operations } = data;
  const otherIds = bundle ? listOtherFailureIds(bundle) : [];
  const all = identifyAnomalies(data);
  const context = buildFingerprintContext(data, all);
  const own = all.filter(
    (one) => !listMatchingIds(fingerprintOfAnomaly(one, context)).some((match) => otherIds.includes(match)),
  );
  const identified = own.length > 0 ? own : all;
  const anomalies = identified.map(({ anomaly }) => anomaly);
  if (anomalies[0] === undefined) throw new InputError(`trial ${id} shows no violation`);
  const proof = anomalies.flatMap(({ core }) => core).flatMap((index) => operations[index] ?? []);
  const spec = buildRerunSpec(database, trial);
  // An anomaly without a proof, such as a crash, comes at the end of its trial.
  const shownAtNs = anomalies.some(({ core }) => core.length === 0)
    ? Infinity
    : proof.reduce((latest, { completedAt }) => Math.max(latest, completedAt ?? Infinity), 0);
  const faults = data.faults.filter(({ startedAt }) => startedAt <= shownAtNs);
  return {
    spec,
    ...(trialTraits(spec).simulatesServers && {
      reached: readReached(spec, faults, data.verdict),
    }),
    oracle: oracleOfAnomaly(anomalies[0]),
    symptoms: listSymptoms(identified),
    methods: [...new Set(proof.filter(({ outcome }) => outcome === 'ok').map(({ f }) => f))].sort(),
    rate: readFailureRate(database, trial, bundle),
  } satisfies RecordedFailure;
}

/** The symptoms of a stored trial, which a shrunk trial or one in the other world must show. */
export const readSymptoms = (database: ResultsDatabase, trial: TrialRow): Identity[] =>
  listSymptoms(identifyAnomalies(loadTrialHistory(database, trial)));

/** Sums the reruns of code that had the bug: series that failed, and series at the recorded commit. */
function readFailureRate(database: ResultsDatabase, trial: TrialRow, bundle?: string): FailureRate | undefined {
  const recordedCommit = testedCommit(trial.provenance);
  const counts = readReproCounts(database.directory, trial.id).filter(
    ({ same, commit }) => same > 0 || (commit !== null && commit === recordedCommit && !commit.endsWith('-dirty')),
  );
  const rate = sumRates(counts);
  if (rate.same > 0) return rate;
  const nightlyRate = bundle ? findNightlyFailureRate(bundle) : undefined;
  if (traitsOf(trial).isDeterministic || rate.tries <= (nightlyRate?.tries ?? 0)) return nightlyRate;
  // If no repeat has failed, the find is the only failure among them. An unknown rate would take far fewer tries.
  return { same: 1, tries: rate.tries + 1 };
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
