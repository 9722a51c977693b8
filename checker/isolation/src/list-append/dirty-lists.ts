/**
 * Lists that contain elements of failed transactions. These elements can appear and disappear between reads, so they
 * are recorded as faults and removed before lists are compared.
 */

import type { Faults } from '../faults.ts';
import { CONTRARY_READ, FAIL, READ, type TransactionHistory, type Value } from '../history.ts';
import type { Writes } from '../writes.ts';

/** Removes the elements of failed transactions. Returns the same history object if there are none. */
export const withoutFailedElements = (
  history: TransactionHistory,
  writes: Writes,
  faults: Faults,
): TransactionHistory => {
  const { outcome, valueNumbers } = history;
  if (!outcome.includes(FAIL)) return history;
  const { owner } = writes;
  const writeOf = (key: number, element: Value): number => {
    const value = valueNumbers.get(element);
    return value === undefined ? -1 : writes.find(key, value);
  };
  const isFailed = (key: number, element: Value): boolean => {
    const step = writeOf(key, element);
    return step >= 0 && outcome[owner[step]!] === FAIL;
  };
  const isDirty = history.lists.map((list, key) => list.some((element) => isFailed(key, element)));
  for (const [step, values] of history.contrary) {
    const key = history.stepKey[step]!;
    isDirty[key] ||= values.some((element) => isFailed(key, element));
  }
  if (!isDirty.includes(true)) return history;

  const stepKind = history.stepKind.slice();
  const stepValue = history.stepValue.slice();
  const lists = history.lists.map((list, key) => (isDirty[key] ? [] : list));
  const contrary = new Map([...history.contrary].filter(([step]) => !isDirty[history.stepKey[step]!]));
  const eachDirtyRead = (visit: (step: number, key: number, found: readonly Value[]) => void): void => {
    for (let step = 0; step < stepKind.length; step++) {
      const key = history.stepKey[step]!;
      if (!isDirty[key]) continue;
      if (history.stepKind[step] === READ) visit(step, key, history.lists[key]!.slice(0, history.stepValue[step]!));
      else if (history.contrary.has(step)) visit(step, key, history.contrary.get(step)!);
    }
  };
  eachDirtyRead((step, key, found) => {
    const failed = found.findIndex((element) => isFailed(key, element));
    const clean = found.filter((element) => !isFailed(key, element));
    if (clean.length > lists[key]!.length) lists[key] = clean;
    if (failed < 0) return;
    const dirty = writeOf(key, found[failed]!);
    faults.note('G1a', step, dirty);
    const update = found.slice(failed).find((element) => !isFailed(key, element));
    if (update !== undefined) faults.note('dirty-update', writeOf(key, update), dirty, step);
  });
  eachDirtyRead((step, key, found) => {
    const clean = found.filter((element) => !isFailed(key, element));
    const agrees = clean.every((element, at) => element === lists[key]![at]);
    stepKind[step] = agrees ? READ : CONTRARY_READ;
    stepValue[step] = clean.length;
    if (!agrees) contrary.set(step, clean);
  });
  return { ...history, stepKind, stepValue, lists, contrary };
};
