/**
 * The search through aged stores, one after another. Their stages and branches are jobs of their own, so they spread
 * over threads and workers, and the budget can end the hunt between any two.
 *
 * A hunt of this scenario alone must repeat, so the order of its trials must not depend on which ends first. It reads
 * each result a fixed number of jobs after the trial's start, and waits for it there. A plain hunt reads each result as
 * soon as it is there.
 */

import { isCounted } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import type { Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import { drawAgedSpec } from '../scenarios/aged.ts';
import type { Search, SeedRange } from '../search/search.ts';
import { searchInOrder } from '../search/search.ts';
import type { SeedBatch } from '../seed-spec.ts';
import { addSpec } from '../seed-spec.ts';
import type { AgedTrial } from './exploration.ts';
import { Exploration } from './exploration.ts';
import { describeAgedStore, planStage, STAGE_WRITES } from './plans.ts';
import type { AgedStep } from './steps.ts';
import { countWrites } from './steps.ts';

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
export const estimateBranchMs = (steps: readonly AgedStep[] = []): number =>
  steps.length * SLOW_MS.step + countWrites(steps) * SLOW_MS.write;

export class AgedSearch implements Search {
  readonly #hunt: Hunt;
  readonly #seeds: Search;
  readonly #tally: HuntTally;
  readonly #exploration: Exploration;
  readonly #open = new Map<SeedBatch, OpenTrial>();
  readonly #isAlone: boolean;
  #position = 0;

  constructor(hunt: Hunt, limits: SeedRange & { readonly tally: HuntTally; readonly budgetMs: number }) {
    this.#hunt = hunt;
    this.#seeds = searchInOrder(limits, 1);
    this.#tally = limits.tally;
    this.#exploration = new Exploration(limits.budgetMs, limits.tally.crashCounts ?? {});
    this.#isAlone = hunt.scenario !== undefined;
  }

  /** Storing a find and proving its cause take many runs that no image fits, and could use up the store's time. */
  get isUrgent(): boolean {
    return this.#exploration.isPromising || this.#open.values().some(({ trial }) => trial.stage !== undefined);
  }

  next(): SeedBatch | null {
    const exploration = this.#exploration;
    for (const [job, { dueAt }] of this.#open) {
      const isDue = this.#isAlone ? dueAt <= this.#position || !exploration.hasUntried : true;
      if (isDue && !this.#readResult(job) && this.#isAlone) return null;
    }
    // Each store is explored to its end before the next begins.
    const trial = exploration.hasUntried ? exploration.takeNext() : this.#open.size === 0 && this.#beginStore();
    if (!trial) return null;
    // In a plain hunt, the store's seed has had its own trial.
    const isSeed = this.#isAlone && trial.stage === 0;
    const job = { from: trial.store.seed, count: 1, ...(!isSeed && { branch: trial.steps }) };
    const { min, share, writesPerJob } = DISTANCE;
    const distance = Math.max(min, share * this.#position) + (STAGE_WRITES[trial.stage ?? 0] ?? 0) / writesPerJob;
    this.#open.set(job, { trial, dueAt: this.#position++ + Math.floor(distance) });
    return job;
  }

  learn(job: SeedBatch, trials: readonly TrialSummary[], ms: number): readonly TrialSummary[] {
    const open = this.#open.get(job) as OpenTrial;
    const summary = trials.findLast(isCounted);
    open.result = { summary, ms };
    const counts = summary && this.#exploration.count(open.trial, summary);
    this.#tally.ageing = this.#exploration.coverage;
    return trials.map((trial) => {
      const { changes: _, crashSites, ...rest } = addSpec(trial, this.#hunt, job);
      const sites = trial === summary && counts ? { schedule: [], ...crashSites, counts } : crashSites;
      return { ...rest, ...(sites && { crashSites: sites }), ...(job.branch && { isBranch: true }) };
    });
  }

  #beginStore(): AgedTrial | null {
    const seed = this.#seeds.next()?.from;
    if (seed === undefined) return null;
    const store = describeAgedStore(drawAgedSpec(seed, this.#hunt), this.#hunt.plan.faults);
    return { store, steps: planStage(store, 0), stage: 0 };
  }

  #readResult(job: SeedBatch): boolean {
    const { trial, result } = this.#open.get(job) as OpenTrial;
    if (result === undefined) return false;
    if (result.summary !== undefined) this.#exploration.learnFrom(trial, result.summary, result.ms);
    this.#open.delete(job);
    return true;
  }
}
