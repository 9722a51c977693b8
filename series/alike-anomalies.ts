/**
 * Anomalies that differ only by chance: by whether a key had a value before the write that a read missed, and by
 * whether the writes overlapped on whose order reads disagree. After "no-order" stand the operations of its core.
 */

import { toCurrentKindName } from '../checker/explain/kinds.ts';
import type { Anomaly } from '../checker/verdict.ts';
import { isSameOracle, type Oracle } from '../trial/verdict/oracle.ts';

export const ALIKE = [
  ['stale-read', 'nil-after-write'],
  ['newer-then-older', 'no-order read write', 'no-order read write?', 'no-order read write write?'],
];

/**
 * A read that is stale only by the evidence of an earlier read has missed no write: the reads disagree on the order.
 */
export function shapeAsSymptom({ shape, facts }: Pick<Anomaly, 'shape' | 'facts'>): string {
  return shape === 'stale-read' && facts.premises !== undefined ? 'newer-then-older' : toCurrentKindName(shape);
}

/** A shape, and those that are like it. */
export function shapesAlike(shape: string): string[] {
  const groups = ALIKE.map((group) => group.map((one) => one.replace(/ .*/, '')));
  return groups.find((group) => group.includes(shape)) ?? [shape];
}

interface Failed {
  readonly oracle: Oracle | null;
  readonly shapes?: readonly string[] | undefined;
}

/** Whether two trials failed the same check, with the same kind of anomaly. Another bug may fail that check too. */
export function failsAlike(one: Failed, other: Failed): boolean {
  const wanted = (other.shapes ?? []).flatMap(shapesAlike);
  return isSameOracle(one.oracle, other.oracle) && (one.shapes ?? []).some((shape) => wanted.includes(shape));
}
