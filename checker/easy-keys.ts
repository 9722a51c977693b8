/**
 * Most keys of a long history pass at once. Trying them a few at a time keeps their operations in the processor's
 * cache, and lets the checker's copies be dropped right away. The keys that are left get the usual search, with its
 * turns and its explanations.
 */

import { groupByKey } from '../history/lists.ts';
import type { Operation } from '../history/operation.ts';

/** Shorter histories fit the cache as they are. */
export const LONG_HISTORY = 50_000;
const BATCH = 1000;
const STEPS_PER_OPERATION = 10;

/** Returns the operations of the keys that are not known to pass. @param passes must replay the order that it finds */
export function withoutEasyKeys(
  operations: readonly Operation[],
  passes: (batch: readonly Operation[], stepsMax: number) => boolean,
): readonly Operation[] {
  const keys = groupByKey(operations);
  const left = new Set<string | null>();
  let batch: Operation[] = [];
  const tryBatch = (): void => {
    if (!passes(batch, STEPS_PER_OPERATION * (batch.length + BATCH))) for (const { key } of batch) left.add(key);
    batch = [];
  };
  for (const [key, ofKey] of keys) {
    if (ofKey.length > LONG_HISTORY) left.add(key);
    else for (const operation of ofKey) batch.push(operation);
    if (batch.length >= BATCH) tryBatch();
  }
  if (batch.length > 0) tryBatch();
  return left.size === keys.size ? operations : left.size === 0 ? [] : operations.filter(({ key }) => left.has(key));
}
