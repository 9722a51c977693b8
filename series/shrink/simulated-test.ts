/**
 * The test of acceptance in the simulator: one run decides. A change may lose the failure by chance, for example
 * because another node now wins an election, so a step may also ask for variations of each candidate.
 */

import { createHash } from 'node:crypto';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { isSameOracle } from '../../trial/verdict/oracle.ts';
import { isOnlyTooSmall } from '../evidence.ts';
import { type FailureSignature, isSameFailure, opensWithFailure, standsAlone } from '../identity/compare.ts';
import { shrinksToScript } from '../observed/freeze.ts';
import type { TrialSummary } from '../summary.ts';
import type { AcceptanceTest } from './search.ts';
import type { FailingTrial } from './steps/step.ts';
import { listVariations } from './variations.ts';

export type SimulatedFailure = Required<FailingTrial>;

/**
 * Runs a spec, and returns its trial if that shows the failure. It is 'unclear' if the run neither shows the failure
 * nor that it is absent, for example because the run broke.
 */
export type Reproduce = (spec: CompleteSpec, stepName: string) => Promise<TrialSummary | 'absent' | 'unclear'>;

/** Another symptom of the same trial may be another bug. Servers get too few runs to insist on the first. */
export const chooseFailure = (spec: CompleteSpec, { oracle, symptoms }: FailureSignature): FailureSignature => ({
  oracle,
  symptoms: shrinksToScript(spec) ? symptoms : symptoms?.slice(0, 1),
});

export function judgeRerun(trial: TrialSummary | null, failure: FailureSignature): Awaited<ReturnType<Reproduce>> {
  if (trial === null || trial.outcome === 'broken' || trial.outcome === 'unknown') return 'unclear';
  if (opensWithFailure(trial, failure)) return trial;
  // A crash or an outage may have ended the trial before the reads that would have shown the failure.
  const hasStopped = trial.oracle !== null && trial.oracle.violation !== 'linearizability';
  if (hasStopped || (trial.outcome === 'vacuous' && !isOnlyTooSmall(trial))) return 'unclear';
  // One bug often gives several kinds of wrong answer.
  const mayBeSame = !standsAlone(failure.symptoms?.[0]) && isSameOracle(trial.oracle, failure.oracle);
  return mayBeSame || isSameFailure(trial, failure) ? 'unclear' : 'absent';
}

/** No spec runs twice. */
export function createSimulatedTest(reproduce: Reproduce, signal: AbortSignal): AcceptanceTest<SimulatedFailure> {
  const seen = new Set<string>();
  return async (candidates, step) => {
    for (const candidate of candidates)
      for (const variation of [candidate, ...listVariations(candidate, step)]) {
        if (signal.aborted) return null;
        const digest = createHash('sha256').update(JSON.stringify(variation)).digest('base64');
        if (seen.has(digest)) continue;
        seen.add(digest);
        const spec = parseSpecOrNull(variation);
        if (spec === null) continue;
        const trial = await reproduce(spec, step.name);
        if (typeof trial !== 'string') return { spec, trial };
      }
    return null;
  };
}

export function parseSpecOrNull(candidate: CompleteSpec): CompleteSpec | null {
  try {
    return parseSpec(candidate);
  } catch {
    return null;
  }
}
