/**
 * Runs a range of a hunt's seeds as one series, until a trial shows a violation or a limit is reached. Hosted nodes and
 * programs take them in numerical order. Simulated servers and real processes each have a seed-order.ts, which puts the
 * most useful seeds first. driver.ts calls this for each world of a hunt.
 */

import { because } from '../../history/reasons/reason.ts';
import { SEED_MAX } from '../../runtime/draw.ts';
import { isSimulated } from '../../world/name.ts';
import { isCounted } from '../purposes.ts';
import { type JobExecutor, runSeries, type SeriesOptions } from '../series.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import { AgedJobs, estimateBranchMs } from './aged/jobs.ts';
import { GRACE_MS, withCutoff } from './budget.ts';
import { metUnstatedLimit } from './first-shapes.ts';
import { buildSeedSpec, type Hunt } from './hunt.ts';
import type { HuntTally } from './hunt-tally.ts';
import { SeedOrder } from './processes/seed-order.ts';
import { computePlannedMs } from './processes/trial-length.ts';
import type { SeedBatch, SeedExecutor } from './seed-executor.ts';
import { NOTHING_LEARNED } from './servers/learned.ts';
import { withLearning } from './servers/learning.ts';
import { orderServerSeeds } from './servers/seed-order.ts';

export interface HuntLimits
  extends Pick<SeriesOptions, 'signal' | 'budgetMs' | 'onProgress' | 'onTrial' | 'isHopeless' | 'followUp'> {
  readonly from: number;
  /** Null means no limit. */
  readonly seedsMax: number | null;
  /** Which violations end the hunt. Default: all. */
  readonly endsAt?: ((find: TrialSummary) => boolean) | undefined;
  readonly keepGoing?: boolean;
  /** Whether the follow-up may wait for an aged store. A night's ids need the proved cause of each find. */
  readonly findsCanWait?: boolean;
  /** Stops the trials that still run well after the budget. Unlike `signal`, it is no interruption. */
  readonly cutoff?: AbortSignal | undefined;
  readonly tally: HuntTally;
  /** On a queue's worker: the only job to run, as the sender has made it. */
  readonly job?: SeedBatch | undefined;
}

export async function runSeeds(hunt: Hunt, seedExecutor: SeedExecutor, limits: HuntLimits): Promise<HuntTally> {
  const { from, seedsMax, keepGoing = false, endsAt = () => true, tally, job, followUp, findsCanWait, cutoff } = limits;
  const end = Math.min(from + (seedsMax ?? Infinity), SEED_MAX + 1);
  const { jobs, executor } = !isSimulated(hunt)
    ? prioritizeSeeds(hunt, seedExecutor, end, limits)
    : { jobs: generateSimulatedJobs(hunt, from, end, seedExecutor.seedsPerJob), executor: seedExecutor };
  const isFirstPart = tally.trials === 0;
  const learning = hunt.kind === 'servers' ? withLearning(hunt, executor, job?.learned ?? NOTHING_LEARNED) : executor;
  const limited = cutoff === undefined ? learning : applyCutoff(cutoff, hunt, learning, limits);
  const firstSeeds: number[] = [];
  const run: SeedExecutor['run'] = async (seeds, signals) => {
    const seedCount = seeds.branch ? 0 : seeds.count;
    for (let offset = 0; offset < seedCount && firstSeeds.length < BROKEN_SEEDS_MAX[hunt.kind]; offset++)
      firstSeeds.push(seeds.from + offset);
    if (hunt.kind === 'servers' && seedCount > 0) tally.serverSeeds.push(seeds.from);
    let startedAt = performance.now();
    const onTaken = (): void => {
      startedAt = performance.now();
      signals.onTaken?.();
    };
    const trials = await limited.run(seeds, { ...signals, onTaken });
    for (const { scenario } of trials.filter(isCounted))
      if (scenario !== undefined) tally.addToScenario(scenario, { ms: (performance.now() - startedAt) / seeds.count });
    return trials;
  };
  const trackingExecutor = { capacity: () => limited.capacity(), run };
  // Each thread has its next job waiting.
  const threads = Math.max(1, limited.capacity() / 2);
  const aged = hunt.kind === 'servers' && !job ? new AgedJobs(hunt, jobs, { ...limits, threads }) : undefined;
  await runSeries(job?.branch ? [job] : (aged ?? jobs), aged?.wrap(trackingExecutor) ?? trackingExecutor, {
    isHopeless: () =>
      (isFirstPart && areFirstSeedsBroken(hunt, firstSeeds, tally)) ||
      (!keepGoing && metUnstatedLimit(tally.brokenOrUnknown)),
    ...limits,
    followUp: aged && followUp && findsCanWait ? aged.postpone(followUp) : followUp,
    // An experiment on the last simulated find must not take the processes' share.
    jobsMin: isSimulated(hunt) ? 0 : 1,
    // A failure on processes may not recur, so there is no point in waiting for a lower seed.
    // Nor should one slow batch on a queue hold up the count of a hunt that keeps going.
    inOrder: isSimulated(hunt) && (!keepGoing || seedExecutor.seedsPerJob === 1),
    endsAt: (trial) => trial.outcome === 'violation' && !keepGoing && endsAt(trial),
  });
  return tally;
}

function* generateSimulatedJobs(hunt: Hunt, from: number, end: number, size: number): Generator<SeedBatch> {
  if (hunt.kind === 'servers') for (const seed of orderServerSeeds(hunt, from, end)) yield { from: seed, count: 1 };
  else for (let seed = from; seed < end; seed += size) yield { from: seed, count: Math.min(size, end - seed) };
}

/** Yields seeds in the order that `SeedOrder` chooses, and wraps the executor to report each result back to it. */
function prioritizeSeeds(hunt: Hunt, seedExecutor: SeedExecutor, end: number, limits: HuntLimits) {
  const { from, tally, budgetMs } = limits;
  const range = { from, end, endsAt: performance.now() + (budgetMs ?? Infinity), startMs: seedExecutor.startMs ?? 0 };
  const order = new SeedOrder(hunt, tally, range);
  function* jobs(): Generator<SeedBatch> {
    for (let seed = order.next(); seed !== null; seed = order.next()) yield { from: seed, count: 1 };
  }
  const run: SeedExecutor['run'] = async (seeds, signals) => {
    const trials = await seedExecutor.run(seeds, signals);
    order.recordEnd(seeds.from, trials.findLast(isCounted)?.outcome);
    return trials;
  };
  return { jobs: jobs(), executor: { capacity: () => seedExecutor.capacity(), run } };
}

/**
 * Wraps the executor to abort its jobs at the cutoff. One that may be hanging, although others have ended, is unknown.
 * On processes, a trial that is past its planned time is waiting for the store. A hosted node's trial takes
 * milliseconds, unless the node loops. How long a traced trial takes is not known, so it must have taken half of the
 * budget.
 */
function applyCutoff(
  cutoff: AbortSignal,
  hunt: Hunt,
  executor: JobExecutor<SeedBatch>,
  { tally, budgetMs }: HuntLimits,
): JobExecutor<SeedBatch> {
  const plannedMs = ({ from, branch }: SeedBatch): number => {
    if (hunt.kind === 'processes') return computePlannedMs(buildSeedSpec(from, hunt), tally.overheadMs);
    return hunt.kind === 'hosted' ? 0 : (budgetMs ?? Infinity) / 2 + GRACE_MS + estimateBranchMs(branch);
  };
  // The tally lacks the results that wait for a lower seed.
  let hasResult = tally.counted > 0;
  const run: SeedExecutor['run'] = async (job, signals) => {
    const trials = await executor.run(job, signals);
    hasResult ||= trials.length > 0;
    return trials;
  };
  return withCutoff(
    { capacity: () => executor.capacity(), run },
    {
      cutoff,
      onStopped(job, ranMs) {
        if (hasResult && ranMs > plannedMs(job))
          return [summarizeWithoutVerdict({ seed: job.from, world: hunt.world }, 'unknown', because('trial-overdue'))];
        tally.noteStopped(job);
        return [];
      },
    },
  );
}

/** Simulated seeds are cheap and differ widely, so a few must be broken before the rest are given up. */
const BROKEN_SEEDS_MAX = { hosted: 3, programs: 3, servers: 3, processes: 1 };

/**
 * A system that does not start, or a file with a mistake, would break every further trial. The seeds that began first
 * decide, and not those that ended first, which depend on the number of threads.
 */
function areFirstSeedsBroken({ kind }: Hunt, firstSeeds: readonly number[], { brokenOrUnknown }: HuntTally): boolean {
  const broken = brokenOrUnknown.filter((trial) => trial.outcome === 'broken' && isCounted(trial) && !trial.isBranch);
  return broken.filter(({ seed }) => firstSeeds.includes(seed)).length >= BROKEN_SEEDS_MAX[kind];
}
