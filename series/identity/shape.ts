/** The kind (`shape`) by which a wrong answer is identified. */

import type { Anomaly } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';

export type FindOperation = (index: number) => Operation | undefined;

/**
 * A stale read with `premises` missed no completed write: it is stale only because an earlier read saw a newer value.
 * So it counts as two reads that disagree on the order.
 */
export function normalizeShape({ shape, facts }: Pick<Anomaly, 'shape' | 'facts'>): string {
  return shape === 'stale-read' && facts.premises !== undefined ? 'newer-then-older' : shape;
}

/** Whether a read missed an acknowledged write. It is chance whether the key had a value before that write. */
export const isMissedWrite = (anomaly: Anomaly): boolean =>
  ['stale-read', 'nil-after-write'].includes(normalizeShape(anomaly));

/** The distinct names of the operations in an anomaly's proof, sorted. */
export const listCoreNames = ({ core }: Anomaly, find: FindOperation): string[] =>
  [...new Set(core.flatMap((index) => find(index) ?? []).map(({ f }) => f))].sort();
