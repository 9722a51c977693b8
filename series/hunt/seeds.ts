/** Runs a range of seeds in one world, until one shows a violation or a limit is reached. */

import { because } from '../../history/reasons/reason.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { traitsOf } from '../../world/traits.ts';
import { isCounted } from '../purposes.ts';
import { type JobExecutor, runSeries, type SeriesOptions } from '../series.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';
import { withCutoff } from './budget.ts';
import { type Hunt, huntCommandOf, slowPlanOf, specOfSeed } from './hunt.ts';
import type { Hunters, Seeds } from './hunters.ts';
import { SeedOrder } from './processes/seed-order.ts';
import { expectedMs } from './processes/trial-length.ts';

export interface HuntLimits
  extends Pick<SeriesOptions, 'signal' | 'budgetMs' | 'onProgress' | 'onTrial' | 'isHopeless'> {
  readonly from: number;
  /** Null means no limit. */
  readonly seedsMax: number | null;
  /** Which violations end the hunt. Default: all. */
  readonly endsAt?: ((find: TrialSummary) => boolean) | undefined;
  readonly keepGoing?: boolean;
  /** Stops the trials that still run well after the budget. Unlike `signal`, it is no interruption. */
  readonly cutoff?: AbortSignal | undefined;
  readonly tally: Tally;
}

export function runSeeds(hunt: Hunt, hunters: Hunters, limits: HuntLimits): Promise<Tally> {
  const { from, seedsMax, keepGoing = false, endsAt = () => true, tally } = limits;
  const end = Math.min(from + (seedsMax ?? Infinity), SEED_MAX + 1);
  const { hasRealTime, isDeterministic: repeats } = traitsOf(hunt);
  const { jobs, executor } = hasRealTime
    ? ordered(hunt, hunters, end, limits)
    : { jobs: batches(from, end, hunters.seedsPerJob), executor: hunters };
  const isFirstPart = tally.trials === 0;
  const cutoff = hunters.haveDeadline ? undefined : limits.cutoff;
  const limited = cutoff === undefined ? executor : stoppedAt(cutoff, hunt, executor, tally);
  // A short budget may skip the lowest seeds.
  let firstSeed: number | undefined;
  const run: Hunters['run'] = (seeds, signals) => {
    firstSeed ??= seeds.from;
    return limited.run(seeds, signals);
  };
  const noting = { capacity: () => limited.capacity(), run };
  return runSeries(jobs, noting, {
    isHopeless: () => isFirstPart && beganBroken(hunt, firstSeed ?? from, tally),
    ...limits,
    // A failure on processes may not recur, so there is no point in waiting for a lower seed.
    // Nor should one slow batch on a queue hold up the count of a hunt that keeps going.
    inOrder: repeats && (!keepGoing || hunters.seedsPerJob === 1),
    endsAt: (trial) => trial.outcome === 'violation' && !keepGoing && endsAt(trial),
  });
}

function* batches(from: number, end: number, size: number): Generator<Seeds> {
  for (let seed = from; seed < end; seed += size) yield { from: seed, count: Math.min(size, end - seed) };
}

/** Seeds on processes, in the order that tests most. */
function ordered(hunt: Hunt, hunters: Hunters, end: number, limits: HuntLimits) {
  const { from, tally, budgetMs } = limits;
  const range = { from, end, endsAt: performance.now() + (budgetMs ?? Infinity), startMs: hunters.startMs ?? 0 };
  const order = new SeedOrder(hunt, tally, range);
  function* jobs(): Generator<Seeds> {
    for (let seed = order.next(); seed !== null; seed = order.next()) yield { from: seed, count: 1 };
  }
  const run: Hunters['run'] = async (seeds, signals) => {
    const trials = await hunters.run(seeds, signals);
    order.ended(seeds.from, trials.findLast(isCounted)?.outcome);
    return trials;
  };
  return { jobs: jobs(), executor: { capacity: () => hunters.capacity(), run } };
}

function stoppedAt(cutoff: AbortSignal, hunt: Hunt, executor: JobExecutor<Seeds>, tally: Tally): JobExecutor<Seeds> {
  const { hasRealTime } = traitsOf(hunt);
  const code = hasRealTime ? 'budget-ended' : 'simulation-overdue';
  return withCutoff(executor, {
    cutoff,
    plannedMs: ({ from }) => (slowPlanOf(hunt) ? expectedMs(specOfSeed(from, hunt), tally.overheadMs) : 0),
    onStopped: ({ from, count }) => tally.stopped.push(...Array.from({ length: count }, (_, at) => from + at)),
    overdue({ from, count }, seconds) {
      const reason = because(code, { seconds, command: huntCommandOf(hunt, from, count) });
      return summarizeWithoutVerdict({ seed: from, world: hunt.world }, 'unknown', reason);
    },
  });
}

/** Simulated seeds are cheap and differ widely, so a few must be broken before the rest are given up. */
const BROKEN_SEEDS_MAX = { hosted: 3, programs: 3, servers: 3, processes: 1 };

/**
 * A system that does not start, or a file with a mistake, would break every further trial. The seeds that began first
 * decide, and not those that ended first, which depend on the number of threads.
 */
function beganBroken({ kind }: Hunt, from: number, { spoiled }: Tally): boolean {
  const needed = BROKEN_SEEDS_MAX[kind];
  const broken = spoiled.filter((trial) => trial.outcome === 'broken' && isCounted(trial));
  return broken.filter(({ seed }) => seed >= from && seed < from + needed).length >= needed;
}
