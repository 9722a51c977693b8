/**
 * A few transactions as a history of their own. Every level that the whole history satisfies also holds for an excerpt.
 */

import type { StepReference } from './evidence.ts';
import { HistoryBuilder, OUTCOMES, READ, type TransactionHistory, UNKNOWN_READ, type Value, WRITE } from './history.ts';
import type { Writes } from './writes.ts';

export interface Excerpt {
  readonly history: TransactionHistory;
  /** For each of its transactions, the number in the whole history. */
  readonly original: readonly number[];
  /** For each of its transactions, where each step stands in the whole history. */
  readonly steps: readonly (readonly StepReference[])[];
}

/**
 * Lists keep only the elements that the members appended. A register value that a member read brings along its
 * transaction's writes.
 */
export const excerptsOf = (history: TransactionHistory, writes: Writes): ((members: readonly number[]) => Excerpt) => {
  const { events, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys, values, valueNumbers } = history;
  const begin = new Int32Array(history.size);
  const end = new Int32Array(history.size).fill(events.length);
  for (let at = 0; at < events.length; at++)
    if (events[at]! < 0) end[~events[at]!] = at;
    else begin[events[at]!] = at;
  const stepsOf = (transaction: number): number[] =>
    Array.from({ length: stepsTo[transaction]! - stepsFrom[transaction]! }, (_, at) => stepsFrom[transaction]! + at);
  const writerOf = (step: number, value = -1): number => writes.owner[writes.find(stepKey[step]!, value)] ?? -1;
  const listOf = (step: number): readonly Value[] =>
    history.contrary.get(step) ?? history.lists[stepKey[step]!]!.slice(0, stepValue[step]!);

  return (some) => {
    const members = new Set(some);
    const reads = history.kind === 'list-append' ? [] : some.flatMap(stepsOf).filter((step) => stepKind[step] === READ);
    const writers = reads.map((step) => writerOf(step, stepValue[step]!)).filter((writer) => writer >= 0);
    const original = [...new Set([...some, ...writers])].sort((a, b) => a - b);
    const kept = original.map((transaction) =>
      stepsOf(transaction).filter((step) =>
        members.has(transaction) ? stepKind[step] !== UNKNOWN_READ : stepKind[step] === WRITE,
      ),
    );
    const builder = new HistoryBuilder(history.kind);
    const add = (step: number): void => {
      const key = keys[stepKey[step]!]!;
      const isMembers = (element: Value): boolean => members.has(writerOf(step, valueNumbers.get(element)));
      if (stepKind[step] === WRITE) builder.write(key, values[stepValue[step]!]!);
      else if (history.kind === 'list-append') builder.readList(key, listOf(step).filter(isMembers));
      else builder.readRegister(key, values[stepValue[step]!]!);
    };
    const moments = original.flatMap((transaction, at) => [
      { time: begin[transaction]!, at, isEnd: false },
      { time: end[transaction]!, at, isEnd: true },
    ]);
    for (const { at, isEnd } of moments.sort((a, b) => a.time - b.time))
      if (isEnd) {
        builder.complete(at, OUTCOMES[history.outcome[original[at]!]!]!);
        for (const step of kept[at]!) add(step);
      } else builder.invoke(history.client[original[at]!]!);
    const steps = original.map((transaction, at) =>
      kept[at]!.map((step) => ({ transaction, step: step - stepsFrom[transaction]! })),
    );
    return { history: builder.finish(), original, steps };
  };
};
