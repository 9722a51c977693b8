/**
 * Shrinks a spec on real processes. It first drops what came after the anomaly. It then finds a guess with fewer kinds
 * of fault that fails often enough, shrinks that, and measures the result with and without its faults. Those rates come
 * from fresh runs, because the runs that selected a candidate overestimate its rate.
 */

import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { mayHaveFinalFaults, withoutFinalFaults } from '../../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { opensWithFailure } from '../../identity/compare.ts';
import type { FailureRate } from '../../repro/certainty.ts';
import { measureRate } from '../../repro/measure-rate.ts';
import { repeatTrial } from '../../repro/repeat-trial.ts';
import { withSchedule } from '../../schedules.ts';
import { buildSearchEnd, type SearchEnd, searchSmallest } from '../search.ts';
import { listFirstGuesses, listRetargetedGuesses } from './guesses.ts';
import { type CandidateRuns, type ProcessShrinkOptions, RepeatedTest } from './repeated-test.ts';

export interface ProcessSearchResult extends SearchEnd {
  /** Null if no trial failed that is worth having in place of the original. */
  readonly smallest: CandidateRuns | null;
  /** Whether any run showed the failure. */
  readonly recurred: boolean;
  /** The runs of the smallest spec without its faults. Null if it has none. */
  readonly control: FailureRate | null;
  readonly tried: number;
  /** Why the runs proved nothing, if none did. */
  readonly problem: string | null;
}

export interface SearchStart {
  readonly spec: CompleteSpec;
  /** The same without what came after the anomaly. */
  readonly cut: CompleteSpec;
  /** The faults before the anomaly, the likeliest cause first. */
  readonly suspects: readonly ScheduledFault[];
}

/** The record shows that this trial can fail. One failing run makes it a result, in case the time runs out. */
const CUT = { name: 'nothing after the anomaly', failures: 1, rate: 0.3 };
const FIRST_GUESS = { name: 'fewer kinds of fault', failures: 3 };
/** The failure rates that the first guesses must reach, in one round after another. */
const FIRST_RATES = [0.6, 0.3, 0.12];
const RETARGETED_MAX = 4;
const CONTROL_RUNS = 10;
/** The rest of the budget is for measuring. */
const SEARCH_SHARE = 0.7;

export async function searchSmallerTrial(
  { spec, cut, suspects }: SearchStart,
  options: ProcessShrinkOptions,
): Promise<ProcessSearchResult> {
  const { budgetMs, signal = new AbortController().signal } = options;
  const overall = abortAfter(budgetMs, signal);
  const searching = abortAfter(SEARCH_SHARE * budgetMs, signal);
  const test = new RepeatedTest(options);
  const withoutResult = (end: SearchEnd, recurred: boolean): ProcessSearchResult => ({
    ...end,
    smallest: null,
    recurred,
    control: null,
    tried: test.tried,
    problem: test.tried ? null : test.problem,
  });
  const findBestSoFar = (): CandidateRuns | null => {
    const failing = test.listFailing();
    return failing.find((runs) => isGain(runs.spec, spec)) ?? failing[0] ?? null;
  };
  const cutFails = isGain(cut, spec) && (await test.findAccepted([cut], CUT, searching)) !== null;
  // Each guess takes runs from the others. If the cut does not fail, the failure may need another target, or the
  // further chances that later faults give it.
  const lastResorts = cutFails ? [] : [spec, ...listRetargetedGuesses(spec, suspects).slice(0, RETARGETED_MAX)];
  const guesses = [...listFirstGuesses(spec, suspects), cut, ...lastResorts];
  let start: CandidateRuns | null = null;
  for (const rate of FIRST_RATES) start ??= await test.findAccepted(guesses, { ...FIRST_GUESS, rate }, searching);
  // Until some run fails, there is nothing to measure, so the guesses get that time too.
  for (const rate of FIRST_RATES)
    start ??= findBestSoFar() ?? (await test.findAccepted(guesses, { ...FIRST_GUESS, rate, failures: 1 }, overall));
  if (start === null) return withoutResult(buildSearchEnd(overall.aborted ? { cause: 'time' } : null), false);
  const { best: accepted, ...end } = await searchSmallest(
    start,
    (candidates, { name, failures = 1, keeps = 1 }, { same, tries }) =>
      test.findAccepted(candidates, { name, failures, rate: (keeps * same) / tries }, searching),
    searching,
  );
  // If time ran out, a smaller trial that failed only once or twice is better than none.
  const best = end.minimal || isGain(accepted.spec, spec) ? accepted : (findBestSoFar() ?? accepted);
  if (!isGain(best.spec, spec)) return withoutResult(end, true);
  const [fresh, control] = await measureWithControl(best.spec, { ...options, signal: overall });
  // The stored trial did fail, so "0 of 10" would mislead. The earlier runs count too, then.
  const earlier = fresh.same > 0 ? { same: 0, tries: 0, other: 0 } : best;
  const sum = (count: keyof typeof earlier): number => earlier[count] + fresh[count];
  // The stored run should have the same headline as the original.
  const opening = { oracle: options.oracle, symptoms: options.symptoms?.slice(0, 1) };
  const failed = [...fresh.trials, best.failed].find((run) => run && opensWithFailure(run, opening)) ?? best.failed;
  return {
    ...end,
    smallest: { ...best, ...(failed && { failed }), same: sum('same'), tries: sum('tries'), other: sum('other') },
    recurred: true,
    control: control && { tries: control.tries, same: control.same },
    tried: test.tried + fresh.tries + (control?.tries ?? 0),
    problem: null,
  };
}

/** It goes by the plans, because the number of operations differs from run to run by chance. */
function isGain(candidate: CompleteSpec, original: CompleteSpec): boolean {
  const loadOf = ({ timeMs, clients }: CompleteSpec): number => timeMs * clients;
  const removed = original.schedule.length - candidate.schedule.length;
  return removed > 0 || (removed === 0 && loadOf(candidate) <= loadOf(original) / 2);
}

function measureWithControl(spec: CompleteSpec, shrinking: ProcessShrinkOptions) {
  const { runner, signal, oracle, symptoms, onProgress, failFast = false } = shrinking;
  onProgress?.('measuring how often the result fails');
  const failure = { spec, oracle, symptoms, mayFaultsDiffer: true };
  const options = { runner, signal, failure, failFast, atOnce: Infinity, sampleSize: CONTROL_RUNS };
  const hasFaults = spec.schedule.length > 0 || mayHaveFinalFaults(spec);
  return Promise.all([
    measureRate(failure, options),
    hasFaults ? repeatTrial(withSchedule(withoutFinalFaults(spec), []), CONTROL_RUNS, options) : null,
  ]);
}
