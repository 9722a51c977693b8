/** Builds the data behind a nightly run's page, summary and annotations: the run itself, compared with earlier runs. */

import type { Gap } from '../../history/gaps/gap.ts';
import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { DEFAULT_LOOKBACK_RUNS } from '../../history/store/nightly-run.ts';
import { listNightlyGaps } from './gaps.ts';
import { selectComparableRuns, selectRunsOfStores } from './systems.ts';
import {
  computeTrends,
  type EarlierFailure,
  findClosedFailures,
  findGoneFailures,
  findOpenFailures,
  groupFailures,
  type NightlyFailure,
  type OutcomeStripCell,
  type Trend,
  toStripCell,
} from './trends.ts';

/** How many earlier runs the trends cover. */
const TREND_RUNS = 60;

export interface NightlyPage {
  readonly run: NightlyRun;
  readonly hasEarlierRuns: boolean;
  readonly failures: readonly NightlyFailure[];
  /** Earlier failures that have been shown to be gone. */
  readonly gone: readonly EarlierFailure[];
  /** The violations among them that this run has closed. Only these are announced. */
  readonly closed: readonly EarlierFailure[];
  /** Earlier violations that may still be there. */
  readonly open: readonly EarlierFailure[];
  /** Sentences about what the run did not put to the test. */
  readonly gaps: readonly Gap[];
  /** The outcomes of recent runs, oldest first. Like each trend, they end with this run. */
  readonly recentOutcomes: readonly OutcomeStripCell[];
  readonly trends: readonly Trend[];
}

/** Pass `allEarlier` oldest first. A failure counts as new if it is not in the last `lookback` of them. */
export function buildNightlyPage(
  run: NightlyRun,
  allEarlier: readonly NightlyRun[],
  lookback = DEFAULT_LOOKBACK_RUNS,
): NightlyPage {
  const storeKeys = run.items.map(({ storeKey }) => storeKey);
  const earlier = selectRunsOfStores(storeKeys, allEarlier);
  const comparableRuns = selectComparableRuns(run, earlier)
    .filter(({ id }) => id !== run.id)
    .slice(-TREND_RUNS);
  const failures = groupFailures(run, earlier, lookback);
  return {
    run,
    hasEarlierRuns: allEarlier.some(({ id }) => id !== run.id),
    failures,
    gone: findGoneFailures(run, earlier, lookback),
    closed: findClosedFailures(run, allEarlier),
    open: findOpenFailures(run, failures),
    gaps: listNightlyGaps(run),
    recentOutcomes: [...comparableRuns, run].map(toStripCell),
    trends: computeTrends([...comparableRuns, run]),
  };
}
