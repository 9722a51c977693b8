/**
 * Cuts a few transactions (the members) out of a history, as a history of their own. Every level that the whole history
 * satisfies also holds for an excerpt, so an excerpt that breaks a level proves the violation. self-contained.ts uses
 * this to minimise examples.
 */

import type { StepReference } from '../anomalies/evidence.ts';
import { HistoryBuilder, OUTCOMES, READ, type TransactionHistory, UNKNOWN_READ, type Value, WRITE } from './history.ts';
import type { WriteIndex } from './write-index.ts';

export interface Excerpt {
  readonly history: TransactionHistory;
  /** For each of its transactions, the number in the whole history. */
  readonly numberInHistory: readonly number[];
  /** For each of its transactions, where each step (a read or a write) stands in the whole history. */
  readonly steps: readonly (readonly StepReference[])[];
}

/**
 * Returns a function that builds the excerpt of the given transactions. No read in an excerpt may lose its writer. So
 * list reads keep only the elements that members appended, and the writer of a register value that a member read is
 * included, without its reads.
 */
export const createExcerptBuilder = (
  history: TransactionHistory,
  writes: WriteIndex,
): ((members: readonly number[]) => Excerpt) => {
  const { events, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys, values, valueNumbers } = history;
  // Event t is the invocation of transaction t, and ~t is its completion. An indeterminate transaction has none.
  const begin = new Int32Array(history.size);
  const end = new Int32Array(history.size).fill(events.length);
  for (let at = 0; at < events.length; at++)
    if (events[at]! < 0) end[~events[at]!] = at;
    else begin[events[at]!] = at;
  const stepsOf = (transaction: number): number[] =>
    Array.from({ length: stepsTo[transaction]! - stepsFrom[transaction]! }, (_, at) => stepsFrom[transaction]! + at);
  const writerOf = (step: number, value = -1): number => writes.transactionOf[writes.find(stepKey[step]!, value)] ?? -1;
  /** The list that a read returned. Most reads are stored as the length of a prefix of their key's longest list. */
  const listOf = (step: number): readonly Value[] =>
    history.incompatibleReads.get(step) ?? history.lists[stepKey[step]!]!.slice(0, stepValue[step]!);

  return (transactions) => {
    const members = new Set(transactions);
    const reads =
      history.kind === 'list-append' ? [] : transactions.flatMap(stepsOf).filter((step) => stepKind[step] === READ);
    const writers = reads.map((step) => writerOf(step, stepValue[step]!)).filter((writer) => writer >= 0);
    const numberInHistory = [...new Set([...transactions, ...writers])].sort((a, b) => a - b);
    const keptSteps = numberInHistory.map((transaction) =>
      stepsOf(transaction).filter((step) =>
        members.has(transaction) ? stepKind[step] !== UNKNOWN_READ : stepKind[step] === WRITE,
      ),
    );
    const builder = new HistoryBuilder(history.kind);
    const addStep = (step: number): void => {
      const key = keys[stepKey[step]!]!;
      const isAppendedByMember = (element: Value): boolean => members.has(writerOf(step, valueNumbers.get(element)));
      if (stepKind[step] === WRITE) builder.write(key, values[stepValue[step]!]!);
      else if (history.kind === 'list-append') builder.readList(key, listOf(step).filter(isAppendedByMember));
      else builder.readRegister(key, values[stepValue[step]!]!);
    };
    const excerptEvents = numberInHistory.flatMap((transaction, at) => [
      { time: begin[transaction]!, at, isEnd: false },
      { time: end[transaction]!, at, isEnd: true },
    ]);
    for (const { at, isEnd } of excerptEvents.sort((a, b) => a.time - b.time))
      if (isEnd) {
        builder.complete(at, OUTCOMES[history.outcome[numberInHistory[at]!]!]!);
        for (const step of keptSteps[at]!) addStep(step);
      } else builder.invoke(history.client[numberInHistory[at]!]!);
    const steps = numberInHistory.map((transaction, at) =>
      keptSteps[at]!.map((step) => ({ transaction, step: step - stepsFrom[transaction]! })),
    );
    return { history: builder.finish(), numberInHistory, steps };
  };
};
