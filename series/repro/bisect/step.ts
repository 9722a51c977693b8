/** Answers one step of `git bisect` for `ordeal repro --bisect`: does a recorded failure recur in this checkout? */

import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import type { LoadedTrial } from '../../../trial/project/recorded.ts';
import { isSimulated } from '../../../world/name.ts';
import { describeFailure } from '../../describe-failure.ts';
import type { RecordedFailure } from '../../failure/failure.ts';
import { readRecordedFailure, saveFailureRate } from '../../failure/stored.ts';
import { planTries } from '../certainty.ts';
import { completeStoredRate } from '../measure-rate.ts';
import type { ProgressListener } from '../progress.ts';
import { decideRecurrence, type Recurrence, type RecurrenceOptions } from '../recurrence.ts';
import { isCodeUnchanged } from '../unchanged-code.ts';

export interface BisectVerdict {
  readonly commit: 'good' | 'bad' | 'skip';
  readonly why: string;
}

export interface BisectOptions extends Pick<RecurrenceOptions, 'runner' | 'signal' | 'atOnce'> {
  readonly tries: number | undefined;
  readonly onProgress: ProgressListener;
}

const VERDICTS = { recurs: 'bad', gone: 'good', undecided: 'skip' } as const;

export async function runBisectStep(
  database: ResultsDatabase,
  { trial, changes }: LoadedTrial,
  { tries, ...options }: BisectOptions,
): Promise<BisectVerdict> {
  const failure = readRecordedFailure(database, trial);
  const recurrence = await decideRecurrence(failure, {
    ...options,
    ...(tries === undefined ? planTries(failure, 'high') : { tries }),
    isCodeUnchanged: isCodeUnchanged({ trial, changes }),
    database: () => database,
    repeatOf: trial.id,
    keepsRuns: true,
  });
  const { answer, recorded } = recurrence;
  if (answer === 'recurs' && !changes.some(({ of }) => of === 'option')) {
    if (recorded.same > 0 && !isSimulated(trial)) saveFailureRate(database, trial, failure.oracle, recorded);
    // One failure makes a commit bad, but the rate sets how many runs each good commit takes.
    if (tries === undefined) await completeStoredRate(database, trial, failure, options);
  }
  return toVerdict(recurrence);
}

/** For a failure without a trial, which has no place for a new rate. */
export async function runBisectStepOfSpec(
  database: ResultsDatabase,
  failure: RecordedFailure,
  { tries, ...options }: BisectOptions,
): Promise<BisectVerdict> {
  const plan = tries === undefined ? planTries(failure, 'high') : { tries };
  return toVerdict(await decideRecurrence(failure, { ...options, ...plan, database: () => database }));
}

function toVerdict({ answer, isClean, outcome, why, decisiveRun }: Recurrence): BisectVerdict {
  if (answer === 'recurs' && decisiveRun) return { commit: VERDICTS[answer], why: describeFailure(decisiveRun) };
  const prefix = isClean ? 'not seen; ' : `${outcome}: `;
  return { commit: VERDICTS[answer], why: outcome === 'violation' ? why : prefix + why };
}
