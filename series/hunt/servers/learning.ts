/**
 * A hunt of simulated servers learns from its trials: which crash sites the store has, where it has crashed, and
 * whether it takes large values. Each seed is sent to its thread or worker together with what has been learned.
 *
 * The result must not depend on which trial ends first. So a seed learns from exactly those seeds that lie a fixed
 * distance behind it, and waits for them. That distance limits how many trials run at once, and grows with the hunt.
 */

import { z } from 'zod';
import { addCrashCounts, crashCountsSchema } from '../../../nemesis/crash-sites/counts.ts';
import { isCounted } from '../../purposes.ts';
import type { JobExecutor } from '../../series.ts';
import type { TrialSummary } from '../../summary.ts';
import type { SeedBatch } from '../seed-executor.ts';

export const learnedSchema = z.strictObject({
  trials: z.number().int().min(0),
  crashCounts: crashCountsSchema,
  refusesLargeValues: z.boolean(),
});

export type Learned = Readonly<z.output<typeof learnedSchema>>;

export const NOTHING_LEARNED: Learned = { trials: 0, crashCounts: {}, refusesLargeValues: false };

const DISTANCE = { min: 7, share: 0.25 };

/** How many of the first seeds the seed at this position learns from. */
export const countSeedsToLearnFrom = (position: number): number =>
  Math.max(0, position - Math.max(DISTANCE.min, Math.floor(DISTANCE.share * position)));

export function learnFromTrial(learned: Learned, trial: TrialSummary | undefined): Learned {
  if (trial?.crashSites === undefined) return learned;
  return {
    trials: learned.trials + 1,
    crashCounts: addCrashCounts(learned.crashCounts, trial.crashSites.counts),
    refusesLargeValues: learned.refusesLargeValues || trial.noLargeValues !== undefined,
  };
}

/** Wraps an executor whose jobs are single seeds, in order. */
export function withLearning(executor: JobExecutor<SeedBatch>, initial: Learned): JobExecutor<SeedBatch> {
  /** By position, the trials that have ended and are not yet part of `learned`. */
  const ended = new Map<number, TrialSummary | undefined>();
  let learned = initial;
  let learnedCount = 0;
  let startedCount = 0;
  const catchUp = (): boolean => {
    for (; learnedCount < countSeedsToLearnFrom(startedCount) && ended.has(learnedCount); ended.delete(learnedCount++))
      learned = learnFromTrial(learned, ended.get(learnedCount));
    return learnedCount === countSeedsToLearnFrom(startedCount);
  };
  return {
    capacity: () => (catchUp() ? executor.capacity() : 0),
    async run(seeds, signals) {
      const position = startedCount++;
      const trials = await executor.run({ ...seeds, learned }, signals);
      ended.set(position, trials.findLast(isCounted));
      return trials;
    },
  };
}
