/**
 * Checks linearizability: translates each operation, has porcupine-ts check each key, and verifies the results. A pass
 * counts only if the verifier can replay its linearization, and a violation only if a second, independent method also
 * rejects its core. Anything else is `unknown`, or `broken` if the methods contradict each other.
 */

import { type History, listOperations, OperationColumns } from '../history/columns.ts';
import type { Operation } from '../history/operation.ts';
import { isRead } from '../history/operation-names.ts';
import { buildVerdictReasons, reasonsOf } from '../history/reasons/reason.ts';
import { dropEasyKeys, dropEasyParts, LONG_HISTORY_OPERATIONS } from './easy-keys.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from './judge-options.ts';
import { KeyVerdicts, whyCertificateInvalid } from './key-verdicts.ts';
import { findUnwrittenValue } from './models/first-value.ts';
import {
  createUnknownFunctionError,
  type HistoryModel,
  ModelError,
  moveValueToResult,
  supportsFunction,
} from './models/history-model.ts';
import { removeInitialWrites, resolveInitial } from './models/initial-values.ts';
import { isConstraining } from './models/registry.ts';
import { describeIgnoredAnswers } from './models/user/ignored-answers.ts';
import { checkPartitions } from './porcupine-ts/src/check.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import { withRejectionCheck } from './porcupine-ts/src/model-checks/rejects-nothing.ts';
import { type CheckOperation, validateOperations } from './porcupine-ts/src/operation.ts';
import type { CheckOptions, PartitionResult } from './porcupine-ts/src/outcome.ts';
import { buildTimeline } from './porcupine-ts/src/timeline.ts';
import { validateForModel } from './porcupine-ts/src/validate-operation.ts';
import { verify } from './porcupine-ts/src/verify.ts';
import { countHistory, type HistoryCounts } from './statistics.ts';
import { markUnrejectableVacuous } from './vacuous.ts';
import type { Verdict } from './verdict.ts';

const REASONS_MAX = 20;

/** @param startedMs when the time limit began to run, by `performance.now()` */
export function judgeLinearizable(
  model: HistoryModel,
  history: History,
  options: JudgeOptions,
  startedMs: number,
): Verdict {
  const columns = OperationColumns.of(history);
  const counts = countHistory(columns);
  const { initial, initialWrites } = resolveInitial(model, columns, options.initial ?? options.initialOfFormat);
  const judgeFrom = (subhistory: History, initialValue: Value): Verdict => {
    const whole = OperationColumns.of(
      initialWrites.length === 0 ? subhistory : [...initialWrites, ...listOperations(subhistory)],
    );
    const verdict = searchAndCertify(whole, counts, model, options, initialValue, startedMs);
    return initialWrites.length === 0 ? verdict : removeInitialWrites(verdict, initialWrites);
  };
  const judgeAll = (): Verdict => judgeWithNilReadPolicy(model, columns, options, initial, judgeFrom);
  if (typeof options.model !== 'object') return judgeAll();
  const operations = columns.objects;
  const verdict = withRejectionCheck(
    model.createStateMachine(initial),
    () => translateOperations(operations, model),
    judgeAll,
    (untested) => markUnrejectableVacuous(untested, operations),
  );
  if (verdict.outcome !== 'pass' || !options.everyAnswer) return verdict;
  const ignored = describeIgnoredAnswers(model, operations);
  return ignored.length === 0 ? verdict : { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), ...ignored]) };
}

/**
 * Applies the option `nilReads`, which decides whether reads of nil are dropped and whether the register is taken to
 * start at 0. Calls `judgeFrom` with the resulting operations and initial value.
 */
export function judgeWithNilReadPolicy<Given extends History>(
  model: HistoryModel,
  history: Given,
  { nilReads = 'value' }: JudgeOptions,
  initial: Value,
  judgeFrom: (subhistory: Given | readonly Operation[], initialValue: Value) => Verdict,
): Verdict {
  if (nilReads === 'any')
    return withReason(judgeFrom(listOperations(history).filter(isNotNilRead), initial), NIL_READS_IGNORED_NOTE);
  // "any if 0 at first" is for Knossos files, which do not state the register's initial value.
  const startsAtZero =
    nilReads !== 'value' && supportsFunction(model, 'write') && findUnwrittenValue(listOperations(history)) === 0;
  if (!startsAtZero) return judgeFrom(history, initial);
  return withReason(judgeFrom(listOperations(history).filter(isNotNilRead), 0), ASSUMED_ZERO_NOTE);
}

export const NIL_READS_IGNORED_NOTE = 'reads of nil were ignored';
const ASSUMED_ZERO_NOTE =
  '0 was read before any write of it, so the register is taken to start at 0, and reads of nil were ignored (--nil-reads value checks them)';

/** Adds a note to the verdict's reasons. It has no machine-readable code, so `codedReasons` gains no entry. */
export function withReason(verdict: Verdict, reason: string): Verdict {
  return { ...verdict, reasons: [...verdict.reasons, reason], codedReasons: verdict.codedReasons ?? [] };
}

/** False for a read that answered nil. */
export function isNotNilRead({ f, outcome, result }: Operation): boolean {
  return !(isRead(f) && outcome === 'ok' && result === null);
}

function searchAndCertify(
  history: OperationColumns,
  counts: HistoryCounts,
  historyModel: HistoryModel,
  options: JudgeOptions,
  initial: Value,
  startedMs: number,
): Verdict {
  const model = historyModel.createStateMachine(initial);
  const effort = { concurrencyMax: 0, steps: 0 };
  const addEffort = ({ concurrencyMax, steps }: typeof effort): void => {
    effort.concurrencyMax = Math.max(effort.concurrencyMax, concurrencyMax);
    effort.steps += steps;
  };
  const translateAndValidate = (part: readonly Operation[]) => {
    const calls = translateOperations(part, historyModel);
    validateOperations(calls);
    validateForModel(model, calls);
    return calls;
  };
  const passesInCallOrder = (part: readonly Operation[]): boolean => {
    const calls = translateAndValidate(part);
    if (calls.length > effort.concurrencyMax)
      effort.concurrencyMax = Math.max(effort.concurrencyMax, buildTimeline(calls).concurrencyMax);
    effort.steps += calls.length;
    const order = calls.map(({ id }) => id);
    return verify(model, calls, order) === null;
  };
  const passesWithin = (stepsMax: number, batch: readonly Operation[]): boolean => {
    const { onProgress: _, ...limits } = buildCheckOptions(options, startedMs);
    const { result, parts } = checkPartitions(model, translateOperations(batch, historyModel), { ...limits, stepsMax });
    addEffort(result.statistics);
    const hasValidCertificate = (part: PartitionResult, at: number): boolean =>
      whyCertificateInvalid(model, parts[at]?.operations ?? [], part) === null;
    return result.outcome === 'pass' && result.partitions.every(hasValidCertificate);
  };
  const deadlineMs = startedMs + (options.timeMs ?? DEFAULT_TIME_MS);
  const all =
    historyModel.hasRegisters && options.stepsMax === undefined
      ? dropEasyKeys(history, initial, {
          validate: translateAndValidate,
          isLinearization: (part, order) => verify(model, translateOperations(part, historyModel), order) === null,
          isInterrupted: () => options.signal?.aborted === true || performance.now() > deadlineMs,
          addEffort,
        })
      : history.objects;
  const isLong = all.length > LONG_HISTORY_OPERATIONS && options.stepsMax === undefined;
  const operations = isLong ? dropEasyParts(all, historyModel, counts.keys, { passesInCallOrder, passesWithin }) : all;
  const calls = translateOperations(operations, historyModel);
  const verdicts = new KeyVerdicts({ model, historyModel, initial, operations, options, startedMs });
  const { result, parts } = checkPartitions(
    model,
    calls,
    buildCheckOptions(options, startedMs),
    verdicts.confirmRejection,
  );
  addEffort(result.statistics);
  const { anomalies, keys, checkerBugs, undecided } = verdicts.conclude(result.partitions, parts);
  const outcome =
    anomalies.length > 0 ? 'violation' : checkerBugs.length > 0 ? 'broken' : undecided.length > 0 ? 'unknown' : 'pass';
  return {
    outcome,
    valid: outcome === 'pass' ? true : outcome === 'violation' ? false : 'unknown',
    model: historyModel.name,
    ...buildVerdictReasons([...checkerBugs, ...undecided].slice(0, REASONS_MAX)),
    anomalies,
    keys,
    statistics: { ...counts, ...effort, ms: Math.round(performance.now() - startedMs) },
  };
}

/**
 * Converts recorded operations to porcupine-ts's form, without those that constrain nothing. Throws ModelError for an
 * operation that the model cannot interpret.
 */
export function translateOperations(
  operations: readonly Operation[],
  model: HistoryModel,
): CheckOperation<unknown, Value>[] {
  model.validateHistory?.(operations);
  const calls = new Array<CheckOperation<unknown, Value>>(operations.length);
  let count = 0;
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
    if (!supportsFunction(model, operation.f))
      throw createUnknownFunctionError(operation, model.name, Object.keys(model.functions));
    if (!isConstraining(operation, model)) continue;
    const { index, process, invokedAt, completedAt, outcome } = operation;
    if (outcome !== 'info' && completedAt === null)
      throw new ModelError(`operation ${index} is ${outcome}, but has no time of completion`, index);
    const { input, output } = model.translate(moveValueToResult(operation, model));
    const end = outcome === 'info' ? null : completedAt;
    calls[count++] = { id: index, process, input, output, call: invokedAt, return: end };
  }
  calls.length = count;
  return calls;
}

function buildCheckOptions(options: JudgeOptions, startedMs: number): CheckOptions {
  const timeMs = options.timeMs ?? DEFAULT_TIME_MS;
  return {
    timeMs: Math.max(0, timeMs - (performance.now() - startedMs)),
    // We explain violations ourselves, because most cores can be found without a search.
    explainMax: 0,
    stopAtViolation: options.onlyPass === true,
    ...(options.memoryBytes === undefined ? {} : { memoryBytes: options.memoryBytes }),
    ...(options.stepsMax === undefined ? {} : { stepsMax: options.stepsMax }),
    ...(options.signal === undefined ? {} : { signal: options.signal }),
    ...(options.onProgress === undefined ? {} : { onProgress: options.onProgress }),
  };
}
