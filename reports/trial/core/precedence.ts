/** The real-time order among the operations of a proof. */

import type { Operation } from '../../../history/operation.ts';

/** Whether `a` ended before `b` began. This is the only ordering that a client can rely on. */
export function hasCompletedBefore(a: Operation, b: Operation): boolean {
  return a.outcome !== 'info' && a.completedAt !== null && a.completedAt < b.invokedAt;
}

/**
 * Lists the "completed before" arrows as pairs of positions. Omits arrows that others imply, and those within one
 * client.
 */
export function findPrecedenceArrows(
  operations: readonly Operation[],
): readonly (readonly [before: number, after: number])[] {
  const arrows: [number, number][] = [];
  operations.forEach((a, i) => {
    operations.forEach((b, j) => {
      if (a.process === b.process || !hasCompletedBefore(a, b)) return;
      const isImplied = operations.some((c) => hasCompletedBefore(a, c) && hasCompletedBefore(c, b));
      if (!isImplied) arrows.push([i, j]);
    });
  });
  return arrows;
}
