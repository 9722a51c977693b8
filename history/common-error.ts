/** Picks the error most likely to reveal a mistake in how clients call the system. */

import type { Operation } from './operation.ts';

/** Errors that clients of a correct system also get while its nodes are down or partitioned. */
const CAUSED_BY_FAULTS = /^timeout|ECONNREFUSED|ECONNRESET|EPIPE|other side closed|socket hang up/;

/** The most frequent error and its count. Errors that faults can cause are chosen only if there are no others. */
export function findMostCommonError(
  operations: readonly Operation[],
): readonly [error: string, times: number] | undefined {
  const counts = new Map<string, number>();
  for (const { error } of operations) if (error !== null) counts.set(error, (counts.get(error) ?? 0) + 1);
  const errors = [...counts].sort(([, a], [, b]) => b - a);
  return errors.find(([error]) => !CAUSED_BY_FAULTS.test(error)) ?? errors[0];
}
