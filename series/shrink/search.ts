/**
 * The loop of all shrinking. It goes through the table of steps (steps/table.ts), each of which proposes smaller
 * trials, and goes on from every one that is accepted. It ends after a round that changes nothing.
 *
 * The test of acceptance is a parameter: one run and its variations in the simulator (simulated-test.ts), or several
 * runs on processes (processes/repeated-test.ts).
 */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { describeFailingRun, type FailingTrial, type ShrinkStep, type StepEffort } from './steps/step.ts';
import { SHRINK_STEPS } from './steps/table.ts';

/** Returns the first candidate that fails like `best`, or null if none does or the time is up. */
export type AcceptanceTest<Trial extends FailingTrial> = (
  candidates: Iterable<CompleteSpec>,
  step: StepEffort & Pick<ShrinkStep, 'name'>,
  best: Trial,
) => Promise<Trial | null>;

/** The time was up or the user interrupted; or a step reached its limit, with candidates left. */
export type EarlyEnd = { readonly cause: 'time' } | { readonly cause: 'limit'; readonly step: string };

export interface SearchEnd {
  /** No step has an untried candidate. */
  readonly minimal: boolean;
  readonly endedEarly: EarlyEnd | null;
}

export const buildSearchEnd = (endedEarly: EarlyEnd | null): SearchEnd => ({ minimal: !endedEarly, endedEarly });

export async function searchSmallest<Trial extends FailingTrial>(
  start: Trial,
  findAccepted: AcceptanceTest<Trial>,
  signal: AbortSignal,
): Promise<SearchEnd & { readonly best: Trial }> {
  for (let best = start; ;) {
    const round = await applySteps(best, SHRINK_STEPS, findAccepted, signal);
    if (round.best === best || signal.aborted) return round;
    best = round.best;
  }
}

/** One round through the steps. */
export async function applySteps<Trial extends FailingTrial>(
  start: Trial,
  steps: readonly ShrinkStep[],
  findAccepted: AcceptanceTest<Trial>,
  signal: AbortSignal,
): Promise<SearchEnd & { readonly best: Trial }> {
  let best = start;

  /** Asks the step again after each success. Returns whether it ran out of candidates within its limit. */
  async function runStep({ name, propose, efforts }: ShrinkStep): Promise<boolean> {
    let proposed = 0;
    let position = 0;
    let isComplete = true;
    while (!signal.aborted) {
      const failing = describeFailingRun(best);
      const effort = efforts[failing.form];
      if (effort === undefined) break;
      // A quick trial has thousands of candidates.
      const { limit = Infinity, resumes = failing.form === 'quick' } = effort;
      const skipped = resumes ? position : 0;
      function* listCandidates(): Generator<CompleteSpec> {
        position = -1;
        for (const candidate of propose(failing)) {
          if (++position < skipped) continue;
          isComplete = ++proposed <= limit;
          if (!isComplete) return;
          yield candidate;
        }
      }
      const smaller = await findAccepted(listCandidates(), { ...effort, name }, best);
      if (smaller === null) break;
      best = smaller;
    }
    return isComplete;
  }

  let limited: EarlyEnd | null = null;
  for (const step of steps) {
    if (!(await runStep(step))) limited ??= { cause: 'limit', step: step.name };
    if (signal.aborted) return { best, ...buildSearchEnd({ cause: 'time' }) };
  }
  return { best, ...buildSearchEnd(limited) };
}
