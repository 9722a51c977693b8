/**
 * Finds the acknowledged elements that are missing from a set, a queue or a list at the end. Each function takes one
 * key's operations.
 */

import { stepsOf } from '../../../checker/explain/describe-isolation.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';

const toJsonKey = (value: Json | undefined): string => JSON.stringify(value);

/** Given the nodes' last reads that lack an element, decides whether it is lost, or those nodes may only be behind. */
export type LossTest = (misses: readonly Operation[]) => boolean;

/** The last read of one set or list through each node, in order of their calls. */
class LastReads {
  readonly #byNode = new Map<string | null, { read: Operation; list: Json; found?: ReadonlySet<string> }>();

  /** Pass the reads in order of their calls. */
  add(read: Operation, list: Json): void {
    this.#byNode.delete(read.node);
    this.#byNode.set(read.node, { read, list });
  }

  /** False unless the very last read began after the write, and lacks its element. */
  hasLost(write: Operation, element: Json | undefined, provesLoss: LossTest): boolean {
    const lastReads = [...this.#byNode.values()];
    const misses = lastReads.filter((lastRead) => {
      lastRead.found ??= new Set(Array.isArray(lastRead.list) ? lastRead.list.map(toJsonKey) : []);
      return endTimeOf(write) < lastRead.read.invokedAt && !lastRead.found.has(toJsonKey(element));
    });
    return misses.length > 0 && misses.at(-1) === lastReads.at(-1) && provesLoss(misses.map(({ read }) => read));
  }
}

/**
 * Set elements that were acknowledged before the last read began, were never removed, and are missing from its result.
 */
export function findLostSetElements(operations: readonly Operation[], provesLoss: LossTest = () => true): Operation[] {
  const reads = new LastReads();
  for (const operation of operations)
    if (operation.f === 'read' && operation.outcome === 'ok' && Array.isArray(operation.result ?? []))
      reads.add(operation, operation.result);
  const removed = new Set(operations.filter(({ f }) => f === 'remove').map(({ value }) => toJsonKey(value)));
  const mustBePresent = ({ f, outcome, value }: Operation): boolean =>
    f === 'add' && outcome === 'ok' && !removed.has(toJsonKey(value));
  return operations.filter(
    (operation) => mustBePresent(operation) && reads.hasLost(operation, operation.value, provesLoss),
  );
}

/**
 * Elements that never came out of a drained queue. Allows for one missing element per unanswered dequeue.
 * An enqueue that returned false was refused.
 */
export function findLostQueueElements(operations: readonly Operation[]): Operation[] {
  const last = findLastOk(operations, 'dequeue');
  if (last === undefined || last.result !== null) return [];
  const dequeues = operations.filter(({ f }) => f === 'dequeue');
  const taken = new Set(dequeues.filter(({ outcome }) => outcome === 'ok').map(({ result }) => toJsonKey(result)));
  const unanswered = dequeues.filter(({ outcome }) => outcome === 'info').length;
  return findAcknowledgedBefore(last, operations, 'enqueue')
    .filter(({ value, result }) => result !== false && !taken.has(toJsonKey(value)))
    .slice(unanswered);
}

/** Transactions with an append that the last read of its list lacks, although it began later. */
export function findLostAppends(operations: readonly Operation[], provesLoss: LossTest): Operation[] {
  const committed = operations.filter(({ f, outcome }) => f === 'txn' && outcome === 'ok');
  const lists = new Map<string, LastReads>();
  for (const operation of committed)
    for (const [f, key, list = null] of stepsOf(operation)) {
      const reads = lists.get(toJsonKey(key)) ?? new LastReads();
      if (!isAppend(f)) reads.add(operation, list);
      lists.set(toJsonKey(key), reads);
    }
  return committed.filter((operation) =>
    stepsOf(operation).some(
      ([f, key, element]) => isAppend(f) && lists.get(toJsonKey(key))?.hasLost(operation, element, provesLoss),
    ),
  );
}

/** A transaction's micro-operations as invoked, each [f, key, value]. Only some models repeat them in the result. */
export const requestedStepsOf = ({ value }: Operation): readonly (readonly Json[])[] =>
  Array.isArray(value) ? value.filter(Array.isArray) : [];

export const isAppend = (f: Json | undefined): boolean => String(f).endsWith('append');

function findLastOk(operations: readonly Operation[], f: string): Operation | undefined {
  return operations
    .filter((operation) => operation.f === f && operation.outcome === 'ok')
    .reduce<Operation | undefined>(
      (last, operation) => (last === undefined || operation.invokedAt > last.invokedAt ? operation : last),
      undefined,
    );
}

function findAcknowledgedBefore({ invokedAt }: Operation, operations: readonly Operation[], f: string): Operation[] {
  return operations.filter(
    (operation) => operation.f === f && operation.outcome === 'ok' && (operation.completedAt ?? invokedAt) < invokedAt,
  );
}
