/** Finds the acknowledged elements that one set or queue lacks at the end. Operations are in order of their calls. */

import type { Operation } from '../../history/operation.ts';
import { endTimeOf } from '../../history/operation.ts';
import { toMapKey } from '../explain/detection.ts';
import type { MissedElement } from './last-reads.ts';
import { LastReads } from './last-reads.ts';
import { isSetWrite } from './spread.ts';

/** Leaves out the elements that may have been removed. */
export function findMissedSetElements(operations: readonly Operation[]): MissedElement[] {
  const reads = new LastReads();
  for (const read of selectOk(operations, 'read')) if (Array.isArray(read.result ?? [])) reads.add(read, read.result);
  const removed = new Set(operations.filter(({ f }) => f === 'remove').map(({ value }) => toMapKey(value)));
  return operations
    .filter((operation) => isSetWrite(operation) && operation.outcome === 'ok')
    .filter(({ value }) => !removed.has(toMapKey(value)))
    .flatMap((add) => reads.findMissed(add, add.value) ?? []);
}

/**
 * Elements that never came out of a drained queue. Allows for one missing element per unanswered dequeue.
 * An enqueue that returned false was refused.
 */
export function findLostQueueElements(operations: readonly Operation[]): Operation[] {
  const dequeues = selectOk(operations, 'dequeue');
  const last = dequeues.at(-1);
  if (last === undefined || last.result !== null) return [];
  const taken = new Set(dequeues.map(({ result }) => toMapKey(result)));
  const unanswered = operations.filter(({ f, outcome }) => f === 'dequeue' && outcome === 'info').length;
  return selectOk(operations, 'enqueue')
    .filter((enqueue) => endTimeOf(enqueue) < last.invokedAt)
    .filter(({ value, result }) => result !== false && !taken.has(toMapKey(value)))
    .slice(unanswered);
}

const selectOk = (operations: readonly Operation[], name: string): Operation[] =>
  operations.filter(({ f, outcome }) => f === name && outcome === 'ok');
