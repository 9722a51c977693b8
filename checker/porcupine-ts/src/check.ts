/** Checks a history: partitions it by key and searches the keys round-robin for a linearization. */

import { explainViolation, type Found } from './explain/violation.ts';
import { EXPLAIN_MAX, Limits } from './limits.ts';
import type { GivenModel, Model, Partition } from './model.ts';
import { type CheckOperation, refuseOddOnes, validateOperations } from './operation.ts';
import {
  type CheckOptions,
  type CheckResult,
  type Outcome,
  type PartitionResult,
  type UnknownReason,
  validateLimits,
} from './outcome.ts';
import { generalSearch } from './search/general.ts';
import { withRefuter } from './search/refute.ts';
import type { SearchStatus } from './search/search.ts';
import { layOut, type Timeline } from './timeline.ts';
import { undecidedPart } from './undecided.ts';
import { usableModel } from './usable-model.ts';
import { refuseMisfits } from './validate-operation.ts';

/** Steps of a key's first turn. Turns grow, so that easy keys do not wait for hard ones. */
const FIRST_TURN_STEPS = 20_000;
const TURN_GROWTH = 8;
/** Approximate memory for a timeline and the initial search tables. */
const BYTES_PER_OPERATION = 64;
/** Steps between memory checks, so that a table can't outgrow the limit unnoticed. */
const SLICE_STEPS = 10_000;
/** Maximum fraction of the time limit for the first round over all keys. */
const FIRST_TURNS_SHARE = 0.5;
const PROGRESS_EVERY_MS = 100;

/**
 * Whether the operations are linearizable under the model. Synchronous: limits apply between steps, so a model step that never returns is
 * not interrupted (use `checkInWorkers` for that).
 * @throws HistoryError for an invalid history; RangeError for an invalid limit; TypeError if the model breaks its contract
 */
export const check = <S, I, O>(
  given: GivenModel<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  options: CheckOptions = {},
): CheckResult => {
  const model = usableModel(given);
  try {
    return checkUsable(model, operations, options);
  } catch (error) {
    // If an operation is invalid for the model, report that instead: it is the more useful error.
    refuseOddOnes(operations);
    refuseMisfits(model, operations);
    throw error;
  }
};

const checkUsable = <S, I, O>(
  model: Model<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  options: CheckOptions,
): CheckResult => {
  const started = performance.now();
  validateLimits(options);
  validateOperations(operations);
  const parts = (model.partition?.(operations) ?? [{ key: '', operations }]).map(partOf);
  const limits = new Limits(options, started);
  if (options.onProgress !== undefined) {
    const known = () => parts.map(({ result, steps }) => ({ outcome: result?.outcome ?? 'unknown', steps }) as const);
    limits.onLook = progressReporter(parts.length, known, options, started);
  }
  if (model.searchRefusesMisfits !== true) for (const part of parts) refuseMisfits(model, part.operations);
  searchAll(model, parts, limits, options);
  explain(model, parts, options, started);
  const results = parts.map((part) => {
    const { result, method, steps, ms } = part;
    return result ?? { ...undecidedPart(part, part.cause ?? limits.exceeded ?? 'time', options), method, steps, ms };
  });
  return summary(model.name, results, operations.length, performance.now() - started);
};

/** One key of a history while it is checked. */
interface Part<I, O> extends Partition<I, O> {
  result: PartitionResult | null;
  timeline: Timeline<I, O> | null;
  /** Set only for a violation. */
  found: Found | null;
  /** Why this key can't be decided; null if it still might be, or if the cause applies to all keys. */
  cause: UnknownReason['cause'] | null;
  method: string;
  steps: number;
  ms: number;
}

const partOf = <I, O>({ key, operations }: Partition<I, O>): Part<I, O> => ({
  key,
  operations,
  result: null,
  timeline: null,
  found: null,
  cause: null,
  method: 'none',
  steps: 0,
  ms: 0,
});

/**
 * Searches the keys round-robin until all are decided or a limit is reached. A key that exhausts its turn starts over in the next round, so
 * only one search holds tables in memory at a time.
 */
const searchAll = <S, I, O>(
  model: Model<S, I, O>,
  parts: readonly Part<I, O>[],
  limits: Limits,
  options: CheckOptions,
): void => {
  // Shortest histories first, so that they do not wait for long ones.
  let undecided = [...parts].sort((a, b) => a.operations.length - b.operations.length);
  for (let steps = FIRST_TURN_STEPS; undecided.length > 0; steps *= TURN_GROWTH) {
    const isAlone = undecided.length === 1;
    const isFirst = steps === FIRST_TURN_STEPS && !isAlone;
    const started = performance.now();
    const ends = started + (limits.deadline - started) * (isFirst ? FIRST_TURNS_SHARE : 1);
    for (const [at, part] of undecided.entries()) {
      const now = performance.now();
      limits.beginTurn(now + Math.max(0, ends - now) / (undecided.length - at));
      if (limits.interrupted()) return;
      search(model, part, isAlone ? Number.POSITIVE_INFINITY : steps, limits);
      part.ms += performance.now() - now;
      // Another turn would not give this key any more time.
      if (part.result === null && limits.isTurnOver && !isFirst) part.cause ??= 'time';
      if (part.result !== null) {
        part.result = { ...part.result, ms: part.ms };
        options.onDecided?.(part.result);
        if (part.result.outcome === 'violation') {
          limits.keepTimeToExplain();
          if (options.stopAtViolation === true) limits.exceeded ??= 'not reached';
        }
      }
      limits.onLook?.();
      if (limits.exceeded !== null) return;
    }
    undecided = undecided.filter((part) => part.result === null && part.cause === null);
  }
};

const search = <S, I, O>(model: Model<S, I, O>, part: Part<I, O>, turnSteps: number, limits: Limits): void => {
  const { key, operations } = part;
  const tables = operations.length * BYTES_PER_OPERATION;
  if (tables > limits.memoryMax) {
    part.cause = 'memory';
    return;
  }
  const timeline = layOut(operations);
  const search = withRefuter(model, timeline, model.specialised?.(timeline) ?? generalSearch(model, timeline));
  const before = part.steps;
  let status: SearchStatus = 'more';
  while (status === 'more' && search.steps < turnSteps && !limits.isOver) {
    status = search.advance(Math.min(SLICE_STEPS, limits.stepsLeft), limits.interrupted);
    const isAllowed = limits.spend(before + search.steps - part.steps);
    part.steps = before + search.steps;
    part.method = search.method;
    if (tables + search.memoryBytes > limits.memoryMax) part.cause = 'memory';
    // Discard a result found after a limit was exceeded.
    if (!isAllowed || part.cause !== null) return;
  }
  if (status === 'more') return;
  const isPass = status === 'pass';
  part.result = {
    key,
    outcome: status,
    method: search.method,
    operations: operations.length,
    linearization: isPass ? idsOf(search.linearization(), timeline.operations) : null,
    violation: null,
    unknown: null,
    concurrencyMax: timeline.concurrencyMax,
    steps: part.steps,
    ms: 0,
  };
  if (isPass) return;
  part.timeline = timeline;
  part.found = { furthestEvent: search.furthestEvent, witness: search.witness?.() ?? null };
};

/** Uses a loop because `Array.from` is ten times slower on a million elements. */
const idsOf = (
  order: ArrayLike<number>,
  operations: readonly CheckOperation<unknown, unknown>[],
): readonly number[] => {
  const ids = new Array<number>(order.length);
  for (let at = 0; at < order.length; at++) ids[at] = operations[order[at]!]!.id;
  return ids;
};

const explain = <S, I, O>(
  model: Model<S, I, O>,
  parts: readonly Part<I, O>[],
  { explainMax = EXPLAIN_MAX, timeMs, signal }: CheckOptions,
  started: number,
): void => {
  const violations = parts.filter(({ result }) => result?.outcome === 'violation').slice(0, explainMax);
  for (const [at, part] of violations.entries()) {
    const before = performance.now();
    const timeLeft = timeMs === undefined ? undefined : Math.max(0, started + timeMs - before);
    const violation = explainViolation(model, part.timeline!, part.found!, {
      ...(timeLeft === undefined ? {} : { timeMs: timeLeft / (violations.length - at) }),
      ...(signal === undefined ? {} : { signal }),
    });
    part.result = { ...part.result!, violation, ms: part.ms + performance.now() - before };
  }
};

export const summary = (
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
export const progressReporter = (
  partitions: number,
  results: () => readonly Pick<PartitionResult, 'outcome' | 'steps'>[],
  { onProgress }: CheckOptions,
  started: number,
): (() => void) => {
  let last = Number.NEGATIVE_INFINITY;
  return () => {
    const now = performance.now();
    if (onProgress === undefined || now - last < PROGRESS_EVERY_MS) return;
    last = now;
    const known = results();
    onProgress({
      partitions,
      decided: known.filter(({ outcome }) => outcome !== 'unknown').length,
      violations: known.filter(({ outcome }) => outcome === 'violation').length,
      steps: known.reduce((sum, { steps }) => sum + steps, 0),
      ms: now - started,
    });
  };
};
