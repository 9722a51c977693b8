/**
 * The test of acceptance in the simulator: one run decides. A change may lose the failure by chance, for example
 * because another node now wins an election, so a step may also ask for variations of each candidate.
 */

import { createHash } from 'node:crypto';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { varySpec } from '../repro/varied-spec.ts';
import type { TrialSummary } from '../summary.ts';
import type { AcceptanceTest } from './search.ts';
import { varyScript } from './servers/build-script.ts';
import type { FailingTrial, StepEffort } from './steps/step.ts';

export type SimulatedFailure = Required<FailingTrial>;

/** Nearly every failure needs some fault, so a trial without any is worth few runs. */
const FAULT_FREE_SEEDS_MAX = 2;

/** `reproduce` runs a spec, and returns null unless it shows the failure. No spec runs twice. */
export function createSimulatedTest(
  reproduce: (spec: CompleteSpec, stepName: string) => Promise<TrialSummary | null>,
  signal: AbortSignal,
): AcceptanceTest<SimulatedFailure> {
  const seen = new Set<string>();
  return async (candidates, step, best) => {
    for (const candidate of candidates)
      for (const variation of listVariations(candidate, step, best.spec)) {
        if (signal.aborted) return null;
        const digest = createHash('sha256').update(JSON.stringify(variation)).digest('base64');
        if (seen.has(digest)) continue;
        seen.add(digest);
        const spec = parseSpecOrNull(variation);
        const trial = spec && (await reproduce(spec, step.name));
        if (spec && trial) return { spec, trial };
      }
    return null;
  };
}

function* listVariations(spec: CompleteSpec, { shifts = 0, seeds = 0 }: StepEffort, best: CompleteSpec) {
  yield spec;
  if (spec.script?.length) for (let shift = 1; shift <= shifts; shift++) yield varyScript(spec, shift);
  const removesAllFaults = spec.schedule.length === 0 && best.schedule.length > 0;
  const seedsMax = removesAllFaults ? Math.min(seeds, FAULT_FREE_SEEDS_MAX) : seeds;
  for (let seed = 1; seed <= seedsMax; seed++) yield varySpec(spec, seed);
}

function parseSpecOrNull(candidate: CompleteSpec): CompleteSpec | null {
  try {
    return parseSpec(candidate);
  } catch {
    return null;
  }
}
