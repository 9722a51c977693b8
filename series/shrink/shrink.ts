/** Shrinks the spec of a failing simulated trial. It records nothing; store-shrunk.ts stores the result. */

import type { Blame } from '../../checker/verdict.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { withOriginal } from '../../trial/spec/original.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import { type FailureSignature, isSameFailure, lacksPrintedStack } from '../identity/compare.ts';
import type { Runner } from '../runner.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { carryBlame, type Experiment, findNeededFaults } from './blame/experiment.ts';
import { type SearchEnd, searchSmallest } from './search.ts';
import { chooseFailure, createSimulatedTest, judgeRerun, type Reproduce } from './simulated-test.ts';
import { sizeOf, type TrialSize } from './size.ts';
import type { TryRun } from './try-run.ts';
import { createTryRun } from './try-run.ts';

export interface ShrinkOptions extends FailureSignature {
  readonly oracle: Oracle;
  readonly runner: Runner;
  /** The tally of the command that found the failure, if there is one. */
  readonly tally?: Tally;
  /** After this wall time, or at the signal, runs are stopped and the smallest trial so far is the result. */
  readonly budgetMs: number;
  readonly signal?: AbortSignal | undefined;
  /** In the simulator, it also gets the size of the smallest trial so far. */
  readonly onProgress?: ((text: string, size?: TrialSize) => void) | undefined;
}

export interface ShrinkResult extends SearchEnd {
  readonly spec: CompleteSpec;
  readonly traceHash: string | null;
  readonly answersDigest?: string | undefined;
  readonly before: TrialSize;
  readonly after: TrialSize;
  readonly tried: number;
  /** The faults that the failure needs, for the verdicts of the given trial and of the smallest one. */
  readonly blame: { readonly original: Blame; readonly smallest: Blame } | undefined;
}

export interface SpecShrinkOptions extends ShrinkOptions {
  /** Remembers the runs of earlier stages. */
  readonly tryRun?: TryRun;
  /** A run of the spec that was just made. It may save the first run. */
  readonly failed?: TrialSummary | undefined;
  /** The search goes on from this, if its first steps have run already. */
  readonly experiment?: Experiment | undefined;
  /** Ends the search before its budget does, to leave time for the other world. */
  readonly handOver?: AbortSignal;
}

/** The budget stops the first run of servers. Other runs take milliseconds, so the shortest budget gives a result. */
export const limitFirstRun = (spec: CompleteSpec, budgetMs: number, signal: AbortSignal): AbortSignal =>
  worldKindOf(spec) === 'servers' ? abortAfter(budgetMs, signal) : signal;

/** The rest of the budget goes into a smaller trial, even if the needed faults are not proved by then. */
const EXPERIMENT_SHARE = 0.5;

const stackOf = (trial: FailureSignature | null): number | undefined => trial?.symptoms?.[0]?.digests?.nativeDigest;

/** Returns null if the spec itself does not show the given failure, or its run was stopped. */
export async function shrinkSpec(spec: CompleteSpec, options: SpecShrinkOptions): Promise<ShrinkResult | null> {
  const { runner, failed, tally = new Tally(), signal = new AbortController().signal, handOver = signal } = options;
  const { tryRun = createTryRun(runner) } = options;
  const run = (trialSpec: CompleteSpec, stop: AbortSignal, examines = false) =>
    tryRun(trialSpec, { tally, signal: stop, examines });
  const startedAt = performance.now();
  const firstRunEnds = limitFirstRun(spec, options.budgetMs, signal);
  const first = failed?.frozen || failed?.execution ? failed : await run(spec, firstRunEnds);
  if (first === null || !isSameFailure(first, options)) return null;
  // To record the result may take as long as the first run did.
  const searching = abortAfter(options.budgetMs - 2 * (performance.now() - startedAt), signal, handOver);
  const symptoms = options.symptoms ?? first.symptoms;
  const failure = chooseFailure(spec, { oracle: first.oracle, symptoms });
  const original = { spec, trial: first };
  const before = sizeOf(spec, first);
  let after = before;
  let tried = 0;
  /** With a digest, a candidate must crash with that native stack. */
  const search = async (stack?: number) => {
    const reproduce: Reproduce = async (candidate, stepName) => {
      options.onProgress?.(`${tried} tried; trying ${stepName}`, after);
      const trial = await run(candidate, searching, stack !== undefined);
      if (trial !== null) tried++;
      const result = stack === undefined || stackOf(trial) === stack ? judgeRerun(trial, failure) : 'absent';
      if (typeof result !== 'string') after = sizeOf(candidate, result);
      return result;
    };
    const earlier = stack === undefined ? options.experiment : undefined;
    const limits = { signal: abortAfter(EXPERIMENT_SHARE * options.budgetMs, searching) };
    const experiment =
      earlier && !earlier.isCutShort ? earlier : await findNeededFaults(original, reproduce, limits, earlier?.reduced);
    const end = await searchSmallest(experiment.reduced, createSimulatedTest(reproduce, searching), searching);
    return { ...end, blame: carryBlame(experiment, original, end.best, tried) };
  };
  let result = await search();
  // Each native stack costs two more runs, so candidates get theirs only once the search has strayed to another crash.
  if (result.best.spec !== spec && worldKindOf(spec) === 'servers' && lacksPrintedStack(symptoms?.[0])) {
    const recorded = stackOf(failure);
    const shrunk = stackOf(await run(result.best.spec, signal, true));
    const isConfirmed = recorded !== undefined && shrunk === recorded;
    // The code may have changed since the record was made.
    const wanted = isConfirmed ? recorded : stackOf((await run(spec, signal, true)) ?? failure);
    if (wanted !== undefined && shrunk !== wanted) result = await search(wanted);
  }
  const { best, ...end } = result;
  const { traceHash, answersDigest } = best.trial;
  const smallest = best.spec === spec ? spec : withOriginal(best.spec, spec);
  return { ...end, spec: smallest, traceHash, answersDigest, before, after: sizeOf(best.spec, best.trial), tried };
}
