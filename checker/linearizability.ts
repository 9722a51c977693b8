/**
 * Checks linearizability: translates each operation, has porcupine-ts check each key, and verifies the results. A pass
 * counts only if the verifier can replay its linearization, and a violation only if a second, independent method also
 * rejects its core. Anything else is `unknown`, or `broken` if the methods contradict each other.
 */

import type { Operation } from '../history/operation.ts';
import { collectFunctionNames, isRead } from '../history/operation-names.ts';
import { buildVerdictReasons } from '../history/reasons/reason.ts';
import { LONG_HISTORY, withoutEasyKeys } from './easy-keys.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from './judge-options.ts';
import { certificateError, KeyVerdicts } from './key-verdicts.ts';
import { initialFor, withoutOpening } from './models/first-values.ts';
import { type HistoryModel, knows, ModelError, unknownFunction, withResult } from './models/history-model.ts';
import { constrains } from './models/registry.ts';
import { checkParts } from './porcupine-ts/src/check.ts';
import type { Value } from './porcupine-ts/src/model.ts';
import type { CheckOperation } from './porcupine-ts/src/operation.ts';
import type { CheckOptions, CheckResult, PartitionResult } from './porcupine-ts/src/outcome.ts';
import { countHistory, type HistoryCounts } from './statistics.ts';
import type { Verdict } from './verdict.ts';

export function judgeLinearizable(
  model: HistoryModel,
  operations: readonly Operation[],
  options: JudgeOptions,
  started: number,
): Verdict {
  const counts = countHistory(operations);
  const { initial, opening } = initialFor(model, operations, options.initial ?? options.initialOfFormat);
  const judged = (part: readonly Operation[], first: Value): Verdict =>
    opening.length === 0
      ? judgeReading(part, counts, model, options, first, started)
      : withoutOpening(judgeReading([...opening, ...part], counts, model, options, first, started));
  return underNilReads(model, operations, options, initial, judged);
}

/**
 * Has `judged` judge the operations that count, from the initial value that applies. Both depend on what a read of nil
 * means.
 */
export function underNilReads(
  model: HistoryModel,
  operations: readonly Operation[],
  { nilReads = 'value' }: JudgeOptions,
  initial: Value,
  judged: (part: readonly Operation[], first: Value) => Verdict,
): Verdict {
  if (nilReads === 'any') return withReason(judged(operations.filter(tellsSomething), initial), NIL_IS_ANY);
  const verdict = judged(operations, initial);
  if (nilReads === 'value' || verdict.outcome !== 'violation' || !knows(model, 'write')) return verdict;
  const told = operations.filter(tellsSomething);
  // If the history passes without its nil reads, nothing proves that it started at 0. Nil is then a real value, so keep
  // the violation.
  if (told.length < operations.length && judged(told, initial).outcome !== 'violation') return verdict;
  const other = judged(told, 0);
  return other.outcome === 'violation' ? verdict : withReason(other, NIL_IS_ANY_FROM_0);
}

export const NIL_IS_ANY = 'reads of nil were ignored';
const NIL_IS_ANY_FROM_0 =
  'the file is consistent only if the register started at 0, so that was assumed and reads of nil were ignored (--nil-reads value checks them)';

export function withReason(verdict: Verdict, reason: string): Verdict {
  return { ...verdict, reasons: [...verdict.reasons, reason], codedReasons: verdict.codedReasons ?? [] };
}

/** False for a read that answered nil. */
export function tellsSomething({ f, outcome, result }: Operation): boolean {
  return !(isRead(f) && outcome === 'ok' && result === null);
}

function judgeReading(
  all: readonly Operation[],
  counts: HistoryCounts,
  historyModel: HistoryModel,
  options: JudgeOptions,
  initial: Value,
  started: number,
): Verdict {
  const model = historyModel.checked(initial);
  const effort = { concurrencyMax: 0, steps: 0 };
  const spend = ({ statistics: { concurrencyMax, steps } }: CheckResult): void => {
    effort.concurrencyMax = Math.max(effort.concurrencyMax, concurrencyMax);
    effort.steps += steps;
  };
  const passes = (batch: readonly Operation[], stepsMax: number): boolean => {
    const { onProgress: _, ...limits } = checkOptions(options, started);
    const { result, parts } = checkParts(model, toCheck(batch, historyModel), { ...limits, stepsMax });
    spend(result);
    const replays = (part: PartitionResult, at: number): boolean =>
      certificateError(model, parts[at]?.operations ?? [], part) === null;
    return result.outcome === 'pass' && result.partitions.every(replays);
  };
  const isLong = all.length > LONG_HISTORY && historyModel.byKey && counts.keys > 1 && options.stepsMax === undefined;
  const operations = isLong ? withoutEasyKeys(all, passes) : all;
  const checked = toCheck(operations, historyModel);
  const verdicts = new KeyVerdicts({ model, historyModel, initial, operations, options, started });
  const { result, parts } = checkParts(model, checked, checkOptions(options, started), verdicts.confirms);
  spend(result);
  const { anomalies, keys, broken, unproved } = verdicts.conclude(result.partitions, parts);
  const outcome =
    anomalies.length > 0 ? 'violation' : broken.length > 0 ? 'broken' : unproved.length > 0 ? 'unknown' : 'pass';
  return {
    outcome,
    valid: outcome === 'pass' ? true : outcome === 'violation' ? false : 'unknown',
    model: historyModel.name,
    ...buildVerdictReasons([...broken, ...unproved].slice(0, 20)),
    anomalies,
    keys,
    statistics: { ...counts, ...effort, ms: Math.round(performance.now() - started) },
  };
}

export function toCheck(operations: readonly Operation[], model: HistoryModel): CheckOperation<unknown, Value>[] {
  model.refuse?.(operations);
  const checked = new Array<CheckOperation<unknown, Value>>(operations.length);
  const stranger = [...collectFunctionNames(operations)].find((f) => !knows(model, f));
  let count = 0;
  for (let at = 0; at < operations.length; at++) {
    const operation = operations[at] as Operation;
    if (operation.f === stranger) throw unknownFunction(operation, model.name, Object.keys(model.functions));
    if (!constrains(operation)) continue;
    const { index, process, invokedAt, completedAt, outcome } = operation;
    if (outcome !== 'info' && completedAt === null)
      throw new ModelError(`operation ${index} is ${outcome}, but has no time of completion`, index);
    const { input, output } = model.meaning(withResult(operation, model));
    const end = outcome === 'info' ? null : completedAt;
    checked[count++] = { id: index, process, input, output, call: invokedAt, return: end };
  }
  checked.length = count;
  return checked;
}

function checkOptions(options: JudgeOptions, started: number): CheckOptions {
  const timeMs = options.timeMs ?? DEFAULT_TIME_MS;
  return {
    timeMs: Math.max(0, timeMs - (performance.now() - started)),
    // We explain violations ourselves, because most cores can be found without a search.
    explainMax: 0,
    stopAtViolation: options.onlyPass === true,
    ...(options.memoryBytes === undefined ? {} : { memoryBytes: options.memoryBytes }),
    ...(options.stepsMax === undefined ? {} : { stepsMax: options.stepsMax }),
    ...(options.signal === undefined ? {} : { signal: options.signal }),
    ...(options.onProgress === undefined ? {} : { onProgress: options.onProgress }),
  };
}
