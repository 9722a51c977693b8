/**
 * The loop of a hunt: runs the jobs that a search (search/) chooses as one series, until a trial shows a violation or a
 * limit is reached. driver.ts calls this for each world of a hunt.
 */

import { because } from '../../history/reasons/reason.ts';
import { SEED_MAX } from '../../runtime/draw.ts';
import { isSimulated } from '../../world/name.ts';
import { isCounted } from '../purposes.ts';
import type { FollowUp } from '../series.ts';
import { type JobExecutor, runSeries, type SeriesOptions } from '../series.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../summary.ts';
import { AgedSearch, estimateBranchMs } from './aged/search.ts';
import { GRACE_MS, withCutoff } from './budget.ts';
import { metUnstatedLimit } from './first-shapes.ts';
import type { Hunt } from './hunt.ts';
import type { HuntTally } from './hunt-tally.ts';
import { aged } from './scenarios/aged.ts';
import { ProcessSearch } from './search/processes.ts';
import type { Search } from './search/search.ts';
import { searchInOrder } from './search/search.ts';
import { ServerSearch } from './search/servers.ts';
import { computePlannedMs } from './search/trial-length.ts';
import type { SeedExecutor } from './seed-executor.ts';
import type { SeedBatch } from './seed-spec.ts';
import { buildSeedSpec } from './seed-spec.ts';

export interface HuntLimits
  extends Pick<SeriesOptions, 'signal' | 'budgetMs' | 'onProgress' | 'onTrial' | 'isHopeless' | 'followUp'> {
  readonly from: number;
  /** Null means no limit. */
  readonly seedsMax: number | null;
  /** Which violations end the hunt. Default: all. */
  readonly endsAt?: ((find: TrialSummary) => boolean) | undefined;
  readonly keepGoing?: boolean;
  /** Whether the budget of the whole hunt is enough to age a store. */
  readonly isLong?: boolean;
  /** Whether the follow-up may wait for an aged store. A night's ids need the proved cause of each find. */
  readonly findsCanWait?: boolean;
  /** Stops the trials that still run well after the budget. Unlike `signal`, it is no interruption. */
  readonly cutoff?: AbortSignal | undefined;
  readonly tally: HuntTally;
  /** On a queue's worker: the only job to run, as the sender has made it. */
  readonly job?: SeedBatch | undefined;
}

export async function runSeeds(hunt: Hunt, seedExecutor: SeedExecutor, limits: HuntLimits): Promise<HuntTally> {
  const { keepGoing = false, endsAt = () => true, tally, followUp, findsCanWait, cutoff } = limits;
  const search = createSearch(hunt, seedExecutor, limits);
  const isFirstPart = tally.trials === 0;
  const executor = cutoff === undefined ? seedExecutor : applyCutoff(cutoff, hunt, seedExecutor, limits);
  const firstSeeds: number[] = [];
  const run: SeedExecutor['run'] = async (job, signals) => {
    const seedCount = job.branch ? 0 : job.count;
    for (let offset = 0; offset < seedCount && firstSeeds.length < BROKEN_SEEDS_MAX[hunt.kind]; offset++)
      firstSeeds.push(job.from + offset);
    let startedAt = performance.now();
    const onTaken = (): void => {
      startedAt = performance.now();
      signals.onTaken?.();
    };
    const trials = await executor.run(job, { ...signals, onTaken });
    const ms = performance.now() - startedAt;
    for (const { scenario } of trials.filter(isCounted))
      if (scenario !== undefined) tally.addToScenario(scenario, { ms: ms / job.count });
    return search.learn?.(job, trials, ms) ?? trials;
  };
  // A series asks again whenever a job has ended, even after `done`.
  const jobs: IterableIterator<SeedBatch> = {
    [Symbol.iterator]: () => jobs,
    next() {
      const value = search.next();
      return value === null ? { done: true, value } : { done: false, value };
    },
  };
  await runSeries(
    jobs,
    { capacity: () => executor.capacity(), run },
    {
      isHopeless: () =>
        (isFirstPart && areFirstSeedsBroken(hunt, firstSeeds, tally)) ||
        (!keepGoing && metUnstatedLimit(tally.brokenOrUnknown)),
      ...limits,
      followUp: followUp && findsCanWait ? postponeWhileUrgent(followUp, search) : followUp,
      // An experiment on the last simulated find must not take the processes' share.
      jobsMin: isSimulated(hunt) ? 0 : 1,
      // A failure on processes may not recur, so there is no point in waiting for a lower seed.
      // Nor should one slow batch on a queue hold up the count of a hunt that keeps going.
      inOrder: isSimulated(hunt) && (!keepGoing || seedExecutor.seedsPerJob === 1),
      endsAt: (trial) => trial.outcome === 'violation' && !keepGoing && endsAt(trial),
    },
  );
  return tally;
}

function createSearch(hunt: Hunt, { seedsPerJob, startMs = 0 }: SeedExecutor, limits: HuntLimits): Search {
  const { from, seedsMax, tally, job, isLong } = limits;
  const budgetMs = limits.budgetMs ?? Infinity;
  const range = { from, end: Math.min(from + (seedsMax ?? Infinity), SEED_MAX + 1) };
  if (hunt.kind === 'processes') return new ProcessSearch(hunt, { ...range, tally, budgetMs, startMs });
  if (hunt.kind !== 'servers') return searchInOrder(range, seedsPerJob);
  if (job !== undefined) {
    const jobs = [job];
    return { next: () => jobs.pop() ?? null };
  }
  if (hunt.scenario === aged.name) return new AgedSearch(hunt, { ...range, tally, budgetMs });
  const ages = isLong && hunt.scenario === undefined && aged.suits?.(hunt);
  return new ServerSearch(hunt, { ...range, tally, ageingBudgetMs: ages ? budgetMs : null });
}

const postponeWhileUrgent = (followUp: FollowUp, search: Search): FollowUp => ({
  get backlog() {
    return followUp.backlog;
  },
  get wantsMore() {
    return followUp.wantsMore;
  },
  listNew: () => followUp.listNew(),
  catchUp: async () => (search.isUrgent ? followUp.listNew() : followUp.catchUp()),
});

/**
 * Wraps the executor to abort its jobs at the cutoff. One that may be hanging, although others have ended, is unknown.
 * A hosted node's trial takes milliseconds, unless the node loops. Any other trial may be late because the machine is
 * busy, so it must have overrun its plan by half of the budget. Otherwise it is only a gap.
 */
function applyCutoff(
  cutoff: AbortSignal,
  hunt: Hunt,
  executor: JobExecutor<SeedBatch>,
  { tally, budgetMs }: HuntLimits,
): JobExecutor<SeedBatch> {
  const allowedMs = ({ from, branch }: SeedBatch): number => {
    if (hunt.kind === 'hosted') return 0;
    const plannedMs =
      hunt.kind === 'processes'
        ? computePlannedMs(buildSeedSpec(from, hunt), tally.overheadMs)
        : GRACE_MS + estimateBranchMs(branch);
    return plannedMs + (budgetMs ?? Infinity) / 2;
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
        if (hasResult && ranMs > allowedMs(job))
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
