/** Finds the isolation levels that an Elle-style transaction history satisfies. The checker itself is in isolation/. */

import { everyStep, isPacked, type StepTest, stepCount } from '../../history/formats/builder/packed-steps.ts';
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
import { standardName, stepKey } from './steps.ts';
import { type JudgedHistory, judgeHistory, verdictOf } from './verdict.ts';

/** The kv model also has transactions that append strings, so those count only if there are "r" steps too. */
export const isListAppend = (operations: readonly Operation[]): boolean => {
  let appends = false;
  let isUnlikeKv = false;
  const fits: StepTest = (spelled, _key, value) => {
    const name = standardName(spelled);
    appends ||= name === 'append';
    isUnlikeKv ||= name === 'r' || typeof value !== 'string';
    return name === 'r' || name === 'append';
  };
  return operations.every((one) => everyStep(one, 'asked', fits)) && appends && isUnlikeKv;
};

export const isRwRegister = (operations: readonly Operation[]): boolean => {
  let hasSteps = false;
  const fits: StepTest = (spelled) => {
    const name = standardName(spelled);
    hasSteps = true;
    return name === 'r' || name === 'w';
  };
  return operations.every((one) => everyStep(one, 'asked', fits)) && hasSteps;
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
  const stepsInAll = operations.reduce((sum, one) => sum + stepCount(one), 0);
  const builder = new HistoryBuilder(kind, operations.length, stepsInAll);
  /** Maps a register's initial value to null, as the builder expects. */
  const held = (key: Json, value: Json): Value => {
    const first = isRecord(initial) ? (initial[String(key)] ?? null) : initial;
    return sameJson(first, value) ? null : plain(value);
  };
  let current: Operation;
  let stepsAdded = 0;
  const addStep: StepTest = (spelled, key, found, length) => {
    const f = standardName(spelled);
    if (key === undefined || (f !== 'r' && f !== (kind === 'list-append' ? 'append' : 'w'))) return false;
    const name = current.key === null ? plain(key) : stepKey(current, [f, key]);
    if (kind === 'rw-register') {
      const value = held(key, Array.isArray(found) ? found.slice(0, length) : found);
      if (f === 'r') builder.readRegister(name, value);
      else builder.write(name, value);
    } else if (f !== 'r') builder.write(name, plain(Array.isArray(found) ? found.slice(0, length) : found));
    else if (found === null) builder.readList(name, []);
    else if (Array.isArray(found)) builder.readList(name, isPacked(current) ? found : found.map(plain), length);
    else return false;
    stepsAdded++;
    return true;
  };
  const complete = (operation: Operation): void => {
    const { index, outcome } = operation;
    builder.complete(index, operation.completedAt === null ? 'info' : outcome);
    current = operation;
    stepsAdded = 0;
    if (everyStep(operation, outcome === 'ok' ? 'answered' : 'asked', addStep)) return;
    const steps = (outcome === 'ok' ? operation.result : null) ?? operation.value;
    throw wrongStep(operation, Array.isArray(steps) ? steps[stepsAdded] : steps);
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
