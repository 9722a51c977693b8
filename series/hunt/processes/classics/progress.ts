/** Which classic scenarios a hunt still owes, and what its pass must say about them. */

import type { Tally } from '../../../tally.ts';
import type { Hunt } from '../../hunt.ts';
import { expectedMs } from '../trial-length.ts';
import { CLASSIC_NAMES, type ClassicName } from './scenarios.ts';
import { CYCLE, classicTrial, type SeedTrial } from './seeds.ts';

/** A fault may be unable to reach the system, and must not take over the hunt. */
const TRIES_MAX = 2;
/** From this overhead on, one trial with several scenarios is cheaper than a start for each. */
const SLOW_OVERHEAD_MS = 5000;
const BUDGET = { margin: 1.25, stepMs: 10_000 };

const outcomesOf = (tally: Tally, name: ClassicName) => tally.classics.get(name) ?? [];
const isDone = (tally: Tally, name: ClassicName): boolean =>
  outcomesOf(tally, name).some((outcome) => outcome === 'pass' || outcome === 'violation');

/** The trial that should run next, if any of these is still owed. */
export function nextClassic<T extends SeedTrial>(
  waiting: readonly T[],
  running: readonly T[],
  tally: Tally,
): T | undefined {
  const isOwed = (name: ClassicName): boolean =>
    !isDone(tally, name) &&
    outcomesOf(tally, name).length < TRIES_MAX &&
    !running.some(({ names }) => names.includes(name));
  const tries = (name: ClassicName): number => outcomesOf(tally, name).length;
  // One scenario that proves nothing spoils the others in its trial, so second tries are single.
  const maySharePlace = (name: ClassicName): boolean =>
    tally.overheadMs >= SLOW_OVERHEAD_MS && isOwed(name) && tries(name) === 0;
  for (const name of CLASSIC_NAMES.filter(isOwed).sort((a, b) => tries(a) - tries(b))) {
    const fitting = waiting.filter(({ names }) => names.includes(name));
    const trial =
      fitting.find(({ names }) => names.length > 1 && names.every(maySharePlace)) ??
      fitting.find(({ names }) => names.length === 1);
    if (trial !== undefined) return trial;
  }
  return undefined;
}

export interface ClassicsResult {
  readonly tested: readonly ClassicName[];
  /** These ran, but in no trial that came to a pass or a violation. */
  readonly inconclusive: readonly ClassicName[];
  readonly missed: readonly ClassicName[];
  /** Enough for all of them, even one at a time. Null unless some were missed. */
  readonly budgetMs: number | null;
}

/** Null for a hunt in the simulator. Scenarios that the system or the hunt's faults rule out are in no list. */
export function classicsOf(hunt: Hunt, tally: Tally): ClassicsResult | null {
  if (hunt.kind !== 'processes') return null;
  const plan = { ...hunt.plan, timeMs: null };
  const trials = Array.from({ length: CYCLE }, (_, seed) => classicTrial(seed, hunt.hunted, plan) ?? []).flat();
  const singles = CLASSIC_NAMES.flatMap((name) => trials.find(({ names }) => names.join() === name) ?? []);
  const possible = singles.flatMap(({ names }) => names);
  const missed = possible.filter((name) => outcomesOf(tally, name).length === 0);
  const { overheadMs, planningMs = tally.effort.wallMs } = tally;
  const sumMs = singles.reduce((sum, { spec }) => sum + expectedMs(spec, overheadMs) + overheadMs, planningMs);
  // A trial that had to be stopped shows that the system is slower than expected.
  const neededMs = sumMs + (tally.stopped.length > 0 ? tally.effort.wallMs : 0);
  return {
    tested: possible.filter((name) => isDone(tally, name)),
    inconclusive: possible.filter((name) => !isDone(tally, name) && !missed.includes(name)),
    missed,
    budgetMs: missed.length === 0 ? null : Math.ceil((BUDGET.margin * neededMs) / BUDGET.stepMs) * BUDGET.stepMs,
  };
}

/**
 * The sentences that limit a pass, without capitals or full stops. `remedy` words a budget such as "90s" for the
 * command.
 */
export function describeClassics(hunt: Hunt, tally: Tally, remedy: (budget: string) => string): string[] {
  const { missed = [], inconclusive = [], budgetMs = null } = classicsOf(hunt, tally) ?? {};
  return [
    ...(budgetMs === null
      ? []
      : [`no time for the classic scenarios (${missed.join(', ')}): ${remedy(`${budgetMs / 1000}s`)}`]),
    ...(inconclusive.length === 0 ? [] : [`classic scenarios that proved nothing: ${inconclusive.join(', ')}`]),
  ];
}
