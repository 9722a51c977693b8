/**
 * Calibrates a new corpus entry (a regression test made from a failure). It measures how often the entry fails and how
 * long a run takes, and chooses enough tries to catch the bug reliably if it comes back. In a rate, `same` of `tries`
 * runs failed.
 */

import { pluralize } from '../../runtime/text.ts';
import { isSimulated } from '../../world/name.ts';
import { describeCertainty, type FailureRate, limitsOf, planTries } from '../repro/certainty.ts';
import { measureRate } from '../repro/measure-rate.ts';
import { measureFailoverMs } from '../repro/neighbours.ts';
import type { Runner } from '../runner.ts';
import { Tally } from '../tally.ts';
import type { CorpusEntry } from './corpus.ts';

export interface MeasureOptions {
  readonly runner: Runner;
  readonly signal: AbortSignal;
  /** No run begins after this time. */
  readonly budgetMs: number;
  readonly onRun?: (rate: FailureRate) => void;
}

export interface MeasuredEntry {
  readonly entry: CorpusEntry;
  /** The new counts, if a run failed. The entry's rate includes them. */
  readonly measured?: FailureRate | undefined;
  /** Tells the user how likely the entry is to catch the bug again. */
  readonly notes: readonly string[];
}

/**
 * If the entry already states its tries, only the failover time is measured. If no run fails any more, the entry's
 * earlier failure rate is used.
 */
export async function measureEntry(given: CorpusEntry, options: MeasureOptions): Promise<MeasuredEntry> {
  const { spec } = given;
  const failoverMs = await measureFailoverMs(spec, options.runner, { tally: new Tally(), signal: options.signal });
  if (given.tries !== undefined || (isSimulated(spec) && spec.bugs.length > 0)) {
    const { tries = limitsOf(spec).triesMin } = given;
    return {
      entry: { ...given, tries, failoverMs },
      notes: isSimulated(spec) ? [] : [describeCertainty(given.rate, tries)],
    };
  }
  const { tally, same, tries } = await measureRate(given, { ...options, onTry: options.onRun });
  const runMs = tries === 0 ? undefined : Math.ceil(tally.effort.wallMs / tries);
  const measured = same > 0 ? { same, tries } : undefined;
  const rate = measured
    ? { same: same + (given.rate?.same ?? 0), tries: tries + (given.rate?.tries ?? 0) }
    : given.rate;
  const plan = planTries({ spec, rate }, 'high');
  const noFailureNote = `the failure did not show in ${pluralize(tries, isSimulated(spec) ? 'other seed' : 'replay')}`;
  const advice = 'so this regression may miss the bug. If the bug is still there, add it again with a longer --budget';
  const notes = [
    ...tally.brokenOrUnknown.slice(0, 1).map(({ outcome, summary }) => `a replay was ${outcome}: ${summary}`),
    ...(measured ? [] : [`${noFailureNote}, ${rate ? 'as expected after a fix' : advice}`]),
    describeCertainty(rate, plan.tries),
  ];
  return { entry: { ...given, ...plan, rate, runMs, failoverMs }, measured, notes };
}
