/**
 * The identity of a failure: what stays the same when a bug recurs, as in "linearizability: never-written". It is made
 * from an anomaly's coded fields, and leaves out seeds, keys, times, line numbers and wording. Whatever excuses,
 * bisects or shrinks a failure compares identities. A trial's *symptoms* are the identities of its anomalies.
 *
 * Corpus entries store identities, and the ids of nightly runs hash them, so they must not change.
 */

import { isLostElement } from '../../checker/loss/fate.ts';
import type { Anomaly } from '../../checker/verdict.ts';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { findOperation } from '../../diagnosis/record.ts';
import { formatCrashText, formatSanitizerText } from '../../history/crashes/text.ts';
import { isSameOracle, type Oracle, oracleOfAnomaly } from '../../trial/verdict/oracle.ts';
import { crashReasonOf, findFunctionDigest, formatDigests, isSameIdentity } from './crash.ts';
import { formatFormerDetail } from './former.ts';
import { type FindOperation, isMissedWrite, listCoreNames, normalizeShape } from './shape.ts';

export const STALE_READ = 'linearizability: write-seen-late';
const LOST_WRITE = 'linearizability: write-lost';
const LOST_ELEMENT = 'linearizability: lost-element';
/** The trial stopped before the final reads, which would have told the two apart. */
export const STALE_OR_LOST = 'linearizability: write-missed';

export interface IdentifiedAnomaly {
  readonly identity: string;
  readonly anomaly: Anomaly;
}

/** The anomaly that the report opens with comes first. `further` are anomalies that the verdict omits. */
export function identifyAnomalies(data: TrialRecord, further: readonly Anomaly[] = []): IdentifiedAnomaly[] {
  return [...diagnose(data).anomalies, ...further].map((anomaly) => ({
    anomaly,
    identity: identifyByFate(data, anomaly) ?? identifyAnomaly(anomaly, (index) => findOperation(data, index)),
  }));
}

/** Null if the anomaly's own identity stands. */
function identifyByFate(data: TrialRecord, anomaly: Anomaly): string | null {
  const { fate, missing } = diagnoseAnomaly(data, anomaly);
  if (missing?.isOfRegister || fate === 'forgotten') return LOST_WRITE;
  if (missing && isLostElement(missing)) return LOST_ELEMENT;
  if (fate === 'late' || !isMissedWrite(anomaly)) return null;
  // A miss whose fate is unknown is no symptom of its own beside the loss that the report opens with.
  if (diagnoseAnomaly(data, diagnose(data).primary ?? anomaly).missing?.isOfRegister) return LOST_WRITE;
  return data.verdict.judging?.cutShort ? STALE_OR_LOST : null;
}

/** The identity as far as the anomaly alone shows it. Only the whole history can show a missed write to be lost. */
export const identifyAnomaly = (anomaly: Anomaly, find: FindOperation): string =>
  isMissedWrite(anomaly) ? STALE_READ : `${anomaly.violation}: ${formatDetail(anomaly, find)}`;

function formatDetail(anomaly: Anomaly, find: FindOperation): string {
  const shape = normalizeShape(anomaly);
  switch (shape) {
    case 'crash':
      return (formatCrashText(crashReasonOf(anomaly)) ?? formatFormerDetail(anomaly)) + formatDigests(anomaly);
    case 'sanitizer-report':
      return formatSanitizerText(anomaly.facts) + formatDigests(anomaly);
    case 'newer-then-older':
      return 'reads-disagree';
    case 'no-order': {
      const names = listCoreNames(anomaly, find).join(' ');
      return names === 'read write' ? 'reads-disagree' : `no-order ${names}`.trimEnd();
    }
    default:
      return oracleOfAnomaly(anomaly).invariant ?? shape;
  }
}

export const listSymptoms = (identified: readonly IdentifiedAnomaly[]): string[] => [
  ...new Set(identified.map(({ identity }) => identity)),
];

export const isLoss = (identity: string | undefined): boolean => identity === LOST_WRITE || identity === LOST_ELEMENT;

/** Which of these a bug in the order of reads and writes shows first is chance. */
export const isOutOfOrder = (identity: string): boolean =>
  [STALE_READ, STALE_OR_LOST].includes(identity) || /^linearizability: (reads-disagree|no-order)/.test(identity);

export const isOfCompareAndSet = (identity: string): boolean => /^linearizability: .*\bcas\b/.test(identity);

/** One bug often gives several kinds of wrong answer. Crashes, sanitizers' reports and losses are kept apart. */
export const standsAlone = (identity: string): boolean => identity.startsWith('crash') || isLoss(identity);

export interface FailureSignature {
  /** The check that failed first. */
  readonly oracle: Oracle | null;
  /** Missing in the earliest corpus entries, which are compared by their check alone. */
  readonly symptoms?: readonly string[] | undefined;
  /** What earlier releases called a trial's symptoms. */
  readonly formerSymptoms?: readonly string[] | undefined;
}

/** Whether a trial shows the failure that the recorded symptoms begin with. */
export function isSameFailure(trial: FailureSignature, { oracle, symptoms = [] }: FailureSignature): boolean {
  const [first] = symptoms;
  if (first === undefined || trial.oracle === null) return isSameOracle(trial.oracle, oracle);
  const wanted = standsAlone(first) ? [first] : symptoms.filter((symptom) => !standsAlone(symptom));
  const shown = [...(trial.symptoms ?? []), ...(trial.formerSymptoms ?? [])].flatMap(listPossibleIdentities);
  return wanted
    .flatMap(listPossibleIdentities)
    .some((identity) => shown.some((other) => isSameIdentity(identity, other)));
}

/** Whether the trial's report also opens with the failure, as that of a shrunk trial must. */
export const opensWithFailure = (trial: FailureSignature, failure: FailureSignature): boolean =>
  isSameFailure(
    { ...trial, symptoms: trial.symptoms?.slice(0, 1), formerSymptoms: trial.formerSymptoms?.slice(0, 1) },
    failure,
  );

/** A rerun of a loss must not stop at the first wrong answer, which may be a mere stale read. */
export const needsFinalReads = (failure: FailureSignature | null): boolean => isLoss(failure?.symptoms?.[0]);

/** Without its own native stack, a rerun would take any crash with the same signal for this one. */
export const needsNativeStack = (failure: FailureSignature | null): boolean =>
  findFunctionDigest(failure?.symptoms?.[0] ?? '') !== undefined;

const listPossibleIdentities = (symptom: string): string[] =>
  symptom === STALE_OR_LOST ? [STALE_READ, LOST_WRITE, LOST_ELEMENT] : [symptom];
