/**
 * Answers one step of `git bisect` for `ordeal repro --bisect`, by rerunning a recorded failure on the code that is
 * checked out. The commit is bad if a run fails the same check (oracle) with an equivalent anomaly, and good after
 * enough clean runs. It is skipped if the runs were inconclusive or showed only another failure.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { pluralize } from '../../reports/wording.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { isSameFailure, normalizeShape } from '../equivalent-anomalies.ts';
import { isEvidence } from '../evidence.ts';
import { findEquivalentIds, fingerprintOf } from '../nightly/fingerprint.ts';
import type { TrialSummary } from '../summary.ts';
import { computeTriesNeeded, describeCertainty, describeCleanSeeds, type FailureRate } from './certainty.ts';
import { computeSeedsNeeded } from './nearby-failure.ts';
import { listOtherFailureIds } from './nightly-output.ts';
import { type ReproduceOptions, type ReproductionResult, reproduceTrial, saveFailureRate } from './reproduce.ts';
import { buildRerunSpec } from './rerun-spec.ts';

export interface BisectVerdict {
  readonly commit: 'good' | 'bad' | 'skip';
  readonly why: string;
}

/** One wrong "good" misleads the whole search, so each step must be surer than a single `repro`. */
const CONFIDENCE = 0.99;
const TRIES_WITHOUT_RATE = 20;
/** One failure makes a commit bad. A few more runs measure the rate, which saves runs on the good commits. */
const TRIES_WHEN_BAD = 3;

interface BisectOptions extends Pick<ReproduceOptions, 'runner' | 'signal' | 'atOnce'> {
  readonly oracle: Oracle;
  /** The kinds of anomaly that make a commit bad. */
  readonly shapes: readonly string[];
  readonly rate: FailureRate | null;
  readonly tries?: number | undefined;
}

/**
 * The kinds of anomaly to bisect for. A trial may show several failures. If its bundle lies in a nightly run's output,
 * the anomalies that belong to that run's other failures are left out.
 */
export function findFailureShapes(
  database: ResultsDatabase,
  { id, system }: TrialRow,
  bundle: string | null,
): string[] {
  const { verdict, operations } = loadTrialData(database, id);
  const otherFailureIds =
    bundle === null ? [] : listOtherFailureIds(bundle).flatMap((other) => findEquivalentIds(other, system));
  const context = { system, operation: (index: number) => operations[index] };
  const relevant = verdict.anomalies.filter(
    (anomaly) => !otherFailureIds.includes(fingerprintOf({ ...verdict, anomalies: [anomaly] }, context)?.id ?? ''),
  );
  return (relevant.length > 0 ? relevant : verdict.anomalies).map(normalizeShape);
}

export async function runBisectStep(
  database: ResultsDatabase,
  { trial, changes }: LoadedTrial,
  options: BisectOptions,
): Promise<BisectVerdict> {
  const { oracle, rate } = options;
  const spec = buildRerunSpec(database, trial);
  const defaultTries = rate === null ? TRIES_WITHOUT_RATE : computeTriesNeeded(rate, CONFIDENCE);
  const isAlike = (run: TrialSummary): boolean => isSameFailure(run, options);
  const runs = await reproduceTrial(database, spec, oracle, {
    ...options,
    tries: traitsOf(spec).isDeterministic ? 1 : (options.tries ?? defaultTries),
    seeds: { from: 0, count: options.tries ?? computeSeedsNeeded(spec, rate, 'unattended') },
    isAlike,
    enough: TRIES_WHEN_BAD,
    traceHash: trial.traceHash,
    of: trial.id,
    without: [],
  });
  const same = runs.trials.filter(isAlike).length;
  if (same > 0 && !changes.some(({ of }) => of === 'option')) saveFailureRate(database, trial, oracle, runs);
  return decideVerdict({ ...runs, same }, options);
}

function decideVerdict(
  { same, tries, trials, tally, nearby, cleanSeeds }: ReproductionResult,
  { oracle, rate }: BisectOptions,
): BisectVerdict {
  if (same > 0) return { commit: 'bad', why: `${describeOracle(oracle)} in ${same} of ${pluralize(tries, 'run')}` };
  const [other] = tally.finds.keys();
  if (other?.oracle)
    return { commit: 'skip', why: `another failure may hide it: ${describeOracle(other.oracle)} (${other.shape})` };
  if (nearby !== null) return { commit: 'skip', why: `seed ${nearby.seed} failed once, and then did not` };
  if (tally.outcome !== 'pass') {
    const run = tally.brokenOrUnknown[0] ?? trials.findLast((trial) => !isEvidence(trial, oracle));
    return { commit: 'skip', why: run === undefined ? tally.outcome : `${tally.outcome}: ${run.summary}` };
  }
  const certainty = cleanSeeds === undefined ? describeCertainty(rate, tries) : describeCleanSeeds(cleanSeeds, rate);
  return { commit: 'good', why: `not seen in ${pluralize(tally.counted, 'run')}; ${certainty}` };
}
