/** Gives each seed of a hunt of simulated servers what earlier seeds have learned (learned.ts). */

import { isCounted } from '../../purposes.ts';
import type { JobExecutor } from '../../series.ts';
import type { TrialSummary } from '../../summary.ts';
import { buildSeedSpec, type Hunt } from '../hunt.ts';
import type { PlannedHunt } from '../scenarios/generator.ts';
import type { SeedBatch } from '../seed-executor.ts';
import { countSeedsToLearnFrom, type Learned, learnFromTrial } from './learned.ts';
import { chooseTurnSeed } from './seed-spec.ts';

/** Wraps an executor whose jobs are single seeds, in order. */
export function withLearning(
  hunt: Hunt & PlannedHunt,
  executor: JobExecutor<SeedBatch>,
  initial: Learned,
): JobExecutor<SeedBatch> {
  /** By position, the trials that have ended and are not yet part of `learned`. */
  const ended = new Map<number, { readonly trial: TrialSummary | undefined; readonly turnSeed: number }>();
  let learned = initial;
  let learnedCount = 0;
  let startedCount = 0;
  const catchUp = (): boolean => {
    while (learnedCount < countSeedsToLearnFrom(startedCount)) {
      const next = ended.get(learnedCount);
      if (next === undefined) return false;
      learned = learnFromTrial(learned, next.trial, next.turnSeed);
      ended.delete(learnedCount++);
    }
    return true;
  };
  return {
    capacity: () => (catchUp() ? executor.capacity() : 0),
    async run(seeds, signals) {
      // A branch neither learns from the seeds, nor teaches them.
      if (seeds.branch) return (await executor.run(seeds, signals)).map((trial) => addSpec(trial, hunt, seeds));
      const position = startedCount++;
      const job = { ...seeds, learned };
      const turnSeed = chooseTurnSeed(seeds.from, hunt, learned);
      const trials = await executor.run(job, signals);
      ended.set(position, { trial: trials.findLast(isCounted), turnSeed });
      return trials.map((trial) => addSpec(trial, hunt, job));
    },
  };
}

/** Gives a trial that did not pass a spec that names its crash sites, and so needs nothing that the hunt learned. */
function addSpec(trial: TrialSummary, hunt: Hunt, { learned, branch }: SeedBatch): TrialSummary {
  if (!isCounted(trial) || trial.outcome === 'pass') return trial;
  const { crashCounts: _, ...spec } = buildSeedSpec(trial.seed, hunt, learned, branch);
  return { ...trial, spec: { ...spec, schedule: (trial.crashSites ?? spec).schedule } };
}
