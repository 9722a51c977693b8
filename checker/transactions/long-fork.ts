/** Jepsen's long-fork test: each register is written once, and no two readers may see two writes in opposite orders. */

import { mentionProcess } from '../../history/notation.ts';
import { isAfter, type Json, type Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { stepsOf } from '../explain/describe-isolation.ts';
import { createOperationError, shortJson } from '../models/history-model.ts';
import type { KeyCheckOptions, KeyCheckResult } from '../models/whole/whole-model.ts';
import { isRead, stepKey } from './steps.ts';

/** Returns the first long fork or read from the future, or why the history cannot be judged, or why it is vacuous. */
export function findLongFork(
  operations: readonly Operation[],
  { checkTime, timeless }: KeyCheckOptions,
): KeyCheckResult {
  const written = new Map<string, { readonly writer: Operation; readonly value: Json }>();
  for (const operation of operations) {
    const steps = stepsOf(operation);
    if (!Array.isArray(steps) || !steps.every(Array.isArray))
      throw createOperationError(
        operation,
        `has the value ${shortJson(steps)}`,
        'steps like ["w", "x", 1] and ["r", "x", null]',
      );
    for (const step of steps) {
      if (isRead(step) || operation.outcome === 'fail') continue;
      const key = stepKey(operation, step);
      if (written.has(key))
        return `key ${key} was written twice, so reads can't be compared; try the model rw-register`;
      written.set(key, { writer: operation, value: step[2] ?? null });
    }
  }
  /** For two keys, a transaction that saw the first one's write without the second one's. */
  const readers = new Map<string, Operation>();
  let isTested = false;
  for (const reader of operations) {
    const reads = reader.outcome === 'ok' ? stepsOf(reader).filter(isRead) : [];
    for (const step of timeless ? [] : reads) {
      const key = stepKey(reader, step);
      const write = written.get(key);
      if (write === undefined || !isAfter(write.writer, reader) || !sameJson(write.value, step[2] ?? null)) continue;
      const text = `${mentionProcess(reader.process)} saw the write of key ${key}, which began only afterwards`;
      return [{ text, operations: [write.writer, reader] }];
    }
    const keysRead = (isSeen: boolean): string[] =>
      reads.filter(([, , value = null]) => (value !== null) === isSeen).map((step) => stepKey(reader, step));
    const missing = keysRead(false);
    for (const seen of keysRead(true)) {
      checkTime();
      isTested ||= reads.length > 1;
      for (const missed of missing.filter((key) => key !== seen)) {
        const other = readers.get(`${missed}\0${seen}`);
        if (other !== undefined) {
          const text = `a long fork, in which ${mentionProcess(other.process)} saw the write of key ${missed} but not that of key ${seen}, and ${mentionProcess(reader.process)} the opposite`;
          return [{ text, operations: [other, reader] }];
        }
        readers.set(`${seen}\0${missed}`, reader);
      }
    }
  }
  return isTested ? [] : { vacuous: 'no read of several keys saw a write' };
}
