/**
 * Puts the trials of aged stores between the seeds of a hunt. They are jobs of their own, so they spread over threads
 * and workers, and the budget can end the hunt between any two.
 *
 * A hunt of certain seeds, or of this scenario alone, must repeat, so the order of its trials must not depend on which
 * ends first. It reads each result a fixed number of jobs after the trial's start, and waits for it there. A hunt that
 * only its budget ends reads each result as soon as it is there.
 */

import { isCounted } from '../../purposes.ts';
import type { FollowUp, JobExecutor } from '../../series.ts';
import type { TrialSummary } from '../../summary.ts';
import { buildSeedSpec, type Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import type { PlannedHunt } from '../scenarios/generator.ts';
import type { SeedBatch } from '../seed-executor.ts';
import { hasBranches } from '../servers/seed-spec.ts';
import { type AgedTrial, Exploration } from './exploration.ts';
import { describeAgedStore, planStage, STAGE_WRITES } from './plans.ts';
import { type AgedStep, countWrites } from './steps.ts';

/**
 * How many branches follow each seed. While they are promising, a long hunt gives them most of its time. Later, those
 * that still try something new get about as much as the seeds.
 */
const BRANCHES_PER_SEED = { min: 2, max: 24, untried: 5, repeated: 1 };
/**
 * The time of all threads together from which a hunt counts as long: about what ten minutes leave for the simulator. A
 * shorter one seldom gets to the branches of its last stage, so it leaves more to the seeds, whose faults are cheaper.
 */
const LONG_HUNT_MS = 450_000;
const DISTANCE = { min: 3, share: 0.125, writesPerJob: 1000 };
/** Without its image, a branch runs all its steps on a store that may be slow. */
const SLOW_MS = { step: 5000, write: 30 };

interface AgedLimits {
  readonly tally: HuntTally;
  readonly budgetMs?: number | null | undefined;
  readonly seedsMax: number | null;
  readonly threads: number;
}

interface OpenTrial {
  readonly trial: AgedTrial;
  /** The position of the job before which its result is read. */
  readonly dueAt: number;
  result?: { readonly summary: TrialSummary | undefined; readonly ms: number };
}

/** How much longer than its seed a branch may take by design. */
export const estimateBranchMs = (steps: readonly AgedStep[] = []): number =>
  steps.length * SLOW_MS.step + countWrites(steps) * SLOW_MS.write;

export class AgedJobs implements IterableIterator<SeedBatch> {
  readonly #hunt: Hunt & PlannedHunt;
  readonly #seeds: Iterator<SeedBatch>;
  readonly #tally: HuntTally;
  readonly #exploration: Exploration;
  readonly #open = new Map<SeedBatch, OpenTrial>();
  readonly #branchesPerSeed: number;
  readonly #mustRepeat: boolean;
  #position = 0;
  #branchesSinceSeed = 0;

  constructor(hunt: Hunt & PlannedHunt, seeds: Iterable<SeedBatch>, limits: AgedLimits) {
    const { tally, seedsMax, threads } = limits;
    const budgetMs = limits.budgetMs ?? Infinity;
    this.#mustRepeat = hunt.scenario !== undefined || seedsMax !== null;
    this.#hunt = hunt;
    this.#seeds = seeds[Symbol.iterator]();
    this.#tally = tally;
    const share = Math.min(1, (budgetMs * threads) / LONG_HUNT_MS);
    this.#exploration = new Exploration(this.#mustRepeat ? budgetMs : share * budgetMs);
    const { min, max } = BRANCHES_PER_SEED;
    this.#branchesPerSeed = seedsMax === null ? Math.max(min, Math.round(max * share ** 2)) : min;
  }

  [Symbol.iterator](): this {
    return this;
  }

  /** It is also `done` while it waits for a result. A series asks again whenever a job has ended. */
  next(): IteratorResult<SeedBatch> {
    const job = this.#readDueResults() ? this.#chooseJob() : undefined;
    if (job !== undefined) this.#position++;
    return job === undefined ? { done: true, value: undefined } : { done: false, value: job };
  }

  wrap(executor: JobExecutor<SeedBatch>): JobExecutor<SeedBatch> {
    return {
      capacity: () => executor.capacity(),
      run: async (job, signals) => {
        const open = this.#open.get(job);
        if (open === undefined) return executor.run(job, signals);
        let startedAt = performance.now();
        const onTaken = (): void => {
          startedAt = performance.now();
          signals.onTaken?.();
        };
        const trials = await executor.run(job, { ...signals, onTaken });
        const summary = trials.findLast(isCounted);
        open.result = { summary, ms: performance.now() - startedAt };
        if (summary !== undefined) this.#exploration.count(open.trial, summary);
        this.#tally.ageing = this.#exploration.coverage;
        return trials.map(({ changes: _, ...trial }) => ({ ...trial, ...(job.branch && { isBranch: true }) }));
      },
    };
  }

  /**
   * Storing a find and proving its cause take many runs that no image fits, and the hunt stands still for them.
   * That could use up the budget before the store has aged, so they wait.
   */
  postpone(followUp: FollowUp): FollowUp {
    const isPromising = (): boolean =>
      this.#exploration.isPromising || [...this.#open.values()].some(({ trial }) => trial.stage !== undefined);
    return {
      get backlog() {
        return followUp.backlog;
      },
      get wantsMore() {
        return followUp.wantsMore;
      },
      catchUp: async () => (isPromising() ? undefined : followUp.catchUp()),
    };
  }

  #chooseJob(): SeedBatch | undefined {
    const exploration = this.#exploration;
    // With `--scenario`, each store is explored to its end.
    const isAlone = this.#hunt.scenario !== undefined;
    while (isAlone && !exploration.hasUntried && this.#open.size > 0) if (!this.#readOldestResult()) return undefined;
    const trial = this.#branchesSinceSeed < this.#countBranchesPerSeed() ? exploration.takeNext() : undefined;
    if (trial !== undefined) {
      this.#branchesSinceSeed++;
      return this.#track({ from: trial.store.seed, count: 1, branch: trial.steps }, trial);
    }
    const { done, value: job } = this.#seeds.next();
    if (done) return undefined;
    this.#branchesSinceSeed = 0;
    if (!hasBranches(job.from, this.#hunt)) return job;
    // The check of the clients takes many trials, and would only say the same again.
    if (this.#tally.clientsKeepState && !this.#mustRepeat) return this.#chooseJob();
    const store = describeAgedStore(buildSeedSpec(job.from, this.#hunt), this.#hunt.plan.faults);
    return this.#track(job, { store, steps: planStage(store, 0), stage: 0 });
  }

  #countBranchesPerSeed(): number {
    const { hasUntried, isPromising } = this.#exploration;
    if (this.#hunt.scenario !== undefined) return hasUntried ? Infinity : 0;
    if (!hasUntried) return BRANCHES_PER_SEED.repeated;
    return isPromising ? this.#branchesPerSeed : Math.min(this.#branchesPerSeed, BRANCHES_PER_SEED.untried);
  }

  #track(job: SeedBatch, trial: AgedTrial): SeedBatch {
    const { min, share, writesPerJob } = DISTANCE;
    const distance = Math.max(min, share * this.#position) + (STAGE_WRITES[trial.stage ?? 0] ?? 0) / writesPerJob;
    this.#open.set(job, { trial, dueAt: this.#position + Math.floor(distance) });
    return job;
  }

  /** False if one is still missing. */
  #readDueResults(): boolean {
    if (this.#mustRepeat)
      return [...this.#open].every(([job, { dueAt }]) => dueAt > this.#position || this.#readResult(job));
    for (const job of this.#open.keys()) this.#readResult(job);
    return true;
  }

  #readOldestResult(): boolean {
    const [job] = this.#open.keys();
    return job !== undefined && this.#readResult(job);
  }

  #readResult(job: SeedBatch): boolean {
    const { trial, result } = this.#open.get(job) as OpenTrial;
    if (result === undefined) return false;
    if (result.summary !== undefined) this.#exploration.learnFrom(trial, result.summary, result.ms);
    this.#open.delete(job);
    return true;
  }
}
