/**
 * Checks linearizability: translates each operation, has porcupine-ts check each key, and verifies the results. A pass counts only
 * if the verifier can replay its linearization, and a violation only if a second, independent method also rejects its core. Anything else
 * is `unknown`, or `broken` if the methods contradict each other.
 */

import type { Operation } from '../history/operation.ts';
import { functionsIn, isRead } from '../history/operation-names.ts';
import { because, type Reason, reasoned } from '../history/reasons/reason.ts';
import { finalFrom } from './absence.ts';
import { LONG_HISTORY, withoutEasyKeys } from './easy-keys.ts';
import { explainAnomaly } from './explain/explain.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from './judge-options.ts';
import { initialFor, withoutOpening } from './models/first-values.ts';
import { type HistoryModel, keyOfTag, knows, ModelError, unknownFunction, withResult } from './models/history-model.ts';
import { constrains } from './models/registry.ts';
import { checkParts } from './porcupine-ts/src/check.ts';
import type { Model, Value } from './porcupine-ts/src/model.ts';
import type { CheckOperation } from './porcupine-ts/src/operation.ts';
import type { CheckOptions, CheckResult, PartitionResult } from './porcupine-ts/src/outcome.ts';
import { verify } from './porcupine-ts/src/verify.ts';
import { countHistory, type HistoryCounts } from './statistics.ts';
import type { Anomaly, KeyVerdict, Verdict } from './verdict.ts';

/** The maximum number of violating keys to explain; the rest are only counted. */
const EXPLAIN_MAX = 10;
/**
 * Once a violation is found, this fraction of the time limit (at most EXPLAIN_ALL_MS) is reserved for explanations. Each key gets an equal
 * share of the remaining time. If its explanation times out, the violation is unconfirmed and the key counts as unknown.
 */
export const EXPLAIN_SHARE = 1 / 5;
const EXPLAIN_ALL_MS = 20_000;

type Part = readonly CheckOperation<unknown, Value>[];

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

/** Has `judged` judge the operations that count, from the initial value that applies. Both depend on what a read of nil means. */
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
  // If the history passes without its nil reads, nothing proves that it started at 0. Nil is then a real value, so keep the violation.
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
  const { result, parts } = checkParts(model, checked, checkOptions(options, started));
  spend(result);
  const { byKey: partsAreKeys } = historyModel;
  const keyName = (key: string): string | null => (partsAreKeys ? keyOfTag(key) : key || null);

  const timeMs = options.timeMs ?? DEFAULT_TIME_MS;
  const explainUntil = Math.min(started + timeMs, performance.now() + EXPLAIN_ALL_MS);
  let toExplain = Math.min(EXPLAIN_MAX, result.partitions.filter((part) => part.outcome === 'violation').length);
  const broken: Reason[] = [];
  const unproved: (Reason | string)[] = [];
  const anomalies: Anomaly[] = [];
  const keys: KeyVerdict[] = [];
  for (const [at, part] of result.partitions.entries()) {
    const { key, outcome } = part;
    // Partitions are identified by index, because two may have the same name.
    const { operations: checkedPart = [], rejection } = parts[at] ?? {};
    const name = keyName(key);
    const shown = name === null ? 'the history' : `key ${JSON.stringify(name)}`;
    let valid: KeyVerdict['valid'] = 'unknown';
    if (outcome === 'pass') {
      const wrong = certificateError(model, checkedPart, part);
      if (wrong === null) continue;
      broken.push(because('order-invalid', { part: shown, why: wrong }));
    } else if (rejection === undefined) {
      unproved.push(because('search-undecided', { part: shown, why: whyUnknown(part, timeMs) }));
    } else if (options.onlyPass === true) {
      unproved.push(`${shown} was rejected`);
    } else if (anomalies.length >= EXPLAIN_MAX || (anomalies.length > 0 && performance.now() > explainUntil)) {
      valid = false;
    } else {
      const left = Math.max(0, explainUntil - performance.now()) / Math.max(1, toExplain--);
      const recorded = parts.length === 1 ? operations : recordedPart(operations, checkedPart);
      const anomaly = explainAnomaly({
        model,
        historyModel,
        initial,
        key: name,
        rejection,
        operations: recorded,
        finalFrom: finalFrom(recorded, options),
        timeMs: left,
      });
      if (anomaly === null) unproved.push(because('rejection-unconfirmed', { part: shown }));
      else if (!('shape' in anomaly)) {
        // One of the two searches has a bug, so its other results cannot be trusted either.
        const wrong = verify(model, checkedPart, anomaly);
        const replays = wrong === null ? 'which replays' : `which does not replay: ${wrong}`;
        broken.push(because('searches-disagree', { part: shown, replay: replays }));
      } else {
        anomalies.push(anomaly);
        valid = false;
      }
    }
    const ms = Math.round(part.ms);
    keys.push({
      key: name,
      valid,
      operations: part.operations,
      ms,
      reason: outcome === 'unknown' ? whyUnknown(part, timeMs) : null,
    });
  }
  anomalies.sort(byUrgency);
  const outcome =
    anomalies.length > 0 ? 'violation' : broken.length > 0 ? 'broken' : unproved.length > 0 ? 'unknown' : 'pass';
  return {
    outcome,
    valid: outcome === 'pass' ? true : outcome === 'violation' ? false : 'unknown',
    model: historyModel.name,
    ...reasoned([...broken, ...unproved].slice(0, 20)),
    anomalies,
    keys,
    statistics: { ...counts, ...effort, ms: Math.round(performance.now() - started) },
  };
}

/** A timeout reports the caller's time limit, not the remainder that the search was given. */
function whyUnknown({ unknown }: PartitionResult, timeMs: number): string {
  if (unknown === null) return 'no reason is known';
  return unknown.cause === 'time' ? `out of time after ${timeMs} ms; ${unknown.hardship}` : unknown.text;
}

/** Why the certificate of a passing partition is invalid; null if it is valid. */
function certificateError(model: Model<unknown, unknown, Value>, part: Part, result: PartitionResult): string | null {
  if (part.length !== result.operations) return 'it is of other operations';
  if (result.linearization === null) return 'there is none';
  return verify(model, part, result.linearization);
}

export function toCheck(operations: readonly Operation[], model: HistoryModel): CheckOperation<unknown, Value>[] {
  model.refuse?.(operations);
  const checked = new Array<CheckOperation<unknown, Value>>(operations.length);
  const stranger = [...functionsIn(operations)].find((f) => !knows(model, f));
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
    explainMs: Math.min(EXPLAIN_ALL_MS, EXPLAIN_SHARE * timeMs),
    ...(options.memoryBytes === undefined ? {} : { memoryBytes: options.memoryBytes }),
    ...(options.stepsMax === undefined ? {} : { stepsMax: options.stepsMax }),
    ...(options.signal === undefined ? {} : { signal: options.signal }),
    ...(options.onProgress === undefined ? {} : { onProgress: options.onProgress }),
  };
}

/** Collects a partition's recorded operations. Includes those on its keys that the checker never received, such as failed ones. */
function recordedPart(operations: readonly Operation[], part: Part): readonly Operation[] {
  const members = new Set(part.map(({ id }) => id));
  const keys = new Set(operations.filter(({ index }) => members.has(index)).map(({ key }) => key));
  return operations.filter((one) => members.has(one.index) || (!constrains(one) && keys.has(one.key)));
}

/** Sorts classified anomalies before unclassified ones, then smaller cores first, then by time. */
function byUrgency(a: Anomaly, b: Anomaly): number {
  const vague = (anomaly: Anomaly): number => (anomaly.shape === 'no-order' ? 1 : 0);
  return vague(a) - vague(b) || a.core.length - b.core.length || a.at - b.at;
}
