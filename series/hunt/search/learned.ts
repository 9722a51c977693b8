/**
 * A hunt of simulated servers learns from its trials: which crash sites the store has, and where it has crashed.
 * Each seed is sent to its thread or worker together with what has been learned.
 *
 * The result must not depend on which trial ends first. So a seed learns from exactly those seeds that lie a fixed
 * distance behind it, and waits for them. That distance limits how many trials run at once, and grows with the hunt.
 */

import { z } from 'zod';
import { addCrashCounts, crashCountsSchema, crashSiteSchema } from '../../../nemesis/crash-sites/counts.ts';
import { SEED_MAX } from '../../../runtime/draw.ts';
import type { TrialSummary } from '../../summary.ts';

export const learnedSchema = z.strictObject({
  trials: z.number().int().min(0),
  crashCounts: crashCountsSchema,
  /** For each site, a seed of the scenario that first reached it. */
  firstSeeds: z.record(crashSiteSchema, z.number().int().min(0).max(SEED_MAX)),
});

export type Learned = Readonly<z.output<typeof learnedSchema>>;

export const NOTHING_LEARNED: Learned = { trials: 0, crashCounts: {}, firstSeeds: {} };

const DISTANCE = { min: 7, share: 0.25 };

/** How many of the first seeds the seed at this position learns from. */
export const countSeedsToLearnFrom = (position: number): number =>
  Math.max(0, position - Math.max(DISTANCE.min, Math.floor(DISTANCE.share * position)));

/** `turnSeed` is the seed whose scenario the trial took. */
export function learnFromTrial(learned: Learned, trial: TrialSummary | undefined, turnSeed: number): Learned {
  if (trial?.crashSites === undefined) return learned;
  const crashCounts = addCrashCounts(learned.crashCounts, trial.crashSites.counts);
  return {
    trials: learned.trials + 1,
    crashCounts,
    firstSeeds: Object.fromEntries(
      Object.keys(crashCounts).map((site) => [site, learned.firstSeeds[site] ?? turnSeed]),
    ),
  };
}
