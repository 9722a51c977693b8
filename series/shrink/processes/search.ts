/**
 * Shrinks a spec on real processes. It finds a first guess that fails often enough, shrinks that, and measures the
 * result with and without its faults. Those rates come from fresh runs, because the runs that selected a candidate
 * overestimate its rate.
 */

import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { mayHaveFinalFaults, withoutFinalFaults } from '../../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { FailureRate } from '../../repro/certainty.ts';
import { measureRate } from '../../repro/measure-rate.ts';
import { repeatTrial } from '../../repro/repeat-trial.ts';
import { withSchedule } from '../../schedules.ts';
import { buildSearchEnd, type SearchEnd, searchSmallest } from '../search.ts';
import type { ShrinkOptions } from '../shrink.ts';
import { listFirstGuesses } from './guesses.ts';
import { type CandidateRuns, RepeatedTest } from './repeated-test.ts';

export interface ProcessSearchResult extends SearchEnd {
  /** Null if the failure never recurred. */
  readonly smallest: CandidateRuns | null;
  /** The runs of the smallest spec without its faults. Null if it has none. */
  readonly control: FailureRate | null;
  readonly tried: number;
  /** Why the runs proved nothing, if none did. */
  readonly problem: string | null;
}

const FIRST_GUESS = { name: 'the faults nearest to the failure', failures: 3 };
/** The failure rates that the first guesses must reach, in one round after another. */
const FIRST_RATES = [0.6, 0.3, 0.12];
const CONTROL_RUNS = 10;
/** The rest of the budget is for measuring. */
const SEARCH_SHARE = 0.7;

export async function searchSmallerTrial(
  spec: CompleteSpec,
  suspects: readonly ScheduledFault[],
  options: ShrinkOptions,
): Promise<ProcessSearchResult> {
  const { budgetMs, signal = new AbortController().signal } = options;
  const overall = abortAfter(budgetMs, signal);
  const searching = abortAfter(SEARCH_SHARE * budgetMs, signal);
  const test = new RepeatedTest(options);
  const guesses = listFirstGuesses(spec, suspects);
  let start: CandidateRuns | null = null;
  for (const rate of FIRST_RATES) start ??= await test.findAccepted(guesses, { ...FIRST_GUESS, rate }, searching);
  // Until some run fails, there is nothing to measure, so the guesses get that time too.
  for (const rate of FIRST_RATES)
    start ??=
      test.findMostFailing() ?? (await test.findAccepted(guesses, { ...FIRST_GUESS, rate, failures: 1 }, overall));
  if (start === null) {
    const end = buildSearchEnd(overall.aborted ? { cause: 'time' } : null);
    return { ...end, smallest: null, control: null, tried: test.tried, problem: test.tried ? null : test.problem };
  }
  const { best, ...end } = await searchSmallest(
    start,
    (candidates, { name, failures = 1, keeps = 1 }, { same, tries }) =>
      test.findAccepted(candidates, { name, failures, rate: (keeps * same) / tries }, searching),
    searching,
  );
  const [fresh, control] = await measureWithControl(best.spec, { ...options, signal: overall });
  // The stored trial did fail, so "0 of 10" would mislead. The earlier runs count too, then.
  const earlier = fresh.same > 0 ? { same: 0, tries: 0, other: 0 } : best;
  const sum = (count: keyof typeof earlier): number => earlier[count] + fresh[count];
  return {
    ...end,
    smallest: { ...best, same: sum('same'), tries: sum('tries'), other: sum('other') },
    control: control && { tries: control.tries, same: control.same },
    tried: test.tried + fresh.tries + (control?.tries ?? 0),
    problem: null,
  };
}

function measureWithControl(spec: CompleteSpec, { runner, signal, oracle, symptoms, onProgress }: ShrinkOptions) {
  onProgress?.('measuring how often the result fails');
  const failure = { spec, oracle, symptoms, mayFaultsDiffer: true };
  const options = { runner, signal, failure, atOnce: Infinity, sampleSize: CONTROL_RUNS };
  const hasFaults = spec.schedule.length > 0 || mayHaveFinalFaults(spec);
  return Promise.all([
    measureRate(failure, options),
    hasFaults ? repeatTrial(withSchedule(withoutFinalFaults(spec), []), CONTROL_RUNS, options) : null,
  ]);
}
