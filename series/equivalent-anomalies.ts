/**
 * Decides whether two trials show the same failure, for shrinking, bisecting and fingerprints. An anomaly's `shape` is
 * its kind, such as "stale-read". One bug can produce several shapes, so some count as equivalent.
 */

import { toCurrentKindName } from '../checker/explain/kinds.ts';
import type { Anomaly } from '../checker/verdict.ts';
import { isSameOracle, type Oracle } from '../trial/verdict/oracle.ts';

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

interface FailureSignature {
  readonly oracle: Oracle | null;
  readonly shapes?: readonly string[] | undefined;
}

/**
 * Whether two trials failed the same check (oracle) with an equivalent anomaly. The check alone is too coarse, because
 * another bug may fail it too.
 */
export function isSameFailure(trial: FailureSignature, original: FailureSignature): boolean {
  const wanted = (original.shapes ?? []).flatMap(findEquivalentShapes);
  return isSameOracle(trial.oracle, original.oracle) && (trial.shapes ?? []).some((shape) => wanted.includes(shape));
}
