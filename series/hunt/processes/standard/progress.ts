/**
 * A hunt on real processes runs the standard scenarios (scenarios.ts), such as a partitioned leader, before its random
 * ones. This file chooses the next one for the seed scheduler. At the end, it reports those that were missed or
 * inconclusive, and the budget that all would need.
 */

import type { Hunt } from '../../hunt.ts';
import type { HuntTally } from '../../hunt-tally.ts';
import { estimateMainPhaseMs } from '../trial-length.ts';
import { STANDARD_SCENARIO_NAMES, type StandardScenarioName } from './scenarios.ts';
import { buildStandardTrial, type SeedTrial, STANDARD_SEED_PERIOD } from './seeds.ts';

/** A fault may be unable to reach the system, and must not take over the hunt. */
const TRIES_MAX = 2;
/** From this overhead on, one trial with several scenarios is cheaper than a start for each. */
const SLOW_OVERHEAD_MS = 5000;
/** The suggested budget is the estimate times `margin`, rounded up to a multiple of `stepMs`. */
const SUGGESTED_BUDGET = { margin: 1.25, stepMs: 10_000 };

const outcomesOf = (tally: HuntTally, name: StandardScenarioName) => tally.standardOutcomes.get(name) ?? [];
const isDone = (tally: HuntTally, name: StandardScenarioName): boolean =>
  outcomesOf(tally, name).some((outcome) => outcome === 'pass' || outcome === 'violation');

/** Chooses a waiting trial with a standard scenario that is still untested, if there is one. */
export function chooseStandardTrial<T extends SeedTrial>(
  waiting: readonly T[],
  running: readonly T[],
  tally: HuntTally,
): T | undefined {
  const isPending = (name: StandardScenarioName): boolean =>
    !isDone(tally, name) &&
    outcomesOf(tally, name).length < TRIES_MAX &&
    !running.some(({ names }) => names.includes(name));
  const tries = (name: StandardScenarioName): number => outcomesOf(tally, name).length;
  // One inconclusive scenario makes its whole trial inconclusive, so on a second try each runs alone.
  const canShareTrial = (name: StandardScenarioName): boolean =>
    tally.overheadMs >= SLOW_OVERHEAD_MS && isPending(name) && tries(name) === 0;
  for (const name of STANDARD_SCENARIO_NAMES.filter(isPending).sort((a, b) => tries(a) - tries(b))) {
    const candidates = waiting.filter(({ names }) => names.includes(name));
    const trial =
      candidates.find(({ names }) => names.length > 1 && names.every(canShareTrial)) ??
      candidates.find(({ names }) => names.length === 1);
    if (trial !== undefined) return trial;
  }
  return undefined;
}

export interface StandardCoverage {
  readonly tested: readonly StandardScenarioName[];
  /** These ran, but in no trial that came to a pass or a violation. */
  readonly inconclusive: readonly StandardScenarioName[];
  readonly missed: readonly StandardScenarioName[];
  /** Enough for all of them, even one at a time. Null unless some were missed. */
  readonly budgetMs: number | null;
}

/** Null in the simulator, and with `--scenario`. Those that the system or the hunt's faults rule out are in no list. */
export function computeStandardCoverage(hunt: Hunt, tally: HuntTally): StandardCoverage | null {
  if (hunt.kind !== 'processes' || hunt.scenario !== undefined) return null;
  const plan = { ...hunt.plan, timeMs: null };
  const trials = Array.from(
    { length: STANDARD_SEED_PERIOD },
    (_, seed) => buildStandardTrial(seed, { ...hunt, plan }) ?? [],
  ).flat();
  const singles = STANDARD_SCENARIO_NAMES.flatMap((name) => trials.find(({ names }) => names.join() === name) ?? []);
  const possible = singles.flatMap(({ names }) => names);
  const missed = possible.filter((name) => outcomesOf(tally, name).length === 0);
  const { overheadMs, planningMs = tally.effort.wallMs } = tally;
  const sumMs = singles.reduce((sum, { spec }) => sum + estimateMainPhaseMs(spec, overheadMs) + overheadMs, planningMs);
  // A trial that had to be stopped shows that the system is slower than expected.
  const neededMs = sumMs + (tally.stopped.length > 0 ? tally.effort.wallMs : 0);
  return {
    tested: possible.filter((name) => isDone(tally, name)),
    inconclusive: possible.filter((name) => !isDone(tally, name) && !missed.includes(name)),
    missed,
    budgetMs:
      missed.length === 0
        ? null
        : Math.ceil((SUGGESTED_BUDGET.margin * neededMs) / SUGGESTED_BUDGET.stepMs) * SUGGESTED_BUDGET.stepMs,
  };
}
