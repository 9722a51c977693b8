/**
 * A first pass of the linearizability check (linearizability.ts) over a long history with many keys. Most keys pass
 * after a few search steps. Checking them in small batches keeps their operations in the processor's cache, and lets
 * the checker's copies be freed right away. The remaining keys get the full search, which shares its time among them
 * and explains violations.
 */

import { groupByKey } from '../history/lists.ts';
import type { Operation } from '../history/operation.ts';

/** Shorter histories fit the cache as they are. */
export const LONG_HISTORY_OPERATIONS = 50_000;
const BATCH_OPERATIONS = 1000;
const STEPS_PER_OPERATION = 10;

/**
 * Returns the operations of the keys that are not known to pass.
 * @param passes checks a batch within `stepsMax` search steps, and must verify the linearization that it finds
 */
export function dropEasyKeys(
  operations: readonly Operation[],
  passes: (batch: readonly Operation[], stepsMax: number) => boolean,
): readonly Operation[] {
  const keys = groupByKey(operations);
  const remaining = new Set<string | null>();
  let batch: Operation[] = [];
  const tryBatch = (): void => {
    if (!passes(batch, STEPS_PER_OPERATION * (batch.length + BATCH_OPERATIONS)))
      for (const { key } of batch) remaining.add(key);
    batch = [];
  };
  for (const [key, keyOperations] of keys) {
    if (keyOperations.length > LONG_HISTORY_OPERATIONS) remaining.add(key);
    else for (const operation of keyOperations) batch.push(operation);
    if (batch.length >= BATCH_OPERATIONS) tryBatch();
  }
  if (batch.length > 0) tryBatch();
  return remaining.size === keys.size
    ? operations
    : remaining.size === 0
      ? []
      : operations.filter(({ key }) => remaining.has(key));
}
