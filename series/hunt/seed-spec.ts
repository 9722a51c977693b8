/** Turns a seed of a hunt into the spec of its trial. */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isCounted } from '../purposes.ts';
import type { TrialSummary } from '../summary.ts';
import type { AgedStep } from './aged/steps.ts';
import type { Hunt } from './hunt.ts';
import { drawAgedSpec } from './scenarios/aged.ts';
import { chooseTurn } from './scenarios/table.ts';
import type { Learned } from './search/learned.ts';
import { NOTHING_LEARNED } from './search/learned.ts';
import { chooseTurnSeed } from './search/revisits.ts';

export interface SeedBatch {
  readonly from: number;
  readonly count: number;
  /** Set for simulated servers, whose trials depend on it. */
  readonly learned?: Learned | undefined;
  /** Makes the job a further trial of the seed's aged store (aged/search.ts). */
  readonly branch?: readonly AgedStep[] | undefined;
}

/** With `branch`, it is the spec of that trial of the seed's aged store. */
export function buildSeedSpec(
  seed: number,
  hunt: Hunt,
  learned = NOTHING_LEARNED,
  branch?: readonly AgedStep[],
): CompleteSpec {
  if (branch !== undefined) return drawAgedSpec(seed, hunt, branch);
  const turn = { ...chooseTurn(chooseTurnSeed(seed, hunt, learned), hunt, learned), seed };
  return turn.scenario.draw(turn);
}

/** Gives a trial that did not pass a spec that names its crash sites, and so needs nothing that the hunt learned. */
export function addSpec(trial: TrialSummary, hunt: Hunt, { learned, branch }: SeedBatch): TrialSummary {
  if (!isCounted(trial) || trial.outcome === 'pass') return trial;
  const { crashCounts: _, ...spec } = buildSeedSpec(trial.seed, hunt, learned, branch);
  return { ...trial, spec: { ...spec, schedule: (trial.crashSites ?? spec).schedule } };
}
