/**
 * Handles list reads that contain elements of aborted transactions. Such elements can appear and disappear between
 * reads, which would look like incompatible version orders. So they are recorded as G1a (aborted read) or dirty update,
 * and removed before lists are compared.
 */

import type { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import { FAIL, INCOMPATIBLE_READ, READ, type TransactionHistory, type Value } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';

/**
 * Removes the elements of failed transactions. Returns the same history object if there are none.
 *
 * A step is a read or an append. `history.lists` has the longest list read from each key. A read of a prefix of that
 * list is stored as its length (`stepValue`), and any other read in `incompatibleReads`.
 */
export const removeAbortedElements = (
  history: TransactionHistory,
  writes: WriteIndex,
  anomalies: NonCycleAnomalies,
): TransactionHistory => {
  const { outcome, valueNumbers } = history;
  if (!outcome.includes(FAIL)) return history;
  const { transactionOf } = writes;
  const writeOf = (key: number, element: Value): number => {
    const value = valueNumbers.get(element);
    return value === undefined ? -1 : writes.find(key, value);
  };
  const isAborted = (key: number, element: Value): boolean => {
    const step = writeOf(key, element);
    return step >= 0 && outcome[transactionOf[step]!] === FAIL;
  };
  const isDirty = history.lists.map((list, key) => list.some((element) => isAborted(key, element)));
  for (const [step, values] of history.incompatibleReads) {
    const key = history.stepKey[step]!;
    isDirty[key] ||= values.some((element) => isAborted(key, element));
  }
  if (!isDirty.includes(true)) return history;

  const stepKind = history.stepKind.slice();
  const stepValue = history.stepValue.slice();
  const lists = history.lists.map((list, key) => (isDirty[key] ? [] : list));
  const incompatibleReads = new Map(
    [...history.incompatibleReads].filter(([step]) => !isDirty[history.stepKey[step]!]),
  );
  const forEachReadOfDirtyKey = (visit: (step: number, key: number, elements: readonly Value[]) => void): void => {
    for (let step = 0; step < stepKind.length; step++) {
      const key = history.stepKey[step]!;
      if (!isDirty[key]) continue;
      if (history.stepKind[step] === READ) visit(step, key, history.lists[key]!.slice(0, history.stepValue[step]!));
      else if (history.incompatibleReads.has(step)) visit(step, key, history.incompatibleReads.get(step)!);
    }
  };
  // First pass: record the anomalies, and find each key's longest list without the aborted elements.
  forEachReadOfDirtyKey((step, key, elements) => {
    const firstAbortedIndex = elements.findIndex((element) => isAborted(key, element));
    const clean = elements.filter((element) => !isAborted(key, element));
    if (clean.length > lists[key]!.length) lists[key] = clean;
    if (firstAbortedIndex < 0) return;
    const abortedWrite = writeOf(key, elements[firstAbortedIndex]!);
    anomalies.record('G1a', step, abortedWrite);
    const update = elements.slice(firstAbortedIndex).find((element) => !isAborted(key, element));
    if (update !== undefined) anomalies.record('dirty-update', writeOf(key, update), abortedWrite, step);
  });
  // Second pass: store each read again, as a prefix of that list or as incompatible with it.
  forEachReadOfDirtyKey((step, key, elements) => {
    const clean = elements.filter((element) => !isAborted(key, element));
    const agrees = clean.every((element, at) => element === lists[key]![at]);
    stepKind[step] = agrees ? READ : INCOMPATIBLE_READ;
    stepValue[step] = clean.length;
    if (!agrees) incompatibleReads.set(step, clean);
  });
  return { ...history, stepKind, stepValue, lists, incompatibleReads };
};
