/**
 * Detects a history that satisfies a weak consistency model only vacuously. A model is tested only if some client reads
 * after an operation that limits what it may find, such as its own write under read-your-writes.
 */

import { groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import type { WeakConsistency } from '../expectations.ts';
import { toMapKey } from '../explain/detection.ts';
import { hadNoEffect, type InitialValueLookup, valueRead } from './versions.ts';

const UNTESTED_REASONS = {
  'sequential-across-keys':
    'no client read a key after writing or finding a written value, in that key or in one that was used with it',
  sequential: 'no client read a key after writing it or finding a written value in it',
  'read-your-writes': 'no client read a key after writing it',
  'monotonic-reads': 'no client read a key again after finding a written value',
};

/** Null if the operations test the model. They are those of one key, unless the model spans keys. */
export function whyUntested(
  consistency: WeakConsistency,
  operations: readonly Operation[],
  initialOf: InitialValueLookup,
): string | null {
  // Which of a client's operations limit its later reads. Under sequential consistency, both kinds do.
  const writesConstrain = consistency !== 'monotonic-reads';
  const readsConstrain = consistency !== 'read-your-writes';
  const linked = consistency === 'sequential-across-keys' ? findLinkedKeys(operations) : new Set();
  /** By client: the keys in which it did something that limits its later reads. */
  const constrainedKeys = new Map<number, Set<string | null>>();
  // A compare-and-set that did not match can be 'ok', but it wrote nothing and names no value that it read.
  const succeeded = operations.filter((operation) => operation.outcome === 'ok' && !hadNoEffect(operation));
  for (const operation of succeeded.sort((a, b) => a.invokedAt - b.invokedAt)) {
    const { f, key, process, result } = operation;
    const readValue = f === 'txn' ? result : valueRead(operation);
    const keys = constrainedKeys.get(process);
    const isConstrained = keys !== undefined && (keys.has(key) || linked.has(key));
    if (readValue !== undefined && isConstrained) return null;
    const foundWritten = readValue !== undefined && toMapKey(readValue) !== toMapKey(initialOf(key));
    if ((writesConstrain && !isRead(f)) || (readsConstrain && foundWritten))
      constrainedKeys.set(process, (keys ?? new Set<string | null>()).add(key));
  }
  return UNTESTED_REASONS[consistency];
}

/**
 * The keys through which an order can pass from one client to another: someone writes them, and two of their clients
 * use other keys too.
 */
function findLinkedKeys(operations: readonly Operation[]): Set<string | null> {
  // An indeterminate write may have taken effect, but an indeterminate read shows nothing.
  const possiblyEffective = operations.filter(
    (operation) => !hadNoEffect(operation) && (operation.outcome === 'ok' || !isRead(operation.f)),
  );
  const sessions = [...Map.groupBy(possiblyEffective, ({ process }) => process).values()];
  const written = new Set(possiblyEffective.filter(({ f }) => !isRead(f)).map(({ key }) => key));
  const multiKeyOperations = sessions.filter((session) => session.some(({ key }) => key !== session[0]?.key)).flat();
  const isLinked = ([key, keyOperations]: [string | null, Operation[]]): boolean =>
    written.has(key) && keyOperations.some(({ process }) => process !== keyOperations[0]?.process);
  return new Set([...groupByKey(multiKeyOperations)].filter(isLinked).map(([key]) => key));
}
