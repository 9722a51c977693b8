/** Finds writes that a system acknowledged but that are missing after all faults have healed. */

import { byKey } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { changesState } from '../../history/operation-names.ts';

export interface ConfirmedWrites {
  readonly writes: readonly Operation[];
  /** Indexes of the lost writes. Null if losses can't be detected, as in a register, where writes overwrite each other. */
  readonly lost: ReadonlySet<number> | null;
}

export function confirmedWrites(operations: readonly Operation[]): ConfirmedWrites {
  const writes = operations.filter(({ f, outcome }) => outcome === 'ok' && changesState(f));
  const lostOf = writes.every(({ f }) => f === 'add')
    ? notRead
    : writes.every(({ f }) => f === 'enqueue')
      ? notTaken
      : null;
  if (lostOf === null || writes.length === 0) return { writes, lost: null };
  const lost = [...byKey(operations).values()].flatMap(lostOf);
  return { writes, lost: new Set(lost.map(({ index }) => index)) };
}

/** Finds set elements that were acknowledged before the last read began, but are missing from its result. */
function notRead(operations: readonly Operation[]): Operation[] {
  const read = lastOk(operations, 'read');
  if (read === undefined) return [];
  const found = new Set((Array.isArray(read.result) ? read.result : []).map(text));
  return confirmedBefore(read, operations, 'add').filter(({ value }) => !found.has(text(value)));
}

/** Finds elements that never came out of a drained queue. Allows for one missing element per unanswered dequeue. */
function notTaken(operations: readonly Operation[]): Operation[] {
  const last = lastOk(operations, 'dequeue');
  if (last === undefined || last.result !== null) return [];
  const taken = new Set(
    operations.filter(({ f, outcome }) => f === 'dequeue' && outcome === 'ok').map(({ result }) => text(result)),
  );
  const unanswered = operations.filter(({ f, outcome }) => f === 'dequeue' && outcome === 'info').length;
  return confirmedBefore(last, operations, 'enqueue')
    .filter(({ value }) => !taken.has(text(value)))
    .slice(unanswered);
}

function lastOk(operations: readonly Operation[], f: string): Operation | undefined {
  return operations
    .filter((operation) => operation.f === f && operation.outcome === 'ok')
    .reduce<Operation | undefined>(
      (last, one) => (last === undefined || one.invokedAt > last.invokedAt ? one : last),
      undefined,
    );
}

function confirmedBefore({ invokedAt }: Operation, operations: readonly Operation[], f: string): Operation[] {
  return operations.filter(
    (operation) => operation.f === f && operation.outcome === 'ok' && (operation.completedAt ?? invokedAt) < invokedAt,
  );
}

const text = (value: Json): string => JSON.stringify(value);
