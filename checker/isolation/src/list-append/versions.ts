/**
 * The versions of each list. The longest list that was read is the order of its elements; appends that nobody read came
 * later, in an unknown order.
 */

import type { Faults } from '../faults.ts';
import { CONTRARY_READ, INFO, OK, READ, type TransactionHistory, WRITE } from '../history.ts';
import type { Writes } from '../writes.ts';

export interface ListVersions {
  /**
   * For each transaction, whether it took effect. An unknown outcome counts as committed if one of its elements was
   * read.
   */
  readonly isCommitted: Uint8Array;
  /** For each append, its place in the list, from 0; -1 if nobody read it. */
  readonly place: Int32Array;
  /** The offset of each key's elements in `appends`. An extra last entry marks the end. */
  readonly from: Int32Array;
  /** For each element, the step that appended it; -1 if no step did or the element is a duplicate. */
  readonly appends: Int32Array;
  /** For each element, the nearest committed element at or before it; -1 if there is none. */
  readonly committedUpTo: Int32Array;
  /** For each element, the nearest committed element at or after it; -1 if there is none. */
  readonly committedFrom: Int32Array;
}

export const listVersions = (history: TransactionHistory, writes: Writes, faults: Faults): ListVersions => {
  const { lists, valueNumbers, outcome, stepKind } = history;
  const { owner } = writes;
  const from = new Int32Array(lists.length + 1);
  for (const [key, list] of lists.entries()) from[key + 1] = from[key]! + list.length;
  const appends = new Int32Array(from[lists.length]!);
  const place = new Int32Array(stepKind.length).fill(-1);
  const isCommitted = new Uint8Array(history.size);
  for (let transaction = 0; transaction < history.size; transaction++)
    isCommitted[transaction] = outcome[transaction] === OK ? 1 : 0;
  for (const [key, list] of lists.entries())
    for (let at = 0; at < list.length; at++) {
      const value = valueNumbers.get(list[at]!);
      const step = value === undefined ? -1 : writes.find(key, value);
      const isRepeated = step >= 0 && place[step]! >= 0;
      appends[from[key]! + at] = isRepeated ? -1 : step;
      if (isRepeated)
        faults.note('duplicate-elements', step, faults.has('duplicate-elements') ? -1 : firstReadOf(history, key, at));
      if (step < 0 || isRepeated) continue;
      place[step] = at;
      const writer = owner[step]!;
      if (outcome[writer] === INFO) isCommitted[writer] = 1;
    }
  for (const [read, values] of history.contrary)
    for (const element of values) {
      const value = valueNumbers.get(element);
      const step = value === undefined ? -1 : writes.find(history.stepKey[read]!, value);
      if (step >= 0 && outcome[owner[step]!] === INFO) isCommitted[owner[step]!] = 1;
    }

  const committedUpTo = new Int32Array(appends.length);
  const committedFrom = new Int32Array(appends.length);
  const counts = (element: number): boolean => appends[element]! >= 0 && isCommitted[owner[appends[element]!]!] === 1;
  for (let key = 0; key < lists.length; key++) {
    let last = -1;
    for (let element = from[key]!; element < from[key + 1]!; element++) {
      if (counts(element)) last = element;
      committedUpTo[element] = last;
    }
    let next = -1;
    for (let element = from[key + 1]! - 1; element >= from[key]!; element--) {
      if (counts(element)) next = element;
      committedFrom[element] = next;
    }
  }
  return { isCommitted, place, from, appends, committedUpTo, committedFrom };
};

/** The first read that found the element. */
export const firstReadOf = ({ stepKind, stepKey, stepValue }: TransactionHistory, key: number, at: number): number => {
  for (let step = 0; step < stepKind.length; step++)
    if (stepKey[step] === key && stepKind[step] === READ && stepValue[step]! > at) return step;
  return stepKind.indexOf(CONTRARY_READ);
};

/** Flags each append whose transaction later appended to the same list again. */
export const overwrittenAppends = (history: TransactionHistory): Uint8Array => {
  const { stepsFrom, stepsTo, stepKind, stepKey } = history;
  const isOverwritten = new Uint8Array(stepKind.length);
  const seenBy = new Int32Array(history.keys.length).fill(-1);
  for (let transaction = 0; transaction < history.size; transaction++)
    for (let step = stepsTo[transaction]! - 1; step >= stepsFrom[transaction]!; step--) {
      if (stepKind[step] !== WRITE) continue;
      if (seenBy[stepKey[step]!] === transaction) isOverwritten[step] = 1;
      seenBy[stepKey[step]!] = transaction;
    }
  return isOverwritten;
};
