/**
 * Decides by search whether register operations satisfy a weak consistency model, such as sequential consistency. The
 * problem is NP-complete (Gibbons and Korach, "Testing Shared Memories", 1997), but real histories are easy in two
 * ways: a legal order, if there is one, is close to the real-time order, and a contradiction usually lies among a few
 * operations near the point where the search gets stuck.
 *
 * So this tries depth-first searches with ever looser bounds, then looks for a violating subhistory around the furthest
 * dead end, and last tries a beam search. weak-consistency.ts calls it with growing effort.
 */

import type { WeakConsistency } from '../expectations.ts';
import type { Limits } from '../porcupine-ts/src/limits.ts';
import { findMinimalWitness } from '../porcupine-ts/src/search/quick-xplain.ts';
import { beamSearch } from './beam.ts';
import { findSuspects } from './deadlock.ts';
import { isLegalOrder } from './replay.ts';
import { type OrderNotFound, type OrderSearchResult, searchOrder, UNBOUNDED } from './search.ts';
import { buildSteps, type EncodedHistory, type EncodedOperation, type OrderStep } from './steps.ts';

/** The effort of the first attempt. Effort is the number of states that a search may visit per step to be ordered. */
export const EFFORT_MIN = 4;
/**
 * How far an order may stray from real time: how many completed steps (reads and writes) a step may overtake, and by
 * how many an indeterminate write may be delayed.
 */
const WIDENING_BOUNDS = [
  { overtaking: 0, delay: 60 },
  { ...UNBOUNDED, overtaking: 0 },
  { ...UNBOUNDED, overtaking: 30 },
  UNBOUNDED,
];
/** How many states the searches may visit in all while they shrink a violation to its core. */
const SHRINKING_STATES_MAX = 1_000_000;

/** `violating` lists operations that have no legal order, whatever the others do. */
export type ConsistencyDecision = 'satisfied' | 'undecided' | { readonly violating: readonly EncodedOperation[] };

export function decideConsistency(
  consistency: WeakConsistency,
  registers: EncodedHistory,
  effort: number,
  limits: Limits,
): ConsistencyDecision {
  const steps = buildSteps(consistency, registers);
  const certify = (order: readonly OrderStep[] | null): ConsistencyDecision =>
    order !== null && isLegalOrder(order, steps, registers) ? 'satisfied' : 'undecided';
  const failures: OrderNotFound[] = [];
  for (const bounds of WIDENING_BOUNDS) {
    const result = searchOrder(steps, registers, bounds, effort, limits);
    if ('order' in result) return certify(result.order);
    failures.push(result);
  }
  const { deadEnd } = failures.reduce((furthest, failure) => (failure.reached > furthest.reached ? failure : furthest));
  const suspects = findSuspects(deadEnd, steps, registers);
  const violating =
    findViolationNear(suspects, consistency, registers, effort, limits) ??
    (failures.some(isRejected) ? registers.all : null);
  if (violating !== null) return { violating };
  return effort === EFFORT_MIN ? 'undecided' : certify(beamSearch(steps, registers, effort, limits));
}

/**
 * Looks for a contradiction in growing windows around the suspects, and then at the end, where no later write can
 * explain a read.
 */
function findViolationNear(
  suspects: readonly OrderStep[],
  consistency: WeakConsistency,
  registers: EncodedHistory,
  effort: number,
  limits: Limits,
): EncodedOperation[] | null {
  const { all } = registers;
  const suspected = new Set(suspects.map(({ operation }) => operation));
  const positions = all.flatMap(({ operation }, at) => (suspected.has(operation) ? at : []));
  for (const centres of [positions, [all.length]])
    for (let radius = 0; 2 * radius < all.length && !limits.isOver; radius = 2 * radius + 3) {
      const nearby = all.filter((_, at) => centres.some((centre) => Math.abs(at - centre) <= radius));
      const result = searchSubhistory(nearby, consistency, registers, effort, limits);
      if (isRejected(result)) return nearby;
      if (!('order' in result)) break;
    }
  return null;
}

/** Drops the operations that a contradiction does not need, as far as the limits allow. */
export function shrinkToCore(
  violating: readonly EncodedOperation[],
  consistency: WeakConsistency,
  registers: EncodedHistory,
  limits: Limits,
): readonly EncodedOperation[] {
  const stepsLeftMin = limits.stepsLeft - SHRINKING_STATES_MAX;
  return findMinimalWitness(
    violating,
    (subset) => isRejected(searchSubhistory(subset, consistency, registers, EFFORT_MIN, limits)),
    () => limits.isOver || limits.stepsLeft < stepsLeftMin,
  );
}

const searchSubhistory = (
  subhistory: readonly EncodedOperation[],
  consistency: WeakConsistency,
  registers: EncodedHistory,
  effort: number,
  limits: Limits,
): OrderSearchResult =>
  searchOrder(buildSteps(consistency, registers, new Set(subhistory)), registers, UNBOUNDED, effort, limits);

/** Whether the search proved that there is no order, rather than giving up. */
const isRejected = (result: OrderSearchResult): boolean => 'isRejected' in result && result.isRejected;
