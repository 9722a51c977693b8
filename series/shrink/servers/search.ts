/**
 * Shrinks a failing trial of simulated servers. A run takes seconds, so it goes once through a list of steps, each with
 * a limited number of trials. It first turns the failure into a script, and shortens that. Only if no script fails does
 * it shrink the drawn load instead.
 */

import { withPlainValues } from '../../../trial/large-values/fallback.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { whyNotScriptable } from '../../../workload/script/rules.ts';
import { whyInconclusive } from '../../evidence.ts';
import { isSameFailure } from '../../identity/identity.ts';
import type { FailureRate } from '../../repro/certainty.ts';
import { buildNeighbourSpec } from '../../repro/neighbours.ts';
import { varySpec } from '../../repro/varied-spec.ts';
import type { TrialSummary } from '../../summary.ts';
import { varyScript } from './build-script.ts';
import { LOAD_STEPS } from './load-steps.ts';
import { FIRST_SCRIPT, SCRIPT_STEPS } from './script-steps.ts';
import type { ShrinkStep } from './step.ts';

export interface FailingTrial {
  readonly spec: CompleteSpec;
  readonly trial: TrialSummary;
}

/** The state of a search, which the caller keeps. */
export interface ShrinkSearch {
  readonly best: FailingTrial;
  /** Runs a candidate. It becomes the best if it shows the same failure. */
  attempt(candidate: CompleteSpec, stepName: string): Promise<boolean>;
  isOver(): boolean;
}

const PLAIN_VALUES: ShrinkStep = {
  name: 'plain values',
  propose: ({ spec }) => (spec.valueBytes === undefined ? [] : [withPlainValues(spec)]),
  variations: 1,
  trials: 2,
};

export async function searchInSteps(search: ShrinkSearch): Promise<void> {
  const { spec } = search.best;
  const seen = new Set<string>();
  const runSteps = async (steps: readonly ShrinkStep[]): Promise<void> => {
    for (const step of steps) {
      let candidates = listCandidates(step, search.best, seen);
      for (let run = 0; run < step.trials && !search.isOver(); run++) {
        const { done, value: candidate } = candidates.next();
        if (done) break;
        if (await search.attempt(candidate, step.name)) candidates = listCandidates(step, search.best, seen);
      }
    }
  };
  const toScript = whyNotScriptable(workloadOf(spec), spec.options) === null ? [FIRST_SCRIPT] : [];
  await runSteps([PLAIN_VALUES, ...toScript]);
  // A smaller load gives another execution, which may be easier to freeze.
  if (search.best.spec.script === undefined) await runSteps([...LOAD_STEPS, ...toScript]);
  if (search.best.spec.script !== undefined) await runSteps([PLAIN_VALUES, ...SCRIPT_STEPS, PLAIN_VALUES]);
}

/** Each candidate that has not been `seen`, followed by its variations. */
function* listCandidates(
  step: ShrinkStep,
  { spec, trial: { frozen } }: FailingTrial,
  seen: Set<string>,
): Generator<CompleteSpec, void> {
  const proof = frozen?.proofs[0];
  if (frozen === undefined || proof === undefined) return;
  for (const candidate of step.propose({ ...frozen, proof, spec })) {
    const text = JSON.stringify(candidate);
    if (seen.has(text)) continue;
    seen.add(text);
    yield candidate;
    if (candidate.script?.length === 0) continue;
    const vary = candidate.script === undefined ? varySpec : varyScript;
    for (let variation = 1; variation <= step.variations; variation++) yield vary(candidate, variation);
  }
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
