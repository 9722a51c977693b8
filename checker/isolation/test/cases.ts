/** Reads histories in Ordeal's format: one object per transaction, with its start and end times. */

import {
  HistoryBuilder,
  type HistoryKind,
  type Outcome,
  type TransactionHistory,
  type Value,
} from '../src/history/history.ts';

export type Step = readonly [f: string, key: Value, value: Value | readonly Value[]];

export interface Transaction {
  readonly process: number;
  readonly value: readonly Step[];
  readonly result?: readonly Step[];
  readonly outcome: Outcome;
  readonly invokedAt: number;
  readonly completedAt?: number | null;
}

export interface Case {
  readonly name?: string;
  readonly anomalies: readonly string[];
  readonly strongest: string;
  readonly holds: readonly string[];
  readonly broken: readonly string[];
  readonly operations: readonly Transaction[];
}

export const buildHistory = (kind: HistoryKind, operations: readonly Transaction[]): TransactionHistory => {
  const builder = new HistoryBuilder(kind);
  const invocations = operations.map(({ invokedAt }, at) => ({ at, time: invokedAt, isEnd: false }));
  const ends = operations.flatMap(({ completedAt, outcome }, at) =>
    outcome === 'info' || completedAt == null ? [] : [{ at, time: completedAt, isEnd: true }],
  );
  // At equal times, starts sort first, so transactions that touch are concurrent.
  const events = [...invocations, ...ends].sort((a, b) => a.time - b.time || Number(a.isEnd) - Number(b.isEnd));
  const numbers = new Map<number, number>();
  const complete = (at: number): void => {
    const { outcome, result, value } = operations[at]!;
    builder.complete(numbers.get(at)!, outcome);
    for (const [f, key, found] of outcome === 'ok' ? (result ?? value) : value) addStep(builder, kind, f, key, found);
  };
  for (const { at, isEnd } of events) {
    if (isEnd) complete(at);
    else numbers.set(at, builder.invoke(operations[at]!.process));
  }
  for (const [at, { outcome }] of operations.entries()) if (outcome === 'info') complete(at);
  return builder.finish();
};

const addStep = (builder: HistoryBuilder, kind: HistoryKind, f: string, key: Value, value: Step[2]): void => {
  if (f !== 'r') builder.write(key, value as Value);
  else if (kind === 'list-append') builder.readList(key, (value ?? []) as readonly Value[]);
  else builder.readRegister(key, value as Value);
};
