/**
 * Finds the acknowledged elements that are missing from a set, a queue or a list at the end. Each function takes one
 * key's operations.
 */

import { stepsOf } from '../../../checker/explain/isolation-words.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';

const text = (value: Json | undefined): string => JSON.stringify(value);

/** Decides from the nodes' last reads that lack an element whether it is lost. */
export type IsGone = (misses: readonly Operation[]) => boolean;

/** The last read of one set or list through each node, in order of their calls. */
class LastReads {
  readonly #byNode = new Map<string | null, { read: Operation; list: Json; found?: ReadonlySet<string> }>();

  /** Pass the reads in order of their calls. */
  add(read: Operation, list: Json): void {
    this.#byNode.delete(read.node);
    this.#byNode.set(read.node, { read, list });
  }

  /** False unless the very last read began after the write, and lacks its element. */
  hasLost(write: Operation, element: Json | undefined, isGone: IsGone): boolean {
    const all = [...this.#byNode.values()];
    const misses = all.filter((one) => {
      one.found ??= new Set(Array.isArray(one.list) ? one.list.map(text) : []);
      return endTimeOf(write) < one.read.invokedAt && !one.found.has(text(element));
    });
    return misses.length > 0 && misses.at(-1) === all.at(-1) && isGone(misses.map(({ read }) => read));
  }
}

/**
 * Set elements that were acknowledged before the last read began, were never removed, and are missing from its result.
 */
export function notRead(operations: readonly Operation[], isGone: IsGone = () => true): Operation[] {
  const reads = new LastReads();
  for (const one of operations)
    if (one.f === 'read' && one.outcome === 'ok' && Array.isArray(one.result ?? [])) reads.add(one, one.result);
  const removed = new Set(operations.filter(({ f }) => f === 'remove').map(({ value }) => text(value)));
  const isKept = ({ f, outcome, value }: Operation): boolean =>
    f === 'add' && outcome === 'ok' && !removed.has(text(value));
  return operations.filter((one) => isKept(one) && reads.hasLost(one, one.value, isGone));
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
export function notListed(operations: readonly Operation[], isGone: IsGone): Operation[] {
  const committed = operations.filter(({ f, outcome }) => f === 'txn' && outcome === 'ok');
  const lists = new Map<string, LastReads>();
  for (const one of committed)
    for (const [f, key, list = null] of stepsOf(one)) {
      const reads = lists.get(text(key)) ?? new LastReads();
      if (!isAppend(f)) reads.add(one, list);
      lists.set(text(key), reads);
    }
  return committed.filter((one) =>
    stepsOf(one).some(([f, key, element]) => isAppend(f) && lists.get(text(key))?.hasLost(one, element, isGone)),
  );
}

/** The steps that a transaction asked for. Its result holds them only in some models. */
export const askedSteps = ({ value }: Operation): readonly (readonly Json[])[] =>
  Array.isArray(value) ? value.filter(Array.isArray) : [];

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
