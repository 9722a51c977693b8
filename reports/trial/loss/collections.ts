/** Finds the acknowledged elements that are missing from a set, a queue or a list at the end. Each function takes one key's operations. */

import { stepsOf } from '../../../checker/explain/isolation-words.ts';
import { ended, type Json, type Operation } from '../../../history/operation.ts';

const text = (value: Json | undefined): string => JSON.stringify(value);

/** Set elements that were acknowledged before the last read began, were never removed, and are missing from its result. */
export function notRead(operations: readonly Operation[]): Operation[] {
  const read = lastOk(operations, 'read');
  if (read === undefined || !Array.isArray(read.result ?? [])) return [];
  const removed = operations.filter(({ f }) => f === 'remove').map(({ value }) => value);
  const found = new Set([...((read.result ?? []) as readonly Json[]), ...removed].map(text));
  return acknowledgedBefore(read, operations, 'add').filter(({ value }) => !found.has(text(value)));
}

/** Elements that never came out of a drained queue. Allows for one missing element per unanswered dequeue. */
export function notTaken(operations: readonly Operation[]): Operation[] {
  const last = lastOk(operations, 'dequeue');
  if (last === undefined || last.result !== null) return [];
  const dequeues = operations.filter(({ f }) => f === 'dequeue');
  const taken = new Set(dequeues.filter(({ outcome }) => outcome === 'ok').map(({ result }) => text(result)));
  const unanswered = dequeues.filter(({ outcome }) => outcome === 'info').length;
  return acknowledgedBefore(last, operations, 'enqueue')
    .filter(({ value }) => !taken.has(text(value)))
    .slice(unanswered);
}

/** Transactions with an append that the last read of its list lacks, although it began later. */
export function notListed(operations: readonly Operation[]): Operation[] {
  const committed = operations.filter(({ f, outcome }) => f === 'txn' && outcome === 'ok');
  const lastReads = new Map<string, readonly [Operation, Json]>();
  for (const one of committed)
    for (const [f, key, list = null] of stepsOf(one)) if (!isAppend(f)) lastReads.set(text(key), [one, list]);
  const lists = new Map(
    [...lastReads].map(([key, [read, list]]) => [
      key,
      { read, found: new Set(Array.isArray(list) ? list.map(text) : []) },
    ]),
  );
  return committed.filter((one) =>
    stepsOf(one).some(([f, key, element]) => {
      const list = lists.get(text(key));
      return isAppend(f) && list !== undefined && ended(one) < list.read.invokedAt && !list.found.has(text(element));
    }),
  );
}

export const isAppend = (f: Json | undefined): boolean => String(f).endsWith('append');

function lastOk(operations: readonly Operation[], f: string): Operation | undefined {
  return operations
    .filter((operation) => operation.f === f && operation.outcome === 'ok')
    .reduce<Operation | undefined>(
      (last, one) => (last === undefined || one.invokedAt > last.invokedAt ? one : last),
      undefined,
    );
}

function acknowledgedBefore({ invokedAt }: Operation, operations: readonly Operation[], f: string): Operation[] {
  return operations.filter((one) => one.f === f && one.outcome === 'ok' && (one.completedAt ?? invokedAt) < invokedAt);
}
