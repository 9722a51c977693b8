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
import { createOperationError, ModelError, shortJson } from '../models/history-model.ts';
import { countHistory } from '../statistics.ts';
import type { Anomaly, Verdict } from '../verdict.ts';
import { findImpliedAnomalies } from './implied-anomalies.ts';
import { requireNotListAppend } from './list-append-guard.ts';
import { addLostAppends } from './lost-appends.ts';
import { classifyRegisterAnomaly } from './register-transactions.ts';
import { normaliseStepName, stepKey } from './steps.ts';
import { buildIsolationVerdict, type JudgedHistory, runIsolationCheck } from './verdict.ts';

/**
 * Whether the history is Elle's list-append. The kv model also has transactions that append strings, so those count
 * only if there are "r" steps too.
 */
export const isListAppend = (operations: readonly Operation[]): boolean => {
  let hasAppend = false;
  let isUnlikeKv = false;
  const isAllowedStep: StepTest = (rawName, _key, value) => {
    const name = normaliseStepName(rawName);
    hasAppend ||= name === 'append';
    isUnlikeKv ||= name === 'r' || typeof value !== 'string';
    return name === 'r' || name === 'append';
  };
  return operations.every((operation) => everyStep(operation, 'asked', isAllowedStep)) && hasAppend && isUnlikeKv;
};

export const isRwRegister = (operations: readonly Operation[]): boolean => {
  let hasSteps = false;
  const isAllowedStep: StepTest = (rawName) => {
    const name = normaliseStepName(rawName);
    hasSteps = true;
    return name === 'r' || name === 'w';
  };
  return operations.every((operation) => everyStep(operation, 'asked', isAllowedStep)) && hasSteps;
};

/** Throws ModelError if the history is invalid for the model that the options name. */
export const judgeTransactions = (operations: readonly Operation[], options: JudgeOptions): Verdict => {
  const { model, initial = null, everyKind: reportsImpliedAnomalies } = options;
  const kind = model === 'list-append' ? model : 'rw-register';
  if (kind === 'rw-register') requireNotListAppend(operations);
  try {
    const judged = runIsolationCheck(buildTransactionHistory(kind, operations, initial), options);
    const reported =
      reportsImpliedAnomalies === true && kind === 'list-append' ? addImpliedAnomalies(judged, operations) : judged;
    const verdict = buildIsolationVerdict(reported, countHistory(operations), (index) => operations[index]);
    // "no-order" only says that no serial order exists, so look for a more specific name.
    const classify = (anomaly: Anomaly): Anomaly =>
      anomaly.shape === 'no-order' ? classifyRegisterAnomaly(anomaly, operations, initial) : anomaly;
    return addLostAppends(
      { ...verdict, model: model === 'multi-register' ? model : kind, anomalies: verdict.anomalies.map(classify) },
      operations,
      options.cutShort,
    );
  } catch (error) {
    if (!(error instanceof HistoryRefused)) throw error;
    throw new ModelError(error.message, error.transactions.at(-1) ?? null);
  }
};

/** Adds the long forks and write skews that the checker omits when another anomaly already violates their levels. */
const addImpliedAnomalies = (judged: JudgedHistory, operations: readonly Operation[]): JudgedHistory => {
  const { anomalies } = judged.result;
  const names = anomalies.map(({ name }) => name);
  const implied =
    names.length === 0 ? [] : findImpliedAnomalies(operations).filter(({ name }) => !names.includes(name));
  return { ...judged, result: { ...judged.result, anomalies: [...anomalies, ...implied] } };
};

/**
 * Feeds invocations and completions to the isolation checker's builder, in order of time. Each transaction gets the
 * index of its operation, because both are numbered in invocation order.
 * @param initial the initial value of all registers, or an object with one value per register
 */
const buildTransactionHistory = (
  kind: HistoryKind,
  operations: readonly Operation[],
  initial: Json,
): TransactionHistory => {
  const totalSteps = operations.reduce((sum, operation) => sum + stepCount(operation), 0);
  const builder = new HistoryBuilder(kind, operations.length, totalSteps);
  /** Maps a register's initial value to null, as the builder expects. Where that is not nil, nil is another value. */
  const toRegisterValue = (key: Json, value: Json): Value => {
    const initialValue = isRecord(initial) ? (initial[String(key)] ?? null) : initial;
    return sameJson(initialValue, value) ? null : toScalar(value ?? 'nil');
  };
  let current: Operation;
  let stepsAdded = 0;
  /**
   * Adds one micro-operation; false if it is malformed. Of a list, only the first `length` elements belong to it. The
   * lists of a packed operation (the parser's compact form) hold only scalars already.
   */
  const addStep: StepTest = (rawName, key, stepValue, length) => {
    const f = normaliseStepName(rawName);
    if (key === undefined || (f !== 'r' && f !== (kind === 'list-append' ? 'append' : 'w'))) return false;
    const name = current.key === null ? toScalar(key) : stepKey(current, [f, key]);
    if (kind === 'rw-register') {
      const value = toRegisterValue(key, Array.isArray(stepValue) ? stepValue.slice(0, length) : stepValue);
      if (f === 'r') builder.readRegister(name, value);
      else builder.write(name, value);
    } else if (f !== 'r')
      builder.write(name, toScalar(Array.isArray(stepValue) ? stepValue.slice(0, length) : stepValue));
    else if (stepValue === null) builder.readList(name, []);
    else if (Array.isArray(stepValue))
      builder.readList(name, isPacked(current) ? stepValue : stepValue.map(toScalar), length);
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
    throw createStepError(operation, Array.isArray(steps) ? steps[stepsAdded] : steps);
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

const toScalar = (value: Json): Value => (typeof value === 'object' && value !== null ? JSON.stringify(value) : value);

const createStepError = (operation: Operation, step: Json): ModelError =>
  createOperationError(
    operation,
    `has the step ${shortJson(step)}`,
    'steps like ["append", "x", 1] or ["w", "x", 1], and ["r", "x", null]',
  );
