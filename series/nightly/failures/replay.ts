/**
 * Replays the stored trial of a failure that an earlier nightly run left open. Only this can show that the failure is
 * gone.
 *
 * A failure may recur only sometimes, so it takes several clean runs (in the simulator: nearby seeds), more for a rarer
 * one. They add up over nightly runs, but count only on another commit than the one that failed. Only a violation
 * changes the nightly run's outcome: an inconclusive replay leaves the failure open, and says why.
 */

import { reasonFor } from '../../../history/reasons/reason.ts';
import type { NightlyItem, Replay } from '../../../history/store/nightly-run.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import { discardTrials } from '../../../history/store/results-folder.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { type FailureHistory, isSameCommit, rankExamples } from '../../../reports/nightly/failure-history.ts';
import { isSameCheck } from '../../../reports/nightly/systems.ts';
import { pluralize, truncate } from '../../../reports/wording.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { loadTrial } from '../../../trial/project/recorded.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { trialTraits } from '../../../trial/spec/traits.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { describeOracle, isSameOracle, oracleOf } from '../../../trial/verdict/oracle.ts';
import { traitsOf } from '../../../world/traits.ts';
import type { TryRange } from '../../corpus/corpus.ts';
import { isEvidence } from '../../evidence.ts';
import {
  computeTriesNeeded,
  describeCertainty,
  describeCleanSeeds,
  type FailureRate,
  readFailureRate,
} from '../../repro/certainty.ts';
import { computeSeedsNeeded } from '../../repro/nearby-failure.ts';
import { type ReproductionResult, reproduceTrial } from '../../repro/reproduce.ts';
import { buildRerunSpec } from '../../repro/rerun-spec.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import { exportTrialResult } from '../trial-result.ts';
import type { FailureMemory } from './memory.ts';

/** `budgetMs` is this failure's share of the time. A run that has begun may take until `limitMs`. */
export interface ReplayContext extends ItemContext, Pick<FailureMemory, 'isStillTested'> {
  readonly commit: string | null;
  readonly config: string | undefined;
}

export interface FailureReplayResult extends Omit<Replay, 'failure'> {
  /** `finder` is the earlier item whose trial ran. `isSame`: it failed the same check as then. */
  readonly violation?: { readonly result: ItemResult; readonly finder: NightlyItem; readonly isSame: boolean };
}

interface FailureExample {
  readonly finder: NightlyItem;
  readonly trial: TrialRow;
  readonly spec: CompleteSpec;
}

/** The most concurrent runs. The runner allows fewer on a busy machine. */
const CONCURRENCY_MAX = 3;
const RUNS_MIN = { recurred: 5, seenOnce: 10 };
const CAUSE_CHARS_MAX = 500;
const NO_TIME = 'the budget left too little time';

const buildOpenResult = (sentence: string, cleanRuns = 0): FailureReplayResult => ({
  isGone: false,
  cleanRuns,
  sentence,
});

/** Never rejects. */
export async function replayFailure(failure: FailureHistory, context: ReplayContext): Promise<FailureReplayResult> {
  try {
    const example = await findExample(failure, context);
    if (typeof example === 'string') return buildOpenResult(`not replayed: ${example}`);
    const leastMs = traitsOf(example.spec).hasRealTime ? example.spec.timeMs : 0;
    if (context.limitMs <= leastMs) return buildOpenResult(`not replayed: ${NO_TIME}`);
    return await replayExample(failure, example, context);
  } catch (error) {
    return buildOpenResult(`not replayed: ${truncate(reasonFor(error).text, CAUSE_CHARS_MAX)}`);
  }
}

/** Returns the best stored trial of the latest nightly run that has one, or a sentence on why there is none. */
async function findExample(
  { occurrences: sightings }: FailureHistory,
  context: ReplayContext,
): Promise<FailureExample | string> {
  const { store: database, config, definitions } = context;
  const stored = new Set(database.listAges().flatMap(({ id, outcome }) => (outcome === 'violation' ? id : [])));
  let problem = 'its trial is not in the results folder';
  for (const finder of sightings.toReversed().flatMap(({ items }) => rankExamples(items))) {
    if (finder.trial === null || !stored.has(finder.trial)) continue;
    const { trial } = await loadTrial(database, database.getTrial(finder.trial), { config, definitions });
    const spec = buildRerunSpec(database, trial);
    if (context.isStillTested(finder, spec)) return { finder, trial, spec };
    problem = 'the configuration no longer has its options, workload, promise or faults';
  }
  return problem;
}

async function replayExample(
  failure: FailureHistory,
  example: FailureExample,
  context: ReplayContext,
): Promise<FailureReplayResult> {
  const { store: database, commit } = context;
  const { isDeterministic: repeats } = traitsOf(example.spec);
  const oracle = oracleOf(parseStoredVerdict(example.trial));
  const rate = estimateFailureRate(failure, example, database);
  const nearbyRate = readFailureRate(database, example.trial);
  const earlierCleanRuns = failure.cleanRuns.changed;
  const needed = repeats ? computeSeedsNeeded(example.spec, nearbyRate, 'unattended') : computeRunsNeeded(rate);
  const part = { from: earlierCleanRuns, count: Math.max(1, needed - earlierCleanRuns) };
  const { trials, tally, tries, cleanSeeds = 0 } = await rerunExample(example, part, context);
  const failed = trials.find(({ outcome }) => outcome === 'violation');
  const otherTrialIds = trials.flatMap((run) => (run === failed ? [] : (run.stored?.id ?? [])));
  discardTrials(database, otherTrialIds);

  if (failed?.stored !== undefined) {
    const isSame = isSameOracle(failed.oracle, oracle);
    // The next nightly run replays this new trial, and `repro` gets its bundle, so it inherits the failure rate.
    const updatedRate = repeats
      ? nearbyRate
      : { same: rate.same + tally.same, tries: rate.tries + earlierCleanRuns + tries };
    if (isSame && oracle !== null && updatedRate !== null) {
      saveReproCount(database.directory, failed.stored.id, {
        ...updatedRate,
        other: 0,
        at: Date.now(),
        commit,
        oracle: describeOracle(oracle),
      });
    }
    const names = { id: `replay/${failure.fingerprint.id}`, title: `replay of ${example.finder.id}`, again: null };
    const result = { ...exportTrialResult(names, failed.stored, context), tested: failed.tested };
    const sentence = isSame ? 'its replay failed' : 'its replay failed another check';
    return { ...buildOpenResult(sentence), violation: { result, finder: example.finder, isSame } };
  }

  const seeds = tally.counted > 0 && tally.outcomes.broken === 0 ? cleanSeeds : 0;
  const cleanCount = repeats ? seeds : tries;
  const inconclusive = tally.brokenOrUnknown[0] ?? trials.find((run) => !isEvidence(run, oracle));
  const cause =
    tally.interrupted || inconclusive === undefined ? NO_TIME : truncate(inconclusive.summary, CAUSE_CHARS_MAX);
  if (cleanCount === 0) return buildOpenResult(`its replay proved nothing: ${cause}`);
  if (isSameCommit(failure.last.run.commit, commit))
    return buildOpenResult('its replay passed, but the commit is still the one that failed', cleanCount);
  const total = earlierCleanRuns + cleanCount;
  if (total < needed)
    return buildOpenResult(`its replay has passed ${total} of the ${needed} runs needed: ${cause}`, cleanCount);
  const proof = repeats
    ? `in the simulator; ${describeCleanSeeds(total, nearbyRate)}`
    : `${pluralize(total, 'time')}; ${describeProof(rate, total)}`;
  return { isGone: true, cleanRuns: cleanCount, sentence: `its replay passed ${proof}` };
}

/** The rate errs on the high side, because it may count the trial that was chosen for having failed. */
const computeRunsNeeded = (rate: FailureRate): number =>
  Math.max(computeTriesNeeded(rate), rate.same > 1 ? RUNS_MIN.recurred : RUNS_MIN.seenOnce);

const describeProof = (rate: FailureRate, runs: number): string =>
  rate.same > 1 ? describeCertainty(rate, runs) : 'no rerun had ever failed, so a rare bug may still be there';

/**
 * Estimates the failure rate as `same` failures in `tries` runs. If no rerun has failed yet, it uses the other seeds of
 * the same matrix cell.
 */
function estimateFailureRate(
  { last, cleanRuns }: FailureHistory,
  { finder, trial }: FailureExample,
  database: ResultsDatabase,
): FailureRate {
  const isSameCell = (item: NightlyItem): boolean =>
    item !== finder && item.kind === 'trial' && isSameCheck(item, finder);
  const failed = 1 + last.items.filter(isSameCell).length;
  const passed = last.run.items.filter((item) => isSameCell(item) && item.outcome === 'pass').length;
  const { same, tries } = readFailureRate(database, trial) ?? { same: failed, tries: failed + passed };
  return { same, tries: tries + cleanRuns.unchanged };
}

/** Ends at the first run that fails, or that ends after the failure's share of the time. */
function rerunExample(
  { trial, spec }: FailureExample,
  part: TryRange,
  context: ReplayContext,
): Promise<ReproductionResult> {
  const { store: database, runner, budgetMs, limitMs, signal } = context;
  const startedAt = performance.now();
  const outOfTime = new AbortController();
  let runs = 0;
  return reproduceTrial(database, spec, oracleOf(parseStoredVerdict(trial)), {
    runner,
    tries: traitsOf(spec).isDeterministic ? 1 : part.count,
    seeds: part,
    budgetMs: trialTraits(spec).simulatesServers ? budgetMs : null,
    enough: 1,
    atOnce: CONCURRENCY_MAX,
    without: [],
    of: trial.id,
    traceHash: trial.traceHash,
    signal: abortAfter(limitMs, signal, outOfTime.signal),
    onTry() {
      context.onProgress(pluralize(++runs, 'run'));
      if (!traitsOf(spec).isDeterministic && performance.now() - startedAt > budgetMs) outOfTime.abort();
    },
  });
}
