/**
 * The entry points for consistency models of registers that are weaker than linearizability: sequential consistency,
 * read-your-writes and monotonic reads. judge.ts calls them if only such models are expected, and after a violation of
 * linearizability, to report which of them still hold.
 */

import type { OperationColumns } from '../../history/columns.ts';
import type { Operation } from '../../history/operation.ts';
import { because, buildVerdictReasons, reasonsOf } from '../../history/reasons/reason.ts';
import { WEAK_CONSISTENCY_MODELS, type WeakConsistency } from '../expectations.ts';
import { DEFAULT_TIME_MS, type JudgeOptions } from '../judge-options.ts';
import { isNotNilRead, judgeLinearizable, judgeWithNilReadPolicy, translateOperations } from '../linearizability.ts';
import type { HistoryModel } from '../models/history-model.ts';
import { resolveInitial } from '../models/initial-values.ts';
import { buildVerdictFromFindings } from '../models/whole/whole-model.ts';
import { Limits } from '../porcupine-ts/src/limits.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { ConsistencyVerdict, Verdict } from '../verdict.ts';
import { buildVersions, type InitialValueLookup, isRegisterOperation } from './versions.ts';
import { WeakConsistencyChecker } from './weak-consistency.ts';

/** In a longer history, only the expected consistency models get a search. */
const EXTRA_SEARCH_OPERATIONS_MAX = 10_000;

export function judgeWeakConsistency(
  model: HistoryModel,
  operations: readonly Operation[],
  expected: readonly WeakConsistency[],
  options: JudgeOptions,
  startedMs: number,
): Verdict {
  const { timeMs = DEFAULT_TIME_MS } = options;
  const { initial, initialWrites } = resolveInitial(model, operations, options.initial ?? options.initialOfFormat);
  const judgeFrom = (subhistory: readonly Operation[], initialValue: Value): Verdict => {
    // Called only to throw for operations that the model does not know.
    translateOperations(subhistory, model);
    const limits = createLimits(options, startedMs);
    const checker = new WeakConsistencyChecker(
      subhistory,
      createInitialLookup(initialValue, initialWrites),
      expected,
      limits,
      !options.timeless,
    );
    const { unsupportedOperation } = checker;
    if (unsupportedOperation === undefined) checker.searchBriefly();
    if (!checker.isDecided) {
      // Linearizability implies every weaker model, and its checker copes better with indeterminate operations.
      // It gets a quarter of the time limit, or all that is left if no other search can run.
      const linearizabilityMs =
        unsupportedOperation === undefined ? Math.min(timeMs, performance.now() - startedMs + timeMs / 4) : timeMs;
      const linearizabilityOptions = {
        ...options,
        nilReads: 'value',
        ...(initialValue !== initial && { initial: initialValue }),
      } as const;
      if (
        judgeLinearizable(
          model,
          subhistory,
          { ...linearizabilityOptions, timeMs: linearizabilityMs, onlyPass: true },
          startedMs,
        ).outcome === 'pass'
      )
        checker.markAllSatisfied();
      else if (unsupportedOperation === undefined) checker.searchToTheLimits();
    }
    if (unsupportedOperation === undefined && subhistory.length <= EXTRA_SEARCH_OPERATIONS_MAX)
      checker.searchBriefly(WEAK_CONSISTENCY_MODELS.filter((consistency) => !expected.includes(consistency)));
    const { summary, results } = checker.conclude(
      unsupportedOperation !== undefined
        ? `that takes reads, writes and compare-and-sets, but the history has the operation ${unsupportedOperation.f}`
        : limits.exceeded === 'aborted'
          ? 'the check was stopped'
          : `the search ran out of ${limits.exceeded}${limits.exceeded === 'time' ? ` after ${timeMs} ms` : ''}`,
    );
    return { ...buildVerdictFromFindings(model.name, operations, results, startedMs), promises: summary };
  };
  // The option `nilReads` says whether a read of nil is a value or carries no information. `judgeFrom` gets a history
  // to which it has been applied.
  const verdict = judgeWithNilReadPolicy(model, operations, options, initial, judgeFrom);
  const isKeyByKey = expected.includes('sequential') && !expected.includes('sequential-across-keys');
  return ['pass', 'vacuous'].includes(verdict.outcome) && isKeyByKey && verdict.statistics.keys > 1
    ? { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), because('keys-judged-alone')]) }
    : verdict;
}

/**
 * Which weaker models a non-linearizable history satisfies. Null if written values repeat, because that may take a long
 * search, which the user did not ask for.
 */
export function findSurvivingConsistency(
  model: HistoryModel,
  history: OperationColumns,
  options: JudgeOptions,
  startedMs: number,
): ConsistencyVerdict | null {
  const { initial, initialWrites } = resolveInitial(model, history, options.initial ?? options.initialOfFormat);
  const initialOf = createInitialLookup(initial, initialWrites);
  // Where values repeat, the first key usually shows it.
  const firstKey = history.select(history.byKey[0] ?? []);
  if (!history.representatives.every((operation) => isRegisterOperation(operation, initialOf))) return null;
  if (buildVersions(firstKey, initialOf(firstKey[0]?.key ?? null), false) === null) return null;
  const operations = options.nilReads === 'any' ? history.objects.filter(isNotNilRead) : history.objects;
  const checker = new WeakConsistencyChecker(
    operations,
    initialOf,
    ['linearizable'],
    createLimits(options, startedMs),
    !options.timeless,
  );
  if (!checker.hasUniqueValues) return null;
  // With unique values, only keys that were deleted are still undecided.
  if (operations.length <= EXTRA_SEARCH_OPERATIONS_MAX) checker.searchBriefly(WEAK_CONSISTENCY_MODELS);
  return checker.conclude('').summary;
}

function createInitialLookup(initial: Value, initialWrites: readonly Operation[]): InitialValueLookup {
  const given = new Map(initialWrites.map(({ key, value }) => [key, value]));
  return (key) => given.get(key) ?? initial;
}

/** Search steps are always counted, because they also bound the shrinking of a violation. */
const createLimits = (options: JudgeOptions, startedMs: number): Limits =>
  new Limits({ timeMs: DEFAULT_TIME_MS, stepsMax: Number.MAX_SAFE_INTEGER, ...options }, startedMs);
