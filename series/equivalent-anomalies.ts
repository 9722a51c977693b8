/**
 * Decides whether two trials show the same failure, for shrinking, reruns and fingerprints. An anomaly's `shape` is
 * its kind, such as "stale-read". One bug can produce several shapes, so some count as equivalent.
 */

import { toCurrentKindName } from '../checker/explain/kinds.ts';
import type { Anomaly } from '../checker/verdict.ts';
import { stablePartsOf } from '../history/reasons/failure-id.ts';
import { parseLegacyReason } from '../history/reasons/legacy-sentences.ts';
import type { Reason } from '../history/reasons/reason.ts';
import { reasonSchema } from '../history/schemas/reason.ts';
import { describeOracle, isSameOracle, type Oracle, oracleOfAnomaly } from '../trial/verdict/oracle.ts';

/**
 * Each inner list is one group. "no-order" (no valid order exists) is followed by the types of the contradicting
 * operations, where "?" marks an indeterminate one. Only fingerprints compare these types.
 */
export const EQUIVALENT_SHAPES = [
  ['stale-read', 'nil-after-write'],
  ['newer-then-older', 'no-order read write', 'no-order read write?', 'no-order read write write?'],
];

/**
 * The shape by which an anomaly is compared. A stale read with `premises` missed no completed write: it is stale only
 * because an earlier read saw a newer value. So it counts as two reads that disagree on the order.
 */
export function normalizeShape({ shape, facts }: Pick<Anomaly, 'shape' | 'facts'>): string {
  return shape === 'stale-read' && facts.premises !== undefined ? 'newer-then-older' : toCurrentKindName(shape);
}

/** The shapes in the same group as this one, including itself. */
export function findEquivalentShapes(shape: string): string[] {
  const groups = EQUIVALENT_SHAPES.map((group) => group.map((entry) => entry.replace(/ .*/, '')));
  return groups.find((group) => group.includes(shape)) ?? [shape];
}

/** Why a node crashed. */
export const crashReasonOf = ({ facts }: Anomaly): Reason =>
  reasonSchema.safeParse(facts.codedReason).data ?? parseLegacyReason(String(facts.reason ?? ''));

/**
 * A symptom is what stays the same when a bug recurs: the check that failed, and the anomaly's shape or the crash's
 * reason, as in "linearizability: stale-read". Corpus entries store these strings.
 */
export function listSymptoms(anomalies: readonly Anomaly[]): string[] {
  const symptoms = anomalies.map((anomaly) => {
    const [shape] = findEquivalentShapes(normalizeShape(anomaly));
    const detail = shape === 'crash' ? identifyCrash(crashReasonOf(anomaly)) : shape;
    return `${describeOracle(oracleOfAnomaly(anomaly))}: ${detail}`;
  });
  return [...new Set(symptoms)];
}

/** Leaves out the folders of paths, which depend on where the project lies and where the command was typed. */
function identifyCrash(reason: Reason): string {
  const cause = String(reason.data.cause ?? '').replace(/(?<!\S)\S*[\\/]/g, '');
  return stablePartsOf({ ...reason, data: { ...reason.data, cause } })
    .filter(Boolean)
    .join(' ');
}

export interface FailureSignature {
  /** The check that failed first. */
  readonly oracle: Oracle | null;
  /** Missing in the corpus entries of earlier releases, which are compared by their check alone. */
  readonly symptoms?: readonly string[] | undefined;
}

/** Whether a trial shows a symptom of the failure. The check alone is too coarse: another bug may fail it too. */
export function isSameFailure(trial: FailureSignature, { oracle, symptoms }: FailureSignature): boolean {
  if (trial.oracle === null) return false;
  // A sanitizer's report beside the first finding is a bug of its own, which may show in every trial.
  const own = symptoms?.filter((symptom, index) => index === 0 || !symptom.endsWith(': sanitizer-report'));
  return own?.some((symptom) => trial.symptoms?.includes(symptom)) ?? isSameOracle(trial.oracle, oracle);
}
