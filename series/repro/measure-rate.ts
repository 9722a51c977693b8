/**
 * Measures how often a failure shows while its bug is present. The rate sets how many clean tries it later takes to
 * call the failure gone. It makes the same runs as those tries: repeats on processes, neighbours in the simulator.
 */

import { readReproCounts } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { pluralize } from '../../runtime/text.ts';
import { hasServers } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import type { RecordedFailure } from '../failure/failure.ts';
import { saveFailureRate } from '../failure/stored.ts';
import { type FailureRate, limitsOf, planTries, sumRates } from './certainty.ts';
import { buildNeighbourSpec } from './neighbours.ts';
import type { ProgressListener } from './progress.ts';
import { type RepeatOptions, type RepeatResult, repeatTrial } from './repeat-trial.ts';

/** Measuring ends after this many failures or runs. */
const LIMITS = {
  slow: { failures: 5, runs: 30 },
  quick: { failures: 10, runs: 300 },
};
const STAGE = 'measuring the failure rate';
export const NO_RUNS: FailureRate = { same: 0, tries: 0 };

type RateOptions = Pick<RepeatOptions, 'runner' | 'signal' | 'budgetMs' | 'atOnce' | 'onTry' | 'failFast'>;

const sampleLimitsOf = ({ spec }: RecordedFailure) => (hasServers(spec) ? LIMITS.slow : LIMITS.quick);

/** Goes on after the runs `before`, which the result leaves out. */
export function measureRate(failure: RecordedFailure, options: RateOptions, before = NO_RUNS): Promise<RepeatResult> {
  const { spec } = failure;
  const { failures, runs } = sampleLimitsOf(failure);
  const triesIfFixed = failure.rate ? planTries(failure, 'high').tries : runs;
  const firstNeighbour = 1 + before.tries * limitsOf(spec).runsPerTry;
  const specs = isSimulated(spec) ? (n: number) => buildNeighbourSpec(spec, firstNeighbour + n) : spec;
  return repeatTrial(specs, runs - before.tries, {
    ...options,
    failure,
    isEnough: ({ same, tries }) => before.same + same >= failures || (same === 0 && tries >= triesIfFixed),
  });
}

/** For a failure that has just recurred: adds to its trial's stored counts until they suffice. Returns their sum. */
export async function completeStoredRate(
  database: ResultsDatabase,
  trial: TrialRow,
  failure: RecordedFailure,
  { onProgress, ...options }: RateOptions & { readonly onProgress: ProgressListener },
): Promise<FailureRate> {
  const { failures, runs } = sampleLimitsOf(failure);
  const counts = readReproCounts(database.directory, trial.id);
  // On processes, `repro` also stores the clean runs of fixed code.
  const before = sumRates(counts.filter(({ same }) => same > 0 || isSimulated(trial)));
  if (before.same >= failures || before.tries >= runs) return before;
  const onTry = (added: FailureRate): void => {
    const { same, tries } = sumRates([before, added]);
    onProgress(
      `${STAGE}: ${tries === 0 ? '' : `${same} of ${pluralize(tries, 'replay')} failed; `}it stops at ${failures} failures or ${runs} replays`,
      STAGE,
    );
  };
  onTry(NO_RUNS);
  const measured = await measureRate(failure, { ...options, onTry }, before);
  return sumRates([before, saveFailureRate(database, trial, failure.oracle, measured) ?? NO_RUNS]);
}
