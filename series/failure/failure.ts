/**
 * The record of a failure. It is made once, from a trial's history or at first from its summary. The list of a results
 * folder, bundles and a nightly run's results carry it, so that nobody has to work its id out again.
 */

import { z } from 'zod';
import type { Reason } from '../../history/reasons/reason.ts';
import { because, reasonsOf } from '../../history/reasons/reason.ts';
import type { Fingerprint } from '../../history/store/nightly-run.ts';
import { fingerprintSchema, nightlyItemSchema, nightlyRunSchema, rateSchema } from '../../history/store/nightly-run.ts';
import type { TestedCode } from '../../reports/nightly/failure-history.ts';
import { BRIEF_STEPS_MAX, formatShrunkSteps } from '../../reports/trial/script-steps.ts';
import { summarizeVerdict } from '../../reports/trial/sentence/short-verdict.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { capitalize } from '../../reports/wording.ts';
import type { WithDefinitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { oracleOf, oracleOfAnomaly, oracleSchema } from '../../trial/verdict/oracle.ts';
import type { EvidenceRule } from '../evidence.ts';
import type { FailureSignature } from '../identity/compare.ts';
import { dedupeIdentities, listMatchingIds } from '../identity/compare.ts';
import { examineTrial } from '../identity/examine.ts';
import { fingerprintOfReason } from '../identity/fingerprint.ts';
import { identitySchema } from '../identity/identity.ts';
import type { Reached } from '../observed/reached.ts';
import { reachedSchema, readReached } from '../observed/reached.ts';
import type { FailureRate } from '../repro/certainty.ts';
import type { TimedScenario } from '../repro/neighbours.ts';
import type { TrialSummary } from '../summary.ts';

const symptomSchema = z.object({
  fingerprint: fingerprintSchema,
  /** The check that failed. */
  oracle: oracleSchema,
  /** Without it, a rerun is compared by that check alone. */
  identity: identitySchema.optional(),
  /** Only the shrunk trial shows it, as another form of the first symptom. */
  isShrunk: z.boolean().optional(),
});
export type FailureSymptom = z.output<typeof symptomSchema>;

export const codeSchema = nightlyRunSchema.pick({ commit: true, sources: true }).strip();

export const failureSchema = z.object({
  /** Its id and title. A rerun keeps those of the failure that it repeats, although its symptoms may differ. */
  fingerprint: fingerprintSchema,
  /** The one that its report opens with comes first. */
  symptoms: z.array(symptomSchema).min(1),
  finding: nightlyItemSchema.shape.finding.unwrap(),
  /** The client methods in its proof. A rerun counts only if each succeeds. */
  methods: z.array(z.string()).optional(),
  /** For simulated servers: the crash sites that reruns must reach too. */
  reached: reachedSchema.optional(),
  /** While the bug was present, `same` of `tries` reruns showed it. The find itself is not among them. */
  rate: rateSchema.optional(),
  /** The code on which it showed. */
  code: codeSchema,
  /** The stages that have run to their end. */
  stages: z.array(z.string()).readonly(),
});
export type Failure = z.output<typeof failureSchema>;

/** What reruns need to know of a failure. A regression has the same fields. */
export interface RecordedFailure extends FailureSignature, EvidenceRule, TimedScenario {
  readonly oracle: Oracle;
  readonly rate?: FailureRate | undefined;
  readonly reached?: Reached | undefined;
}

export const signatureOf = ({ symptoms }: Failure) => ({
  oracle: (symptoms[0] as FailureSymptom).oracle,
  symptoms: dedupeIdentities(symptoms.flatMap(({ identity }) => identity ?? [])),
});

export function toRecordedFailure(failure: Failure, spec: CompleteSpec) {
  const { methods, reached, rate } = failure;
  return { ...signatureOf(failure), methods, reached, rate, spec } satisfies RecordedFailure;
}

/** Gives a record that was made from a trial the id that a nightly run has listed. */
export function withFingerprint(failure: Failure, fingerprint: Fingerprint): Failure {
  if (failure.fingerprint.id === fingerprint.id) return { ...failure, fingerprint };
  const own = failure.symptoms.find((symptom) => listMatchingIds(symptom.fingerprint).includes(fingerprint.id));
  return { ...failure, fingerprint, symptoms: [{ ...(own ?? (failure.symptoms[0] as FailureSymptom)), fingerprint }] };
}

const SENTENCE_CHARS_MAX = 2000;
const CRASH: Oracle = { violation: 'crash', invariant: null };

/** The store went down, but that alone is no violation. Such a trial is `unknown`, and stays open like one. */
export const findUndecidedCrash = (reasons: readonly Reason[]): Reason | undefined =>
  reasons.find(
    ({ code, data }) =>
      code === 'crashed-while-closing' ||
      code === 'hung-while-closing' ||
      (code === 'machine-overloaded' && data.name === 'crash'),
  );

export const isFailure = ({ outcome, reasons }: Pick<TrialSummary, 'outcome' | 'reasons'>): boolean =>
  outcome === 'violation' || (outcome === 'unknown' && findUndecidedCrash(reasons) !== undefined);

function describeUndecidedCrash(reasons: readonly Reason[], system: string | null, code: TestedCode): Failure | null {
  const reason = findUndecidedCrash(reasons);
  if (reason === undefined) return null;
  const fingerprint = { ...fingerprintOfReason('unknown', reason, system), standsAlone: true };
  const finding = { headline: capitalize(reason.text).slice(0, SENTENCE_CHARS_MAX) };
  return { fingerprint, symptoms: [{ fingerprint, oracle: CRASH }], finding, code, stages: [] };
}

/** For a failure of which only a nightly run's result is left. Any violation in a replay keeps it open. */
export function describeNamedFailure(fingerprint: Fingerprint, finding: Failure['finding'], code: TestedCode): Failure {
  const symptoms = [{ fingerprint, oracle: { violation: 'linearizability', invariant: null } as const }];
  const headline = finding.headline.slice(0, SENTENCE_CHARS_MAX);
  return { fingerprint, symptoms, finding: { ...finding, headline }, code, stages: [] };
}

/** What is known of a failure before its trial is recorded. Null if the trial shows none. */
export function describeSeenFailure(run: TrialSummary, { system }: CompleteSpec, code: TestedCode): Failure | null {
  const { outcome, oracle, summary, reached } = run;
  if (outcome === 'unknown') return describeUndecidedCrash(run.reasons, system, code);
  if (outcome !== 'violation' || oracle === null) return null;
  const fingerprint = run.fingerprint ?? fingerprintOfReason(outcome, because('other', { cause: summary }), system);
  const further = run.fingerprints?.slice(1).map((other) => ({ fingerprint: other, oracle })) ?? [];
  const symptoms = [{ fingerprint, oracle, identity: run.symptoms?.[0] }, ...further];
  const finding = { name: run.title, headline: summary.slice(0, SENTENCE_CHARS_MAX) };
  return { fingerprint, symptoms, finding, reached, code, stages: [] };
}

/**
 * Null if the trial shows no failure. With `examined`, the record also has the symptoms that the verdict omits, as it
 * must before it may count as expected.
 */
export function describeRecordedFailure(data: TrialData, code: TestedCode, examined?: WithDefinitions): Failure | null {
  const { verdict, operations, trial } = data;
  if (verdict.outcome === 'unknown') return describeUndecidedCrash(reasonsOf(verdict), trial.system, code);
  const symptoms = examineTrial(data, examined).map(({ fingerprint, identified }) => ({
    fingerprint,
    oracle: identified ? oracleOfAnomaly(identified.anomaly) : (oracleOf(verdict) as Oracle),
    identity: identified?.identity,
  }));
  if (symptoms[0] === undefined) return null;
  const { anomalies } = verdict;
  const proof = anomalies.flatMap(({ core }) => core).flatMap((index) => operations[index] ?? []);
  // An anomaly without a proof, such as a crash, comes at the end of its trial.
  const shownAtNs = anomalies.some(({ core }) => core.length === 0)
    ? Infinity
    : proof.reduce((latest, { completedAt }) => Math.max(latest, completedAt ?? Infinity), 0);
  const faults = data.faults.filter(({ startedAt }) => startedAt <= shownAtNs);
  const { title, sentence } = summarizeVerdict(data);
  const steps = formatShrunkSteps(data, BRIEF_STEPS_MAX);
  return {
    fingerprint: symptoms[0].fingerprint,
    symptoms,
    finding: { name: title ?? undefined, headline: sentence.slice(0, SENTENCE_CHARS_MAX), steps },
    methods: [...new Set(proof.filter(({ outcome }) => outcome === 'ok').map(({ f }) => f))].sort(),
    ...(trial.provenance.simulated === 'servers' && {
      reached: readReached(trial.spec as unknown as CompleteSpec, faults, verdict),
    }),
    code,
    stages: ['record'],
  };
}
