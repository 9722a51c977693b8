/**
 * Shrinks a trial of simulated servers in a few dozen runs. Delta debugging would need thousands, and relies on small
 * changes having small effects. Here any change shifts all that follows it, so a candidate that passes may just have
 * been unlucky, and gets a few variations.
 */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isSameFailure } from '../../alike-anomalies.ts';
import { buildNeighbourSpec } from '../../corpus/fit-entry.ts';
import { isEvidence } from '../../evidence.ts';
import type { KnownRate } from '../../repro/certainty.ts';
import { varied } from '../../repro/varied-spec.ts';
import type { TrialSummary } from '../../summary.ts';
import { STEPS, type Step } from './steps.ts';

export interface Failure {
  readonly spec: CompleteSpec;
  readonly trial: TrialSummary;
}

/** The state of a search, which the caller keeps. */
export interface Search {
  readonly best: Failure;
  /** Runs a candidate. It becomes the best if it fails the same check, and `isAlike` holds. */
  attempt(candidate: CompleteSpec, trying: string, isAlike?: (trial: TrialSummary) => boolean): Promise<boolean>;
  isOver(): boolean;
}

export async function searchInSteps(search: Search): Promise<void> {
  const original = search.best.trial;
  const seen = new Set<string>();
  for (const step of STEPS)
    for (let run = 0; run < step.trials && !search.isOver(); run++) {
      seen.add(JSON.stringify(search.best.spec));
      const next = candidatesOf(step, search.best).find((spec) => !seen.has(JSON.stringify(spec)));
      if (next === undefined) break;
      seen.add(JSON.stringify(next));
      await search.attempt(next, step.name, (trial) => isSameFailure(trial, original));
    }
}

/** All candidates as they are, then the first variation of each, and so on. */
function candidatesOf({ candidates, variations }: Step, { spec, trial: { course } }: Failure): CompleteSpec[] {
  if (course?.clues === undefined) return [];
  const plain = candidates({ ...course.clues, performed: course.performed, spec });
  return [...plain, ...Array.from({ length: variations }, (_, n) => plain.map((one) => varied(one, n + 1))).flat()];
}

const MEASURED = { failures: 4, runs: 10 };

/** How often the trials near a failure show it. After a fix, that tells how many of them must pass. */
export async function measureNearby(
  { spec, trial: original }: Failure,
  run: (spec: CompleteSpec) => Promise<TrialSummary | null>,
): Promise<KnownRate> {
  let same = 0;
  let tries = 0;
  for (let n = 1; n <= MEASURED.runs && same < MEASURED.failures; n++) {
    const trial = await run(buildNeighbourSpec(spec, n));
    if (trial === null) break;
    if (isEvidence(trial, original.oracle)) tries++;
    if (isSameFailure(trial, original)) same++;
  }
  return { same, tries };
}
