/**
 * Finds reads of a value whose writer began only after the reader had ended. Adya's levels ignore time, and would order
 * that writer first. But if all events were recorded on one clock, the value did not exist yet, so no level holds.
 */

import { READ, type TransactionHistory, type Value, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import type { NonCycleAnomalies } from './non-cycle.ts';

export const findPrematureReads = (
  history: TransactionHistory,
  writes: WriteIndex,
  anomalies: NonCycleAnomalies,
): void => {
  const { kind, events, stepsFrom, stepsTo, stepKind, stepKey, stepValue, valueNumbers, incompatibleReads } = history;
  /** The write steps of the transactions that have begun, and by a value's write, a failed attempt among them. */
  const hasBegun = new Uint8Array(stepKind.length);
  const failedAttempts = new Map<number, number>();
  /** For each key, how many elements of its longest list have been checked. */
  const checkedLength = new Int32Array(history.keys.length);
  const checkRead = (read: number, value: number): void => {
    const write = writes.find(stepKey[read]!, value);
    if (write < 0 || hasBegun[write] === 1) return;
    const attempt = failedAttempts.get(write);
    if (attempt === undefined) anomalies.record('premature-read', read, write);
    else anomalies.record('G1a', read, attempt);
  };
  const checkElements = (read: number, list: readonly Value[], from: number, to: number): void => {
    for (let at = from; at < to; at++) checkRead(read, valueNumbers.get(list[at]!) ?? -1);
  };
  for (const event of events) {
    const transaction = event < 0 ? ~event : event;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      const value = stepValue[step]!;
      if (event >= 0) {
        if (stepKind[step] !== WRITE) continue;
        hasBegun[step] = 1;
        const write = writes.find(key, value);
        if (write !== step) failedAttempts.set(write, step);
      } else if (stepKind[step] !== READ) {
        const list = incompatibleReads.get(step);
        if (list !== undefined) checkElements(step, list, 0, list.length);
      } else if (kind === 'rw-register') checkRead(step, value);
      else if (value > checkedLength[key]!) {
        checkElements(step, history.lists[key]!, checkedLength[key]!, value);
        checkedLength[key] = value;
      }
    }
  }
};
