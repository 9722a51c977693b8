/**
 * Shrinks a failing trial of simulated servers in a few dozen runs, by going once through the steps of steps.ts, each
 * with a fixed number of trials. Delta debugging would need thousands, and relies on small changes having small
 * effects. Here any change shifts all later events, so a candidate may pass by chance, and is also tried with a few
 * other seeds.
 */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isSameFailure } from '../../equivalent-anomalies.ts';
import { whyInconclusive } from '../../evidence.ts';
import type { FailureRate } from '../../repro/certainty.ts';
import { buildNeighbourSpec } from '../../repro/neighbours.ts';
import { varySpec } from '../../repro/varied-spec.ts';
import type { TrialSummary } from '../../summary.ts';
import { SHRINK_STEPS, type ShrinkStep } from './steps.ts';

export interface FailingTrial {
  readonly spec: CompleteSpec;
  readonly trial: TrialSummary;
}

/** The state of a search, which the caller keeps. */
export interface ShrinkSearch {
  readonly best: FailingTrial;
  /** Runs a candidate. It becomes the best if it fails the same check, and `isAlike` holds. */
  attempt(candidate: CompleteSpec, stepName: string, isAlike?: (trial: TrialSummary) => boolean): Promise<boolean>;
  isOver(): boolean;
}

export async function searchInSteps(search: ShrinkSearch): Promise<void> {
  const original = search.best.trial;
  const seen = new Set<string>();
  for (const step of SHRINK_STEPS)
    for (let run = 0; run < step.trials && !search.isOver(); run++) {
      seen.add(JSON.stringify(search.best.spec));
      const next = listCandidates(step, search.best).find((spec) => !seen.has(JSON.stringify(spec)));
      if (next === undefined) break;
      seen.add(JSON.stringify(next));
      await search.attempt(next, step.name, (trial) => isSameFailure(trial, original));
    }
}

/** All candidates as they are, then the first variation of each, and so on. */
function listCandidates(
  { candidates, variations }: ShrinkStep,
  { spec, trial: { execution } }: FailingTrial,
): CompleteSpec[] {
  if (execution?.clues === undefined) return [];
  const unvaried = candidates({ ...execution.clues, performed: execution.performed, spec });
  return [
    ...unvaried,
    ...Array.from({ length: variations }, (_, n) => unvaried.map((candidate) => varySpec(candidate, n + 1))).flat(),
  ];
}

/** Measuring ends after this many failures or runs. */
const MEASURE_LIMITS = { failures: 4, runs: 10 };

/** How often the trials near a failure show it. After a fix, that tells how many of them must pass. */
export async function measureNearbyRate(
  { spec, trial: original }: FailingTrial,
  run: (spec: CompleteSpec) => Promise<TrialSummary | null>,
): Promise<FailureRate> {
  let same = 0;
  let tries = 0;
  for (let n = 1; n <= MEASURE_LIMITS.runs && same < MEASURE_LIMITS.failures; n++) {
    const trial = await run(buildNeighbourSpec(spec, n));
    if (trial === null) break;
    if (whyInconclusive(trial, {}) === null) tries++;
    if (isSameFailure(trial, original)) same++;
  }
  return { same, tries };
}
