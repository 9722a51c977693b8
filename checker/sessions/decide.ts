/**
 * Decides a weaker promise by search. The problem is NP-complete, but real histories are easy in two ways: an order, if
 * there is one, is near the order in time, and a contradiction usually lies among a few operations near the place where
 * the search gets stuck.
 */

import type { WeakConsistency } from '../expectations.ts';
import type { Limits } from '../porcupine-ts/src/limits.ts';
import { minimalWitness } from '../porcupine-ts/src/search/quick-xplain.ts';
import { beamSearch } from './beam.ts';
import { suspectsAfter } from './deadlock.ts';
import { replays } from './replay.ts';
import { type Failure, type Searched, search, UNBOUNDED } from './search.ts';
import { type Numbered, type Registers, type Step, stepsOf } from './steps.ts';

export const EFFORT_MIN = 4;
const BOUNDS = [
  { overtaking: 0, delay: 60 },
  { ...UNBOUNDED, overtaking: 0 },
  { ...UNBOUNDED, overtaking: 30 },
  UNBOUNDED,
];
/** Making a core small may take this many steps of the search. */
const SHRINKING_STEPS = 1_000_000;

/** `broken` has operations that have no order, whatever the others do. */
export type Decision = 'kept' | 'undecided' | { readonly broken: readonly Numbered[] };

export function decide(promise: WeakConsistency, registers: Registers, effort: number, limits: Limits): Decision {
  const steps = stepsOf(promise, registers);
  const certified = (order: readonly Step[] | null): Decision =>
    order !== null && replays(order, steps, registers) ? 'kept' : 'undecided';
  const failures: Failure[] = [];
  for (const bounds of BOUNDS) {
    const searched = search(steps, registers, bounds, effort, limits);
    if ('order' in searched) return certified(searched.order);
    failures.push(searched);
  }
  const { deadEnd } = failures.reduce((furthest, one) => (one.reached > furthest.reached ? one : furthest));
  const suspects = suspectsAfter(deadEnd, steps, registers);
  const broken =
    brokenNear(suspects, promise, registers, effort, limits) ?? (failures.some(isRejected) ? registers.all : null);
  if (broken !== null) return { broken };
  return effort === EFFORT_MIN ? 'undecided' : certified(beamSearch(steps, registers, effort, limits));
}

/**
 * Looks for a contradiction in growing windows around the suspects, and then at the end, where no later write can
 * explain a read.
 */
function brokenNear(
  suspects: readonly Step[],
  promise: WeakConsistency,
  registers: Registers,
  effort: number,
  limits: Limits,
): Numbered[] | null {
  const { all } = registers;
  const suspected = new Set(suspects.map(({ operation }) => operation));
  const places = all.flatMap(({ operation }, at) => (suspected.has(operation) ? at : []));
  for (const centres of [places, [all.length]])
    for (let radius = 0; 2 * radius < all.length && !limits.isOver; radius = 2 * radius + 3) {
      const near = all.filter((_, at) => centres.some((centre) => Math.abs(at - centre) <= radius));
      const searched = searchAmong(near, promise, registers, effort, limits);
      if (isRejected(searched)) return near;
      if (!('order' in searched)) break;
    }
  return null;
}

/** Drops the operations that a contradiction does not need, as far as the limits allow. */
export function coreOf(
  broken: readonly Numbered[],
  promise: WeakConsistency,
  registers: Registers,
  limits: Limits,
): readonly Numbered[] {
  const stepsLeft = limits.stepsLeft - SHRINKING_STEPS;
  return minimalWitness(
    broken,
    (some) => isRejected(searchAmong(some, promise, registers, EFFORT_MIN, limits)),
    () => limits.isOver || limits.stepsLeft < stepsLeft,
  );
}

const searchAmong = (
  kept: readonly Numbered[],
  promise: WeakConsistency,
  registers: Registers,
  effort: number,
  limits: Limits,
): Searched => search(stepsOf(promise, registers, new Set(kept)), registers, UNBOUNDED, effort, limits);

const isRejected = (searched: Searched): boolean => 'isRejected' in searched && searched.isRejected;
