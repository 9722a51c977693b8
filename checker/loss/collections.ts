/** Finds the acknowledged elements that one set or queue lacks at the end. Operations are in order of their calls. */

import { operationTraitsOf } from '../../history/declarations/built-in.ts';
import {
  actsOn,
  isPlainRead,
  isSetWrite,
  reportsFoundValue,
  storesValue,
} from '../../history/declarations/questions.ts';
import type { Operation } from '../../history/operation.ts';
import { endTimeOf } from '../../history/operation.ts';
import { toMapKey } from '../explain/detection.ts';
import type { MissedElement } from './last-reads.ts';
import { LastReads } from './last-reads.ts';

/** Leaves out the elements that may have been removed. */
export function findMissedSetElements(operations: readonly Operation[]): MissedElement[] {
  const reads = new LastReads();
  for (const read of selectOk(operations, isPlainRead))
    if (Array.isArray(read.result ?? [])) reads.add(read, read.result);
  const removed = new Set(
    operations
      .filter((call) => actsOn(call, 'set') && operationTraitsOf(call).removes)
      .map(({ value }) => toMapKey(value)),
  );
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
  const dequeues = selectOk(operations, isDequeue);
  const last = dequeues.at(-1);
  if (last === undefined || last.result !== null) return [];
  const taken = new Set(dequeues.map(({ result }) => toMapKey(result)));
  const unanswered = operations.filter((call) => isDequeue(call) && call.outcome === 'info').length;
  return selectOk(operations, (call) => actsOn(call, 'queue') && storesValue(call))
    .filter((enqueue) => endTimeOf(enqueue) < last.invokedAt)
    .filter(({ value, result }) => result !== false && !taken.has(toMapKey(value)))
    .slice(unanswered);
}

const isDequeue = (call: Operation): boolean => actsOn(call, 'queue') && reportsFoundValue(call);

const selectOk = (operations: readonly Operation[], isWanted: (call: Operation) => boolean): Operation[] =>
  operations.filter((call) => call.outcome === 'ok' && isWanted(call));
