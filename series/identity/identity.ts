/**
 * The identity of a failure: what stays the same when a bug recurs, as in "linearizability: never-written". It is made
 * from an anomaly's coded fields, and leaves out seeds, keys, times, line numbers and wording. Whatever excuses,
 * bisects or shrinks a failure compares identities. A trial's *symptoms* are the identities of its anomalies.
 *
 * Corpus entries store identities, and the ids of nightly runs hash them, so they must not change.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { rankAnomalies } from '../../diagnosis/ranking.ts';
import { trialIndexesOf } from '../../reports/trial/sentence/context.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { isSameOracle, type Oracle, oracleOfAnomaly } from '../../trial/verdict/oracle.ts';
import { crashReasonOf, identifyCrash, identifySanitizerReport } from './crash.ts';
import { formatFormerDetail } from './former.ts';
import {
  hasLostRegisterWrite,
  identifyMissedWrite,
  LOST_ELEMENT,
  LOST_WRITE,
  STALE_OR_LOST,
  STALE_READ,
} from './missed-write.ts';
import { type FindOperation, isMissedWrite, listCoreNames, normalizeShape } from './shape.ts';

export interface IdentifiedAnomaly {
  readonly identity: string;
  readonly anomaly: Anomaly;
}

/** The anomaly that the report opens with comes first. `further` are anomalies that the verdict omits. */
export function identifyAnomalies(data: TrialData, further: readonly Anomaly[] = []): IdentifiedAnomaly[] {
  const { byIndex } = trialIndexesOf(data);
  const anomalies = [...rankAnomalies(data), ...further];
  const identified = anomalies.map((anomaly) => ({
    anomaly,
    identity: identifyMissedWrite(data, anomaly) ?? identifyAnomaly(anomaly, (index) => byIndex.get(index)),
  }));
  const miss = anomalies.findLast(isMissedWrite);
  return miss && hasLostRegisterWrite(data) ? [...identified, { identity: LOST_WRITE, anomaly: miss }] : identified;
}

/** The identity as far as the anomaly alone shows it. Only the whole history can show a missed write to be lost. */
export const identifyAnomaly = (anomaly: Anomaly, find: FindOperation): string =>
  isMissedWrite(anomaly) ? STALE_READ : `${anomaly.violation}: ${formatDetail(anomaly, find)}`;

function formatDetail(anomaly: Anomaly, find: FindOperation): string {
  const shape = normalizeShape(anomaly);
  switch (shape) {
    case 'crash':
      return identifyCrash(crashReasonOf(anomaly)) ?? formatFormerDetail(anomaly);
    case 'sanitizer-report':
      return identifySanitizerReport(anomaly);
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

const isLoss = (identity: string | undefined): boolean => identity === LOST_WRITE || identity === LOST_ELEMENT;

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
  return wanted.flatMap(listPossibleIdentities).some((identity) => shown.includes(identity));
}

/** Whether the trial's report also opens with the failure, as that of a shrunk trial must. */
export const opensWithFailure = (trial: FailureSignature, failure: FailureSignature): boolean =>
  isSameFailure(
    { ...trial, symptoms: trial.symptoms?.slice(0, 1), formerSymptoms: trial.formerSymptoms?.slice(0, 1) },
    failure,
  );

/** A rerun of a loss must not stop at the first wrong answer, which may be a mere stale read. */
export const needsFinalReads = (failure: FailureSignature | null): boolean => isLoss(failure?.symptoms?.[0]);

const listPossibleIdentities = (symptom: string): string[] =>
  symptom === STALE_OR_LOST ? [STALE_READ, LOST_WRITE, LOST_ELEMENT] : [symptom];
