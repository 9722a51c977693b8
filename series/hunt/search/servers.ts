/**
 * The search through simulated servers. The order of its seeds depends only on their range, so it is the same on every
 * machine: the first lap begins at the start of the rotation, whatever the first seed. Each seed gets what earlier
 * seeds have learned (learned.ts).
 *
 * A long hunt also ages a store. Its trials learn from the seeds, but no seed learns from them, so each seed can still
 * be tried again without them.
 */

import { isCounted } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import { AgedSearch } from '../aged/search.ts';
import type { Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import { rotationLengthOf, slotOfSeed } from '../scenarios/table.ts';
import type { SeedBatch } from '../seed-spec.ts';
import { addSpec } from '../seed-spec.ts';
import { countSeedsToLearnFrom, learnFromTrial, NOTHING_LEARNED } from './learned.ts';
import { chooseTurnSeed } from './revisits.ts';
import type { Search, SeedRange } from './search.ts';

/** A shorter hunt seldom gets to the branches of a store's last stage, and its seeds' crashes are far cheaper. */
export const LONG_HUNT_MS = 300_000;
/** The seeds have this share of the budget to themselves, before a store ages. */
const OPENING_SHARE = 0.25;
/** The time of the aged store for each second of the seeds: while it is promising, and afterwards. */
const AGED_RATIO = { promising: 4, later: 0.5 };

interface ServerLimits extends SeedRange {
  readonly tally: HuntTally;
  /** Null if no store should age. */
  readonly ageingBudgetMs: number | null;
}

export class ServerSearch implements Search {
  readonly #hunt: Hunt;
  readonly #limits: ServerLimits;
  readonly #seeds: Iterator<number>;
  readonly #beganAt = performance.now();
  /** By position, the seeds that are not yet part of `#learned`. `trials` is set once one has ended. */
  readonly #unread: { readonly job: SeedBatch; trials?: readonly TrialSummary[] }[] = [];
  #learned = NOTHING_LEARNED;
  #readCount = 0;
  #aged: AgedSearch | undefined;
  readonly #spentMs = { aged: 0, seeds: 0 };

  constructor(hunt: Hunt, limits: ServerLimits) {
    this.#hunt = hunt;
    this.#limits = limits;
    this.#seeds = orderServerSeeds(hunt, limits);
  }

  get isUrgent(): boolean {
    return this.#aged?.isUrgent ?? false;
  }

  next(): SeedBatch | null {
    return this.#nextBranch() ?? this.#nextSeed();
  }

  learn(job: SeedBatch, trials: readonly TrialSummary[], ms: number): readonly TrialSummary[] {
    if (this.#aged !== undefined) this.#spentMs[job.branch ? 'aged' : 'seeds'] += ms;
    if (job.branch) return this.#aged?.learn(job, trials, ms) ?? trials;
    Object.assign(this.#unread.find((entry) => entry.job === job) ?? {}, { trials });
    return trials.map((trial) => addSpec(trial, this.#hunt, job));
  }

  #nextSeed(): SeedBatch | null {
    const position = this.#readCount + this.#unread.length;
    for (; this.#readCount < countSeedsToLearnFrom(position); this.#readCount++) {
      const { job, trials } = this.#unread[0] ?? {};
      if (job === undefined || trials === undefined) return null;
      const turnSeed = chooseTurnSeed(job.from, this.#hunt, job.learned ?? NOTHING_LEARNED);
      this.#learned = learnFromTrial(this.#learned, trials.findLast(isCounted), turnSeed);
      this.#unread.shift();
    }
    const { done, value: seed } = this.#seeds.next();
    if (done) return null;
    const job = { from: seed, count: 1, learned: this.#learned };
    this.#unread.push({ job });
    this.#limits.tally.serverSeeds.push(seed);
    return job;
  }

  #nextBranch(): SeedBatch | null {
    const { ageingBudgetMs: budgetMs, tally, from, end } = this.#limits;
    const usedMs = performance.now() - this.#beganAt;
    // The check of the clients takes many trials, and would only say the same again.
    if (budgetMs === null || usedMs < OPENING_SHARE * budgetMs || tally.clientsKeepState) return null;
    this.#aged ??= new AgedSearch(this.#hunt, { from, end, tally, budgetMs: budgetMs - usedMs });
    const ratio = AGED_RATIO[this.#aged.isUrgent ? 'promising' : 'later'];
    return this.#spentMs.aged <= ratio * this.#spentMs.seeds ? this.#aged.next() : null;
  }
}

export function* orderServerSeeds(hunt: Hunt, { from, end }: SeedRange): Generator<number> {
  const length = hunt.scenario === undefined ? Math.min(rotationLengthOf(hunt), end - from) : 0;
  const firstLap = Array.from({ length }, (_, offset) => from + offset);
  yield* firstLap.sort((a, b) => slotOfSeed(a, hunt) - slotOfSeed(b, hunt));
  for (let seed = from + length; seed < end; seed++) yield seed;
}
