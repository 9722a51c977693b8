/** Checks a history: partitions it by key and searches the keys round-robin for a linearization. */

import { buildRejection, explainViolation, type Rejection } from './explain/violation.ts';
import { guardModel } from './guard-model.ts';
import { EXPLAIN_MAX, Limits } from './limits.ts';
import { type GivenModel, type Model, type NondeterministicModel, type Partition, USER_DEFINED } from './model.ts';
import { TimeoutCheck } from './model-checks/forgotten-timeouts.ts';
import { findWrongMerge } from './model-checks/merged-states.ts';
import { withRejectionCheck } from './model-checks/rejects-nothing.ts';
import { type CheckOperation, requireObjects, validateOperations } from './operation.ts';
import {
  type CheckOptions,
  type CheckResult,
  type Outcome,
  type PartitionResult,
  type UnknownReason,
  validateLimits,
} from './outcome.ts';
import { REGISTER_METHOD } from './register/search.ts';
import { createGeneralSearch } from './search/general.ts';
import type { Search, SearchStatus } from './search/search.ts';
import { withSecondSearch } from './search/second-search.ts';
import { createShortcuts, type Shortcut } from './search/shortcuts.ts';
import { Portfolio } from './search/user-models/portfolio.ts';
import { assumptionsOf } from './states/assumptions.ts';
import { buildTimeline, type Timeline } from './timeline.ts';
import { buildUndecidedResult, NO_EFFORT } from './undecided.ts';
import { validateForModel } from './validate-operation.ts';
import { verify } from './verify.ts';

/** The step budget for a key's first turn. Turns start short and grow, so that easy keys do not wait for hard ones. */
const firstTurnSteps = (operations: number): number => Math.max(2500, 4 * operations);
const TURN_GROWTH = 8;
/**
 * This many rounds are finished even after a violation is confirmed. They are bounded by steps rather than time, so
 * that every machine decides the same keys.
 */
const SHORT_ROUNDS = 2;
/** Approximate memory for a timeline and the initial search tables. */
const BYTES_PER_OPERATION = 64;
/** After at most this many steps, the search pauses to check memory and try the shortcuts in shortcuts.ts. */
const SLICE_STEPS = 3000;
/** Maximum fraction of the time limit for the first round over all keys. */
const FIRST_TURNS_SHARE = 0.5;
const PROGRESS_EVERY_MS = 100;

/**
 * Whether the operations are linearizable under the model. Synchronous: limits apply between steps, so a model step
 * that never returns is not interrupted (use `checkInWorkers` for that).
 * @throws HistoryError for an invalid history; RangeError for an invalid limit; TypeError if the model breaks its
 * contract
 */
export function check<S, I, O>(
  model: NondeterministicModel<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  options?: CheckOptions,
): CheckResult;
export function check<S, I, O>(
  model: GivenModel<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  options?: CheckOptions,
): CheckResult;
export function check<I, O>(
  given: GivenModel<unknown, I, O>,
  operations: readonly CheckOperation<I, O>[],
  options: CheckOptions = {},
): CheckResult {
  const model = guardModel(given);
  return withRejectionCheck(
    model,
    () => operations,
    () => checkPartitions(model, operations, options).result,
  );
}

/** One key of a history while it is checked. */
export interface PartitionState<I, O> extends Partition<I, O> {
  result?: PartitionResult;
  /** Set for a violation: where the search got stuck, from which the explanation starts. */
  rejection?: Rejection<I, O>;
  /** Set for a pass whose linearization `verify` has already accepted. */
  isVerified?: boolean;
  /** Why this key can't be decided. Unset while a decision is still possible, or if the cause applies to all keys. */
  cause?: UnknownReason['cause'];
  readonly effort: { method: string; steps: number; ms: number };
}

/**
 * Lets the caller confirm a violation. It is called with each rejected key until it returns true, and the other keys
 * then get only a short search.
 */
type ConfirmViolation<I, O> = (part: PartitionState<I, O>, parts: readonly PartitionState<I, O>[]) => boolean;

/**
 * Like `check`, but also returns each partition's operations and rejection, for callers that verify and explain the
 * results themselves. They must also apply `withRejectionCheck` to the whole history.
 */
export const checkPartitions = <S, I, O>(
  given: GivenModel<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  options: CheckOptions,
  confirmViolation?: ConfirmViolation<I, O>,
): { readonly result: CheckResult; readonly parts: readonly PartitionState<I, O>[] } => {
  const model = guardModel(given);
  const started = performance.now();
  try {
    validateLimits(options);
    validateOperations(operations);
    const keys = model.partition?.(operations) ?? [{ key: '', operations }];
    const parts = keys.map(
      ({ key, operations }): PartitionState<I, O> => ({ key, operations, effort: { ...NO_EFFORT } }),
    );
    const resultsSoFar = () => parts.map(({ result, effort }) => result ?? { outcome: 'unknown' as const, ...effort });
    const limits = new Limits(options, started, createProgressReporter(parts.length, resultsSoFar, options, started));
    // A model sets this flag if its search throws on invalid operations anyway, which saves a pass.
    if (model.searchRefusesMisfits !== true) for (const part of parts) validateForModel(model, part.operations);
    assumptionsOf(model)?.adopt();
    searchAll(model, parts, limits, options, confirmViolation);
    explainViolations(model, parts, options, started);
    const results = parts.map(
      (part) =>
        part.result ?? buildUndecidedResult(part, part.cause ?? limits.exceeded ?? 'time', options, part.effort),
    );
    return { result: summariseResults(model.name, results, operations.length, performance.now() - started), parts };
  } catch (error) {
    // If an operation is invalid for the model, report that instead: it is the more useful error.
    requireObjects(operations);
    validateForModel(model, operations);
    throw error;
  }
};

/**
 * Searches the keys round-robin until all are decided or a limit is reached. A key that exhausts its turn starts over
 * in the next round, so only one search holds tables in memory at a time.
 */
const searchAll = <S, I, O>(
  model: Model<S, I, O>,
  parts: readonly PartitionState<I, O>[],
  limits: Limits,
  options: CheckOptions,
  confirmViolation?: ConfirmViolation<I, O>,
): void => {
  // Shortest histories first, so that they do not wait for long ones.
  let undecided = [...parts].sort((a, b) => a.operations.length - b.operations.length);
  for (let round = 0; undecided.length > 0; round++) {
    // The limits wind down once a violation is confirmed. Until then, the last undecided key gets an unlimited turn.
    const isLastKey = undecided.length === 1 && !limits.isWindingDown;
    const isFirstRound = round === 0 && !isLastKey;
    const started = performance.now();
    const roundDeadline = started + (limits.deadline - started) * (isFirstRound ? FIRST_TURNS_SHARE : 1);
    for (const [at, part] of undecided.entries()) {
      if (limits.isWindingDown && round >= SHORT_ROUNDS) limits.exceeded ??= 'not reached';
      const now = performance.now();
      limits.beginTurn(now + Math.max(0, roundDeadline - now) / (undecided.length - at));
      // With many keys, a brief stall can use up a turn before it starts. That must not end the other turns.
      if (limits.interrupted() && limits.exceeded !== null) return;
      const steps = firstTurnSteps(part.operations.length) * TURN_GROWTH ** round;
      runTurn(model, part, isLastKey ? Number.POSITIVE_INFINITY : steps, limits);
      if (part.result !== undefined) options.onDecided?.(part.result);
      // Another turn would not give this key any more time.
      else if (limits.isTurnOver && !isFirstRound) part.cause ??= 'time';
      if (part.rejection !== undefined) {
        limits.keepTimeToExplain();
        if (options.stopAtViolation === true) limits.exceeded ??= 'not reached';
        else if (!limits.isWindingDown && confirmViolation?.(part, parts)) limits.windDown();
      }
      limits.onClockRead();
      if (limits.exceeded !== null) return;
    }
    undecided = undecided.filter((part) => part.result === undefined && part.cause === undefined);
  }
};

const runTurn = <S, I, O>(
  model: Model<S, I, O>,
  part: PartitionState<I, O>,
  turnSteps: number,
  limits: Limits,
): void => {
  const { key, operations, effort } = part;
  if (operations.length * BYTES_PER_OPERATION > limits.memoryMax) {
    part.cause = 'memory';
    return;
  }
  const timeline = buildTimeline(operations);
  const needsTimeoutCheck = model[USER_DEFINED] === true && operations.some(({ output }) => output === undefined);
  const timeoutCheck = needsTimeoutCheck ? new TimeoutCheck(model) : null;
  const searchOnce = (): Decision | null =>
    runSearch(timeoutCheck?.sampling ?? model, part, timeline, turnSteps, limits);
  const assumptions = assumptionsOf(model);
  const decision = assumptions ? assumptions.watch(searchOnce) : searchOnce();
  if (decision === null) return;
  const { linearization, search } = decision;
  if (model[USER_DEFINED] === true && !isTrustworthy(model, part, decision, limits)) return;
  part.result = {
    key,
    outcome: linearization === null ? 'violation' : 'pass',
    operations: operations.length,
    linearization,
    violation: null,
    unknown: null,
    concurrencyMax: timeline.concurrencyMax,
    ...effort,
  };
  if (linearization !== null) return;
  part.rejection = buildRejection(search, timeline);
  timeoutCheck?.requireTimeoutsHandled(part.rejection, limits.interrupted);
};

interface Decision {
  readonly search: Search;
  /** Null for a violation. */
  readonly linearization: readonly number[] | null;
}

/** Null if the turn has ended without a decision. */
const runSearch = <S, I, O>(
  model: Model<S, I, O>,
  part: PartitionState<I, O>,
  timeline: Timeline<I, O>,
  turnSteps: number,
  limits: Limits,
): Decision | null => {
  const { operations, effort } = part;
  const tableBytes = operations.length * BYTES_PER_OPERATION;
  const stepsBefore = effort.steps;
  const began = performance.now() - effort.ms;
  const search = createSearch(model, timeline, limits.memoryMax - tableBytes);
  const tryShortcuts = createShortcuts(model, timeline, search, limits);
  let shortcut: Shortcut | null = null;
  let status: SearchStatus = 'more';
  while (status === 'more' && search.steps < turnSteps && !limits.isOver) {
    const slice = Math.max(1, operations.length, search.steps);
    status = search.advance(Math.min(slice, SLICE_STEPS, limits.stepsLeft), limits.interrupted);
    if (status === 'more' && !limits.interrupted()) shortcut = tryShortcuts();
    if (shortcut !== null) status = shortcut.linearization === null ? 'violation' : 'pass';
    const isAllowed = limits.spend(stepsBefore + search.steps - effort.steps);
    effort.steps = stepsBefore + search.steps;
    effort.method = shortcut?.method ?? search.method;
    effort.ms = performance.now() - began;
    if (tableBytes + search.memoryBytes > limits.memoryMax) part.cause = 'memory';
    // Discard a result found after a limit was exceeded.
    if (!isAllowed || part.cause !== undefined) return null;
  }
  if (status === 'more') return null;
  const linearization = status === 'pass' ? (shortcut?.linearization ?? linearizedIdsOf(search, timeline)) : null;
  return { search, linearization };
};

/**
 * Tests what the decision assumed about a user's model. If that was wrong, the next round searches without it.
 * @throws ModelContractError if the model's own `key` or `equal` merges different states
 */
const isTrustworthy = <S, I, O>(
  model: Model<S, I, O>,
  part: PartitionState<I, O>,
  { linearization }: Decision,
  limits: Limits,
): boolean => {
  const assumptions = assumptionsOf(model);
  if (linearization === null && !assumptions?.hasMergedOrders) {
    const wrongMerge = findWrongMerge(model, part.operations, limits.interrupted);
    if (wrongMerge !== null) throw wrongMerge;
    return true;
  }
  if (!assumptions?.wereUsed) return true;
  part.isVerified = linearization !== null && verify(model, part.operations, linearization) === null;
  if (!part.isVerified) assumptions.giveUp();
  return part.isVerified;
};

/**
 * Prefers the model's specialised search. The register search is far faster than the general one, but must try every
 * use of the unreturned operations before it can reject. So the general search runs beside it if there are any.
 */
const createSearch = <S, I, O>(model: Model<S, I, O>, timeline: Timeline<I, O>, memoryMax: number): Search => {
  const general = (): Search =>
    model[USER_DEFINED] ? new Portfolio(model, timeline, memoryMax) : createGeneralSearch(model, timeline);
  const search = model.specialised?.(timeline) ?? general();
  const needsSecondSearch = search.method === REGISTER_METHOD && timeline.completed < timeline.operations.length;
  return needsSecondSearch ? withSecondSearch(search, general) : search;
};

const linearizedIdsOf = (search: Search, { operations }: Timeline<unknown, unknown>): readonly number[] =>
  search.linearization().map((index) => operations[index]!.id);

const explainViolations = <S, I, O>(
  model: Model<S, I, O>,
  parts: readonly PartitionState<I, O>[],
  { explainMax = EXPLAIN_MAX, timeMs, signal }: CheckOptions,
  started: number,
): void => {
  const violations = parts.filter(({ result }) => result?.outcome === 'violation').slice(0, explainMax);
  for (const [at, part] of violations.entries()) {
    const before = performance.now();
    const share = timeMs === undefined ? undefined : Math.max(0, started + timeMs - before) / (violations.length - at);
    const violation = explainViolation(model, part.rejection!, share, signal);
    part.result = { ...part.result!, violation, ms: part.effort.ms + performance.now() - before };
  }
};

export const summariseResults = (
  model: string,
  partitions: readonly PartitionResult[],
  operations: number,
  ms: number,
): CheckResult => {
  let outcome: Outcome = 'pass';
  let decided = 0;
  let concurrencyMax = 0;
  let steps = 0;
  for (const part of partitions) {
    if (part.outcome === 'violation' || outcome === 'pass') outcome = part.outcome;
    if (part.outcome !== 'unknown') decided++;
    if (part.concurrencyMax > concurrencyMax) concurrencyMax = part.concurrencyMax;
    steps += part.steps;
  }
  const statistics = { operations, partitions: partitions.length, decided, concurrencyMax, steps, ms };
  return { outcome, model, partitions, statistics };
};

/** @param results returns the per-key results so far */
export const createProgressReporter = (
  partitions: number,
  results: () => readonly Pick<PartitionResult, 'outcome' | 'steps'>[],
  { onProgress }: CheckOptions,
  started: number,
): (() => void) => {
  let last = Number.NEGATIVE_INFINITY;
  return () => {
    if (onProgress === undefined || performance.now() - last < PROGRESS_EVERY_MS) return;
    last = performance.now();
    const resultsSoFar = results();
    onProgress({
      partitions,
      decided: resultsSoFar.filter(({ outcome }) => outcome !== 'unknown').length,
      violations: resultsSoFar.filter(({ outcome }) => outcome === 'violation').length,
      steps: resultsSoFar.reduce((sum, { steps }) => sum + steps, 0),
      ms: last - started,
    });
  };
};
