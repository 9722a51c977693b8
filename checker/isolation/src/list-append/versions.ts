/**
 * Recovers the version order of each list, as Elle does: the longest list that was read gives the order of its appends.
 * Appends that nobody read came later, in an unknown order.
 *
 * An `element` is an index into the longest lists of all keys laid end to end, and a `step` is a read or an append, by
 * its index in the history.
 */

import type { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import { INCOMPATIBLE_READ, INFO, OK, READ, type TransactionHistory, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';

export interface ListVersions {
  /**
   * For each transaction, whether it took effect. An unknown outcome counts as committed if one of its elements was
   * read.
   */
  readonly isCommitted: Uint8Array;
  /** For each append step, the index of its value in the list; -1 if nobody read it. */
  readonly listIndexOf: Int32Array;
  /** The offset of each key's elements in `appends`. An extra last entry marks the end. */
  readonly keyOffsets: Int32Array;
  /** For each element, the step that appended it; -1 if no step did or the element is a duplicate. */
  readonly appends: Int32Array;
  /** For each element, the nearest committed element at or before it; -1 if there is none. */
  readonly committedUpTo: Int32Array;
  /** For each element, the nearest committed element at or after it; -1 if there is none. */
  readonly committedFrom: Int32Array;
}

export const inferListVersions = (
  history: TransactionHistory,
  writes: WriteIndex,
  anomalies: NonCycleAnomalies,
): ListVersions => {
  const { lists, valueNumbers, outcome, stepKind } = history;
  const { transactionOf } = writes;
  const keyOffsets = new Int32Array(lists.length + 1);
  for (const [key, list] of lists.entries()) keyOffsets[key + 1] = keyOffsets[key]! + list.length;
  const appends = new Int32Array(keyOffsets[lists.length]!);
  const listIndexOf = new Int32Array(stepKind.length).fill(-1);
  const isCommitted = new Uint8Array(history.size);
  for (let transaction = 0; transaction < history.size; transaction++)
    isCommitted[transaction] = outcome[transaction] === OK ? 1 : 0;
  for (const [key, list] of lists.entries())
    for (let listIndex = 0; listIndex < list.length; listIndex++) {
      const value = valueNumbers.get(list[listIndex]!);
      const step = value === undefined ? -1 : writes.find(key, value);
      const isRepeated = step >= 0 && listIndexOf[step]! >= 0;
      appends[keyOffsets[key]! + listIndex] = isRepeated ? -1 : step;
      // Only the first example is kept, so later ones skip the slow search for a read and pass -1.
      if (isRepeated)
        anomalies.record(
          'duplicate-elements',
          step,
          anomalies.has('duplicate-elements') ? -1 : findFirstRead(history, key, listIndex),
        );
      if (step < 0 || isRepeated) continue;
      listIndexOf[step] = listIndex;
      const writer = transactionOf[step]!;
      if (outcome[writer] === INFO) isCommitted[writer] = 1;
    }
  // A read that contradicts the longest list still proves that the writers of its elements committed.
  for (const [read, values] of history.incompatibleReads)
    for (const element of values) {
      const value = valueNumbers.get(element);
      const step = value === undefined ? -1 : writes.find(history.stepKey[read]!, value);
      if (step >= 0 && outcome[transactionOf[step]!] === INFO) isCommitted[transactionOf[step]!] = 1;
    }

  const committedUpTo = new Int32Array(appends.length);
  const committedFrom = new Int32Array(appends.length);
  const isCommittedElement = (element: number): boolean =>
    appends[element]! >= 0 && isCommitted[transactionOf[appends[element]!]!] === 1;
  for (let key = 0; key < lists.length; key++) {
    let last = -1;
    for (let element = keyOffsets[key]!; element < keyOffsets[key + 1]!; element++) {
      if (isCommittedElement(element)) last = element;
      committedUpTo[element] = last;
    }
    let next = -1;
    for (let element = keyOffsets[key + 1]! - 1; element >= keyOffsets[key]!; element--) {
      if (isCommittedElement(element)) next = element;
      committedFrom[element] = next;
    }
  }
  return { isCommitted, listIndexOf, keyOffsets, appends, committedUpTo, committedFrom };
};

/** The first read that returned the list's element at this index or, failing that, the first incompatible read. */
export const findFirstRead = (
  { stepKind, stepKey, stepValue }: TransactionHistory,
  key: number,
  listIndex: number,
): number => {
  for (let step = 0; step < stepKind.length; step++)
    if (stepKey[step] === key && stepKind[step] === READ && stepValue[step]! > listIndex) return step;
  return stepKind.indexOf(INCOMPATIBLE_READ);
};

/** Flags each append whose transaction later appended to the same list again. */
export const flagIntermediateAppends = (history: TransactionHistory): Uint8Array => {
  const { stepsFrom, stepsTo, stepKind, stepKey } = history;
  const isIntermediate = new Uint8Array(stepKind.length);
  const seenBy = new Int32Array(history.keys.length).fill(-1);
  for (let transaction = 0; transaction < history.size; transaction++)
    for (let step = stepsTo[transaction]! - 1; step >= stepsFrom[transaction]!; step--) {
      if (stepKind[step] !== WRITE) continue;
      if (seenBy[stepKey[step]!] === transaction) isIntermediate[step] = 1;
      seenBy[stepKey[step]!] = transaction;
    }
  return isIntermediate;
};
