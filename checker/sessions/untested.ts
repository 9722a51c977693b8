/** A weaker promise is tested only if a client reads after something that limits what it may find. */

import { groupBy, groupByKey } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import type { WeakConsistency } from '../expectations.ts';
import { identity } from '../explain/part.ts';
import { hasFailed, type InitialOf, valueRead } from './versions.ts';

const UNTESTED = {
  'sequential-across-keys':
    'no client read a key after writing or finding a written value, in that key or in one that was used with it',
  sequential: 'no client read a key after writing it or finding a written value in it',
  'read-your-writes': 'no client read a key after writing it',
  'monotonic-reads': 'no client read a key again after finding a written value',
};

/** Null if the operations test the promise. They are those of one key, unless the promise is across keys. */
export function whyUntested(
  promise: WeakConsistency,
  operations: readonly Operation[],
  initialOf: InitialOf,
): string | null {
  const linked = promise === 'sequential-across-keys' ? linkedKeys(operations) : new Set();
  /** By client: the keys in which it did something that limits its later reads. */
  const bound = new Map<number, Set<string | null>>();
  const answered = operations.filter((one) => one.outcome === 'ok' && !hasFailed(one));
  for (const operation of answered.sort((a, b) => a.invokedAt - b.invokedAt)) {
    const { f, key, process, result } = operation;
    const read = f === 'txn' ? result : valueRead(operation);
    const keys = bound.get(process);
    if (read !== undefined && keys !== undefined && (keys.has(key) || linked.has(key))) return null;
    const foundWritten = read !== undefined && identity(read) !== identity(initialOf(key));
    if ((promise !== 'monotonic-reads' && !isRead(f)) || (promise !== 'read-your-writes' && foundWritten))
      bound.set(process, (keys ?? new Set<string | null>()).add(key));
  }
  return UNTESTED[promise];
}

/**
 * The keys through which an order can pass from one client to another: someone writes them, and two of their clients
 * use other keys too.
 */
function linkedKeys(operations: readonly Operation[]): Set<string | null> {
  const possible = operations.filter((one) => !hasFailed(one) && (one.outcome === 'ok' || !isRead(one.f)));
  const sessions = [...groupBy(possible, ({ process }) => process).values()];
  const written = new Set(possible.filter(({ f }) => !isRead(f)).map(({ key }) => key));
  const roaming = sessions.filter((own) => own.some(({ key }) => key !== own[0]?.key)).flat();
  const isLinked = ([key, ofKey]: [string | null, Operation[]]): boolean =>
    written.has(key) && ofKey.some(({ process }) => process !== ofKey[0]?.process);
  return new Set([...groupByKey(roaming)].filter(isLinked).map(([key]) => key));
}
