/**
 * Puts the trials of aged stores between the seeds of a hunt. They are jobs of their own, so they spread over threads
 * and workers, and the budget can end the hunt between any two.
 *
 * Their order must not depend on which trial ends first. So the result of each is read a fixed number of jobs after its
 * start, and the hunt waits for it there.
 */

import { isCounted } from '../../purposes.ts';
import type { JobExecutor } from '../../series.ts';
import type { TrialSummary } from '../../summary.ts';
import { buildSeedSpec, type Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import type { PlannedHunt } from '../scenarios/generator.ts';
import type { SeedBatch } from '../seed-executor.ts';
import { hasBranches } from '../servers/seed-spec.ts';
import { type AgedTrial, Exploration } from './exploration.ts';
import { describeAgedStore, planStage, STAGE_WRITES } from './plans.ts';
import { countWrites, type Step } from './steps.ts';

/** A branch takes a fraction of the time of a seed, so they get about half of the hunt while they try something new. */
const BRANCHES_PER_SEED = { untried: 4, repeated: 1 };
const DISTANCE = { min: 3, share: 0.125, writesPerJob: 1000 };
/** Without its image, a branch runs all its steps on a store that may be slow. */
const SLOW_MS = { step: 5000, write: 30 };

interface OpenTrial {
  readonly trial: AgedTrial;
  /** The position of the job before which its result is read. */
  readonly dueAt: number;
  result?: { readonly summary: TrialSummary | undefined; readonly ms: number };
}

/** How much longer than its seed a branch may take by design. */
export const estimateBranchMs = (steps: readonly Step[] = []): number =>
  steps.length * SLOW_MS.step + countWrites(steps) * SLOW_MS.write;

export class AgedJobs implements IterableIterator<SeedBatch> {
  readonly #hunt: Hunt & PlannedHunt;
  readonly #seeds: Iterator<SeedBatch>;
  readonly #tally: HuntTally;
  readonly #exploration: Exploration;
  readonly #open = new Map<SeedBatch, OpenTrial>();
  #position = 0;
  #branchesSinceSeed = 0;

  constructor(hunt: Hunt & PlannedHunt, seeds: Iterable<SeedBatch>, tally: HuntTally, budgetMs: number) {
    this.#hunt = hunt;
    this.#seeds = seeds[Symbol.iterator]();
    this.#tally = tally;
    this.#exploration = new Exploration(budgetMs);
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

  #chooseJob(): SeedBatch | undefined {
    const exploration = this.#exploration;
    // With `--scenario`, each store is explored to its end.
    const isAlone = this.#hunt.scenario !== undefined;
    while (isAlone && !exploration.hasUntried && this.#open.size > 0) if (!this.#readOldestResult()) return undefined;
    const branchesMax = exploration.hasUntried
      ? isAlone
        ? Infinity
        : BRANCHES_PER_SEED.untried
      : isAlone
        ? 0
        : BRANCHES_PER_SEED.repeated;
    const trial = this.#branchesSinceSeed < branchesMax ? exploration.takeNext() : undefined;
    if (trial !== undefined) {
      this.#branchesSinceSeed++;
      return this.#track({ from: trial.store.seed, count: 1, branch: trial.steps }, trial);
    }
    const { done, value: job } = this.#seeds.next();
    if (done) return undefined;
    this.#branchesSinceSeed = 0;
    if (!hasBranches(job.from, this.#hunt)) return job;
    const store = describeAgedStore(buildSeedSpec(job.from, this.#hunt), this.#hunt.plan.faults);
    return this.#track(job, { store, steps: planStage(store, 0), stage: 0 });
  }

  #track(job: SeedBatch, trial: AgedTrial): SeedBatch {
    const { min, share, writesPerJob } = DISTANCE;
    const distance = Math.max(min, share * this.#position) + (STAGE_WRITES[trial.stage ?? 0] ?? 0) / writesPerJob;
    this.#open.set(job, { trial, dueAt: this.#position + Math.floor(distance) });
    return job;
  }

  /** False if one is still missing. */
  #readDueResults(): boolean {
    return [...this.#open].every(([job, { dueAt }]) => dueAt > this.#position || this.#readResult(job));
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
