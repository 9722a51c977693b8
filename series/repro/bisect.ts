/** Answers one step of `git bisect` for `ordeal repro --bisect`: does a recorded failure recur in this checkout? */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { traitsOf } from '../../world/traits.ts';
import { describeFailure } from '../describe-failure.ts';
import { planTries } from './certainty.ts';
import { readRecordedFailure, saveFailureRate } from './recorded-failure.ts';
import { decideRecurrence, type RecurrenceOptions } from './recurrence.ts';

export interface BisectVerdict {
  readonly commit: 'good' | 'bad' | 'skip';
  readonly why: string;
}

interface BisectOptions extends Pick<RecurrenceOptions, 'runner' | 'signal' | 'atOnce'> {
  /** The file that the trial came from. */
  readonly bundle: string | undefined;
  readonly tries: number | undefined;
}

const VERDICTS = { recurs: 'bad', gone: 'good', undecided: 'skip' } as const;
/** One failure makes a commit bad. A few more runs measure the rate, which saves runs on the good commits. */
const SAMPLE_ON_PROCESSES = 3;

export async function runBisectStep(
  database: ResultsDatabase,
  { trial, changes }: LoadedTrial,
  { bundle, tries, ...options }: BisectOptions,
): Promise<BisectVerdict> {
  const failure = readRecordedFailure(database, trial, bundle);
  const { answer, outcome, why, recorded, decisiveRun } = await decideRecurrence(failure, {
    ...options,
    ...(tries === undefined ? planTries(failure, 'high') : { tries }),
    sampleSize: traitsOf(trial).isDeterministic ? 1 : SAMPLE_ON_PROCESSES,
    database: () => database,
    repeatOf: trial.id,
    keepsRuns: true,
  });
  if (recorded.same > 0 && !changes.some(({ of }) => of === 'option'))
    saveFailureRate(database, trial, failure.oracle, recorded);
  if (answer === 'recurs' && decisiveRun) return { commit: VERDICTS[answer], why: describeFailure(decisiveRun) };
  const prefix = answer === 'gone' ? 'not seen; ' : `${outcome}: `;
  return { commit: VERDICTS[answer], why: outcome === 'violation' ? why : prefix + why };
}
