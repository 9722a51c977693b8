/**
 * Replays the stored trial of a failure that an earlier nightly run left open. Only this can show that the failure is
 * gone.
 *
 * A failure may recur only sometimes, so it takes several clean runs (in the simulator: nearby seeds), more for a rarer
 * one. They add up over nightly runs, but count only if the code has changed since it failed. Only a violation
 * changes the nightly run's outcome: an inconclusive replay leaves the failure open, and says why.
 */

import { reasonFor } from '../../../history/reasons/reason.ts';
import type { NightlyItem, Replay } from '../../../history/store/nightly-run.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import { discardTrials } from '../../../history/store/results-folder.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { type FailureHistory, isCommit, rankExamples } from '../../../reports/nightly/failure-history.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { truncate } from '../../../runtime/text.ts';
import { type LoadedTrial, loadTrial } from '../../../trial/project/recorded.ts';
import { buildOriginalSpec } from '../../../trial/spec/original.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { storeKeyOf } from '../../../trial/spec/store-key.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { describeOracle } from '../../../trial/verdict/oracle.ts';
import { traitsOf } from '../../../world/traits.ts';
import { reviseStoredTrial } from '../../confirm/revise.ts';
import { isWrongAnswer } from '../../identity/compare.ts';
import { planTries } from '../../repro/certainty.ts';
import { countCellFailures } from '../../repro/nightly-output.ts';
import { readRecordedFailure } from '../../repro/recorded-failure.ts';
import { decideRecurrence, NO_TIME } from '../../repro/recurrence.ts';
import { buildRerunSpec } from '../../repro/rerun-spec.ts';
import { isCodeUnchanged } from '../../repro/unchanged-code.ts';
import type { TrialSummary } from '../../summary.ts';
import { exportRerunResult } from '../execute/rerun-result.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import type { FailureMemory } from './memory.ts';

/** `budgetMs` is this failure's share of the time. A run that has begun may take until `limitMs`. */
export interface ReplayContext extends ItemContext, Pick<FailureMemory, 'isStillTested'> {
  readonly commit: string | null;
  readonly config: string | undefined;
}

export interface FailureReplayResult extends Omit<Replay, 'failure'> {
  /** `finder` is the earlier item whose trial ran. `isSame`: it shows the same failure as then. */
  readonly violation?: { readonly result: ItemResult; readonly finder: NightlyItem; readonly isSame: boolean };
}

interface FailureExample extends LoadedTrial {
  readonly finder: NightlyItem;
  readonly spec: CompleteSpec;
}

/** The most concurrent runs. The runner allows fewer on a busy machine. */
const CONCURRENCY_MAX = 3;
const CAUSE_CHARS_MAX = 500;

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
    const { trial, changes } = await loadTrial(database, database.getTrial(finder.trial), { config, definitions });
    const spec = buildRerunSpec(database, trial);
    const { storeKey } = trial.provenance;
    if (storeKey !== undefined && storeKey !== storeKeyOf(spec)) return `it is a failure of another store, ${storeKey}`;
    if (context.isStillTested(finder, spec)) return { finder, trial, changes, spec };
    problem = 'the configuration no longer has its options, workload, consistency model or faults';
  }
  return problem;
}

/** Unlike a crash, wrong answers after the preflight let a trial run to its end. */
const hasOnlyWrongAnswers = ({
  symptoms = [],
  reasons,
  mainOperations = 0,
  onlyPreflightFailed,
}: TrialSummary): boolean =>
  mainOperations > 0 &&
  !onlyPreflightFailed &&
  reasons.every(({ code }) => code !== 'also-broken' && code !== 'ended-early') &&
  symptoms.every(isWrongAnswer);

/** A replay with the same trace needs the same faults. */
function inheritBlame(database: ResultsDatabase, recorded: TrialRow, replayId: string): void {
  const { blame } = parseStoredVerdict(recorded);
  if (blame && recorded.traceHash === database.getTrial(replayId).traceHash)
    reviseStoredTrial(database, replayId, { blame });
}

async function replayExample(
  history: FailureHistory,
  { finder, trial, changes, spec }: FailureExample,
  context: ReplayContext,
): Promise<FailureReplayResult> {
  const { store: database, runner, commit, budgetMs } = context;
  const recordedFailure = readRecordedFailure(database, trial);
  const knownRate = recordedFailure.rate ?? countCellFailures(history.last.run, finder);
  // Clean runs of the commit that failed show that the failure is rarer than it seemed.
  const rate = knownRate && { ...knownRate, tries: knownRate.tries + history.cleanRuns.unchanged };
  const isOriginalTested = context.isStillTested(finder, buildOriginalSpec(spec) ?? spec);
  const isExcused = context.known?.createExcuseTest(spec.system);
  // A wrong answer may hide another wrong answer or a loss, but not a crash.
  const isCrash = recordedFailure.oracle.violation === 'crash';
  const matches = (run: TrialSummary): boolean => hasOnlyWrongAnswers(run) && isExcused?.(run) === true;
  const failure = {
    ...recordedFailure,
    rate,
    ...(isCrash && isExcused && { ignored: { matches, faults: spec.faults } }),
    spec: isOriginalTested ? spec : { ...spec, original: undefined },
  };
  const plan = { ...planTries(failure, 'high'), cleanBefore: history.cleanRuns.changed };
  const isUnchanged = isCodeUnchanged({ trial, changes }, { failed: history.last.run.commit, current: commit });
  const timeUp = abortAfter(context.limitMs, context.signal);
  const { answer, outcome, isClean, why, decisiveRun, recorded, cleanTries } = await decideRecurrence(failure, {
    ...plan,
    runner,
    budgetMs,
    database: () => database,
    repeatOf: trial.id,
    isExcused,
    atOnce: CONCURRENCY_MAX,
    signal: timeUp,
    isCodeUnchanged: isUnchanged,
    onProgress: (text) => context.onProgress(text),
  });

  if (outcome === 'violation' && decisiveRun?.stored !== undefined) {
    const isSame = answer === 'recurs';
    // The next nightly run replays this new trial, and `repro` gets its bundle, so it inherits the failure rate.
    const updatedRate = traitsOf(spec).isDeterministic
      ? rate
      : { same: (rate?.same ?? 0) + recorded.same, tries: (rate?.tries ?? 0) + plan.cleanBefore + recorded.tries };
    const labels = { other: 0, at: Date.now(), commit, oracle: describeOracle(failure.oracle) };
    if (isSame && updatedRate?.same)
      saveReproCount(database.directory, decisiveRun.stored.id, { ...updatedRate, ...labels });
    if (isSame) inheritBlame(database, trial, decisiveRun.stored.id);
    const names = { id: `replay/${history.fingerprint.id}`, title: `replay of ${finder.id}`, again: null };
    const exported = await exportRerunResult(
      names,
      { ...decisiveRun, stored: decisiveRun.stored },
      {
        ...context,
        signal: abortAfter(budgetMs, timeUp),
        isOfExpectedFailure: isSame && context.known?.excuses([history.fingerprint], spec.system),
      },
    );
    const result = { ...exported, tested: decisiveRun.tested };
    const sentence = isSame ? 'its replay failed' : 'its replay failed in another way';
    return { ...buildOpenResult(sentence), violation: { result, finder, isSame } };
  }
  if (decisiveRun?.stored !== undefined) discardTrials(database, [decisiveRun.stored.id]);

  const cause = truncate(why, CAUSE_CHARS_MAX);
  if (!isClean && cleanTries === 0) return buildOpenResult(`its replay proved nothing: ${cause}`);
  // Later nightly runs would take the runs of uncommitted code for those of a fix.
  if (isUnchanged) return buildOpenResult(`its replay passed, but ${cause}`, isCommit(commit) ? cleanTries : 0);
  if (answer === 'gone') return { isGone: true, cleanRuns: cleanTries, sentence: `its replay passed; ${why}` };
  const passed = Math.min(plan.cleanBefore + cleanTries, plan.tries - 1);
  return buildOpenResult(
    `its replay has passed ${passed} of the ${plan.tries} runs needed: ${cause}`,
    passed - Math.min(passed, plan.cleanBefore),
  );
}
