/**
 * The verdict on a history of which only weaker promises are expected, and what is left of them after a violation of
 * linearizability.
 */

import type { Operation } from '../../history/operation.ts';
import { WEAK_CONSISTENCY_MODELS, type WeakConsistency } from '../expectations.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { judgeLinearizable, judgeWithNilReadPolicy, translateOperations, withReason } from '../linearizability.ts';
import { initialFor } from '../models/first-values.ts';
import type { HistoryModel } from '../models/history-model.ts';
import { verdictOfFindings } from '../models/whole/whole-model.ts';
import { Limits } from '../porcupine-ts/src/limits.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { ConsistencyVerdict, Verdict } from '../verdict.ts';
import { WeakerPromises } from './promises.ts';
import type { InitialOf } from './versions.ts';

/** In a longer history, promises that were not expected get no search. */
const UNASKED_OPERATIONS_MAX = 10_000;
const KEY_BY_KEY =
  'each key was judged alone; to require one order of the operations on all keys, expect sequential-across-keys';

export function judgeWeaker(
  model: HistoryModel,
  operations: readonly Operation[],
  expected: readonly WeakConsistency[],
  options: JudgeOptions,
  started: number,
): Verdict {
  const { timeMs = DEFAULT_TIME_MS } = options;
  const { initial, opening } = initialFor(model, operations, options.initial ?? options.initialOfFormat);
  const judged = (part: readonly Operation[], first: Value): Verdict => {
    // This refuses operations that the model does not know.
    translateOperations(part, model);
    const limits = limitsOf(options, started);
    const weaker = new WeakerPromises(part, initialValues(first, opening), expected, limits);
    const { stranger } = weaker;
    if (stranger === undefined) weaker.searchBriefly();
    if (!weaker.isDecided) {
      // A linearizable history keeps every promise, and that check is better at timeouts.
      const share = stranger === undefined ? Math.min(timeMs, performance.now() - started + timeMs / 4) : timeMs;
      const same = { ...options, nilReads: 'value', ...(first !== initial && { initial: first }) } as const;
      if (judgeLinearizable(model, part, { ...same, timeMs: share, onlyPass: true }, started).outcome === 'pass')
        weaker.keepAll();
      else if (stranger === undefined) weaker.searchToTheLimits();
    }
    if (stranger === undefined && part.length <= UNASKED_OPERATIONS_MAX)
      weaker.searchBriefly(WEAK_CONSISTENCY_MODELS.filter((promise) => !expected.includes(promise)));
    const { promises, results } = weaker.conclude(
      stranger !== undefined
        ? `that takes reads, writes and compare-and-sets, but the history has the operation ${stranger.f}`
        : limits.exceeded === 'aborted'
          ? 'the check was stopped'
          : `the search ran out of ${limits.exceeded}${limits.exceeded === 'time' ? ` after ${timeMs} ms` : ''}`,
    );
    return { ...verdictOfFindings(model.name, operations, results, started), promises };
  };
  const verdict = judgeWithNilReadPolicy(model, operations, options, initial, judged);
  const isKeyByKey = expected.includes('sequential') && !expected.includes('sequential-across-keys');
  return ['pass', 'vacuous'].includes(verdict.outcome) && isKeyByKey && verdict.statistics.keys > 1
    ? withReason(verdict, KEY_BY_KEY)
    : verdict;
}

/** Null if values repeat. That may take a long search, which nobody asked to wait for. */
export function promisesLeft(
  model: HistoryModel,
  operations: readonly Operation[],
  options: JudgeOptions,
  started: number,
): ConsistencyVerdict | null {
  const { initial, opening } = initialFor(model, operations, options.initial ?? options.initialOfFormat);
  const limits = limitsOf(options, started);
  const weaker = new WeakerPromises(operations, initialValues(initial, opening), ['linearizable'], limits);
  if (!weaker.hasUniqueValues) return null;
  // Only keys that were deleted are still open.
  if (operations.length <= UNASKED_OPERATIONS_MAX) weaker.searchBriefly(WEAK_CONSISTENCY_MODELS);
  return weaker.conclude('').promises;
}

function initialValues(initial: Value, opening: readonly Operation[]): InitialOf {
  const given = new Map(opening.map(({ key, value }) => [key, value]));
  return (key) => given.get(key) ?? initial;
}

/** The steps are always counted, because they also limit the work on a core. */
const limitsOf = (options: JudgeOptions, started: number): Limits =>
  new Limits({ timeMs: DEFAULT_TIME_MS, stepsMax: Number.MAX_SAFE_INTEGER, ...options }, started);
