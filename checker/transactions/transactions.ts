/** Finds the isolation levels that an Elle-style transaction history satisfies. The checker itself is in isolation/. */

import { isRecord, type Json, type Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import {
  HistoryBuilder,
  type HistoryKind,
  HistoryRefused,
  type TransactionHistory,
  type Value,
} from '../isolation/src/index.ts';
import type { JudgeOptions } from '../judge-options.ts';
import { ModelError, shortJson, wrongOperation } from '../models/history-model.ts';
import { countHistory } from '../statistics.ts';
import type { Anomaly, Verdict } from '../verdict.ts';
import { impliedAnomalies } from './implied-anomalies.ts';
import { refuseListAppend } from './known-tests.ts';
import { withLostAppends } from './lost-appends.ts';
import { namedAnomaly } from './register-transactions.ts';
import { stepKey, stepName } from './steps.ts';
import { type JudgedHistory, judgeHistory, verdictOf } from './verdict.ts';

/**
 * The kind of transactions in a history, or null for any other history. The kv model also has transactions that append strings, so a
 * history that appends only strings counts as list-append only if it has "r" steps.
 */
export const transactionKind = (operations: readonly Operation[]): HistoryKind | null => {
  const spellings = new Set<string>();
  let appendsData = false;
  for (const { value } of operations) {
    if (!Array.isArray(value)) return null;
    for (const step of value) {
      if (!Array.isArray(step) || typeof step[0] !== 'string') return null;
      spellings.add(step[0]);
      appendsData ||= stepName(step) === 'append' && typeof step[2] !== 'string';
    }
  }
  const names = new Set([...spellings].map((name) => stepName([name])));
  const isOnly = (...known: string[]): boolean => [...names].every((name) => known.includes(name));
  if (isOnly('append', 'r') && names.has('append') && (names.has('r') || appendsData)) return 'list-append';
  return isOnly('w', 'r') && names.size > 0 ? 'rw-register' : null;
};

/** Throws ModelError if the history is invalid for the model that the options name. */
export const judgeTransactions = (operations: readonly Operation[], options: JudgeOptions): Verdict => {
  const { model, initial = null, everyKind } = options;
  const kind = model === 'list-append' ? model : 'rw-register';
  if (kind === 'rw-register') refuseListAppend(operations);
  try {
    const judged = judgeHistory(historyOf(kind, operations, initial), options);
    const told = everyKind === true && kind === 'list-append' ? withImplied(judged, operations) : judged;
    const verdict = verdictOf(told, countHistory(operations), (index) => operations[index]);
    const named = (anomaly: Anomaly): Anomaly =>
      anomaly.shape === 'no-order' ? namedAnomaly(anomaly, operations, initial) : anomaly;
    return withLostAppends(
      { ...verdict, model: model === 'multi-register' ? model : kind, anomalies: verdict.anomalies.map(named) },
      operations,
      options.cutShort,
    );
  } catch (error) {
    if (!(error instanceof HistoryRefused)) throw error;
    throw new ModelError(error.message, error.transactions.at(-1) ?? null);
  }
};

const withImplied = (judged: JudgedHistory, operations: readonly Operation[]): JudgedHistory => {
  const { anomalies } = judged.result;
  const names = anomalies.map(({ name }) => name);
  const implied = names.length === 0 ? [] : impliedAnomalies(operations).filter(({ name }) => !names.includes(name));
  return { ...judged, result: { ...judged.result, anomalies: [...anomalies, ...implied] } };
};

/**
 * Each transaction has the index of its operation, because both are numbered in invocation order.
 * @param initial the initial value of all registers, or an object with one value per register
 */
const historyOf = (kind: HistoryKind, operations: readonly Operation[], initial: Json): TransactionHistory => {
  const builder = new HistoryBuilder(kind);
  /** Maps a register's initial value to null, as the builder expects. */
  const held = (key: Json, value: Json): Value => {
    const first = isRecord(initial) ? (initial[String(key)] ?? null) : initial;
    return sameJson(first, value) ? null : plain(value);
  };
  const complete = (operation: Operation): void => {
    const { index, key: test, outcome } = operation;
    builder.complete(index, operation.completedAt === null ? 'info' : outcome);
    const steps = (outcome === 'ok' ? operation.result : null) ?? operation.value;
    if (!Array.isArray(steps)) throw wrongStep(operation, steps);
    for (const step of steps as readonly Json[]) {
      if (!Array.isArray(step) || step.length < 2) throw wrongStep(operation, step);
      const key: Json = step[1];
      const found: Json = step[2] ?? null;
      const name = test === null ? plain(key) : stepKey(operation, step);
      const f = stepName(step);
      if (f !== 'r' && f !== (kind === 'list-append' ? 'append' : 'w')) throw wrongStep(operation, step);
      if (kind === 'rw-register') {
        if (f === 'r') builder.readRegister(name, held(key, found));
        else builder.write(name, held(key, found));
      } else if (f !== 'r') builder.write(name, plain(found));
      else if (found === null) builder.readList(name, []);
      else if (Array.isArray(found)) {
        // Hot path: list elements far outnumber everything else.
        builder.beginList(name);
        for (let at = 0; at < found.length; at++) builder.element(plain(found[at]));
        builder.endList();
      } else throw wrongStep(operation, step);
    }
  };
  const ended = operations.filter(({ outcome, completedAt }) => outcome !== 'info' && completedAt !== null);
  ended.sort((a, b) => a.completedAt! - b.completedAt!);
  let next = 0;
  const completeBefore = (time: number): void => {
    // Strict comparison: operations whose end and start times are equal are concurrent.
    for (; next < ended.length && ended[next]!.completedAt! < time; next++) complete(ended[next]!);
  };
  for (const operation of operations) {
    completeBefore(operation.invokedAt);
    builder.invoke(operation.process);
  }
  completeBefore(Number.POSITIVE_INFINITY);
  for (const operation of operations)
    if (operation.outcome === 'info' || operation.completedAt === null) complete(operation);
  return builder.finish();
};

const plain = (value: Json): Value => (typeof value === 'object' && value !== null ? JSON.stringify(value) : value);

const wrongStep = (operation: Operation, step: Json): ModelError =>
  wrongOperation(
    operation,
    `has the step ${shortJson(step)}`,
    'steps like ["append", "x", 1] or ["w", "x", 1], and ["r", "x", null]',
  );
