/**
 * Replays an open failure on today's system, whatever the configuration has become. Only this can show that it is gone.
 *
 * A failure may recur only sometimes, so it takes several clean runs (in the simulator: nearby seeds), more for a rarer
 * one. They add up over nightly runs, but count only if the code has changed since it failed. open-failures.ts
 * decides what a failure that stays open means for the run.
 */

import { reasonFor } from '../../../history/reasons/reason.ts';
import type { Replay } from '../../../history/store/nightly-run.ts';
import { discardTrials } from '../../../history/store/results-folder.ts';
import type { TestedCode } from '../../../reports/nightly/failure-history.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { pluralize, truncate } from '../../../runtime/text.ts';
import type { TestTarget } from '../../../trial/project/layers.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { storeKeyOf } from '../../../trial/spec/store-key.ts';
import { isSimulated } from '../../../world/name.ts';
import { isFailure, toRecordedFailure } from '../../failure/failure.ts';
import { createExcuseTest } from '../../failure/grouping.ts';
import type { ListedFailure } from '../../failure/list.ts';
import { formatUtcDate } from '../../failure/list.ts';
import { loadListedFailure } from '../../failure/load.ts';
import { readListedRate } from '../../failure/stored.ts';
import { hasFailedOn } from '../../failure/tested-code.ts';
import { isSameFailure, isWrongAnswer } from '../../identity/compare.ts';
import { sumRates } from '../../repro/certainty.ts';
import { NO_RUNS } from '../../repro/measure-rate.ts';
import { decideRecurrence } from '../../repro/recurrence.ts';
import { hasChangedFiles } from '../../repro/unchanged-code.ts';
import type { TrialSummary } from '../../summary.ts';
import { investigateItem } from '../execute/investigate-item.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import { planClosing } from './closing.ts';

/** `budgetMs` is this failure's share of the time. A run that has begun may take until `limitMs`. */
export interface ReplayContext extends ItemContext {
  readonly code: TestedCode;
  readonly config: string | undefined;
  /** The run's store, if it has only one. It takes the place of a recorded one that no longer loads. */
  readonly onlyStore?: Pick<TestTarget, 'system' | 'node'> | undefined;
}

export interface FailureReplayResult {
  readonly replay: Replay;
  /** Those of a replay that failed. */
  readonly results: readonly ItemResult[];
}

/** The most concurrent runs. The runner allows fewer on a busy machine. */
const CONCURRENCY_MAX = 3;
const CAUSE_CHARS_MAX = 500;

const TOO_LITTLE_TIME = 'the budget has too little time for its replays: raise --budget';
const WAY_OUT = 'if that is meant to stay so, list it in "expectedFailures"';

/** Never rejects. */
export async function replayFailure(listed: ListedFailure, context: ReplayContext): Promise<FailureReplayResult> {
  let isFailedCode = hasFailedOn(listed, context.code);
  const refuse = (why: string): FailureReplayResult => ({
    replay: {
      failure: listed.id,
      isGone: false,
      cleanRuns: 0,
      isFailedCode,
      sentence: `it was not replayed, because ${why}`,
    },
    results: [],
  });
  try {
    if (context.signal.aborted) return refuse('the nightly run was interrupted');
    const { store: database, config, definitions, onlyStore } = context;
    const load = (target = {}) => loadListedFailure(database, listed, { config, definitions, ...target });
    const loaded = await load().catch((error) =>
      onlyStore ? load(onlyStore).catch(() => Promise.reject(error)) : Promise.reject(error),
    );
    isFailedCode &&= !hasChangedFiles(loaded);
    return await replayExample(listed, loaded.spec, { ...context, isFailedCode });
  } catch (error) {
    return refuse(`${truncate(reasonFor(error).text, CAUSE_CHARS_MAX)}; ${WAY_OUT}`);
  }
}

/** Unlike a crash, wrong answers after the preflight let a trial run to its end. */
const hasOnlyWrongAnswers = ({ symptoms = [], reasons, mainOperations = 0 }: TrialSummary): boolean =>
  mainOperations > 0 &&
  reasons.every(({ code }) => code !== 'also-broken' && code !== 'ended-early') &&
  symptoms.every(isWrongAnswer);

async function replayExample(
  listed: ListedFailure,
  spec: CompleteSpec,
  context: ReplayContext & { readonly isFailedCode: boolean },
): Promise<FailureReplayResult> {
  const { store: database, runner, budgetMs, isFailedCode } = context;
  const trial = database.findTrial(listed.trial);
  const rate = readListedRate(database, listed);
  const cleanBefore = isFailedCode ? 0 : listed.cleanRuns;
  const plan = { ...planClosing(spec, rate), cleanBefore };
  const common = { failure: listed.id, isGone: false, isFailedCode };
  /** `cleanRuns` are those of this nightly run. `why` says what kept it from making more. */
  const leaveOpen = (cleanRuns: number, why: string | null, results: ItemResult[] = []): FailureReplayResult => {
    const missingRuns = Math.max(1, plan.tries - cleanBefore - cleanRuns);
    const known = sumRates([rate ?? NO_RUNS, { same: 0, tries: isFailedCode ? cleanRuns : 0 }]);
    const progress = isFailedCode
      ? `it has failed in ${known.same} of ${pluralize(known.tries, 'replay')} so far`
      : `it has ${plan.tries - missingRuns} of the ${plan.tries} clean replays that would close it`;
    const next = isFailedCode ? null : `the next nightly run begins with the other ${missingRuns}`;
    const sentence = [progress, why ?? next].filter(Boolean).join('; ');
    return { replay: { ...common, cleanRuns, rate: known, ...(!isFailedCode && { missingRuns }), sentence }, results };
  };
  if (context.limitMs <= (isSimulated(spec) ? 0 : spec.timeMs)) return leaveOpen(0, TOO_LITTLE_TIME);

  const isExcused = createExcuseTest(context.source);
  const recordedFailure = toRecordedFailure(listed, spec);
  // A wrong answer may hide another wrong answer or a loss, but not a crash.
  const isCrash = recordedFailure.oracle.violation === 'crash';
  const matches = (run: TrialSummary): boolean => hasOnlyWrongAnswers(run) && isExcused?.(run) === true;
  const failure = {
    ...recordedFailure,
    rate: rate?.same ? rate : undefined,
    ...(isCrash && isExcused && { ignored: { matches, faults: spec.faults } }),
  };
  const startedAt = performance.now();
  const timeUp = abortAfter(context.limitMs, context.signal);
  const { answer, outcome, isClean, why, decisiveRun, stage, tally, cleanTries, hasHunted, recorded } =
    await decideRecurrence(failure, {
      ...plan,
      runner,
      budgetMs,
      database: () => database,
      ...(trial && { repeatOf: trial.id }),
      isExcused,
      atOnce: CONCURRENCY_MAX,
      signal: timeUp,
      isCodeUnchanged: isFailedCode,
      onProgress: (text) => context.onProgress(text),
    });
  if (decisiveRun !== undefined && isFailure(decisiveRun)) {
    const isViolation = listed.fingerprint.outcome === 'violation';
    // Ids hash the store's name, and the symptom of a crash has the names of its files.
    const isRenamed =
      listed.fingerprint.isProvisional || (listed.provenance.storeKey ?? storeKeyOf(spec)) !== storeKeyOf(spec);
    const isMovedCrash =
      isRenamed && isCrash && stage === 'the recorded trial' && decisiveRun.oracle?.violation === 'crash';
    const isSame = isViolation ? answer === 'recurs' || isMovedCrash : outcome !== 'violation';
    // A simulation that fails as it was recorded says nothing about how often the bug shows.
    const isSample =
      isSame && !(isSimulated(spec) && (stage === 'the recorded trial' || stage === 'the original trial'));
    const failedRuns = isSample
      ? Math.max(1, [...tally.finds.keys()].filter((run) => isSameFailure(run, failure)).length)
      : 0;
    const cleanRuns = isSample ? Math.max(0, tally.counted - tally.outcomes.violation) : 0;
    const total = sumRates([
      rate ?? NO_RUNS,
      { same: failedRuns, tries: failedRuns + cleanRuns + (isSample ? cleanBefore : 0) },
    ]);
    const repeats = {
      finding: listed.finding,
      ...(!isRenamed && { fingerprint: listed.fingerprint }),
      ...(total.tries > 0 && { rate: total }),
    };
    const done = listed.stages.filter(
      (name) => name === 'rate' || (name === 'shrink' && stage === 'the recorded trial'),
    );
    const fields = { spec: decisiveRun.spec ?? spec, run: decisiveRun, ...(isSame && { repeats, stages: done }) };
    const names = { id: `replay/${listed.id}`, title: `replay of ${listed.id}`, again: null };
    const endsAt = startedAt + context.limitMs;
    const { find, results } = await investigateItem(names, fields, {
      ...context,
      endsAt,
      studiesUntil: startedAt + budgetMs,
    });
    const ids = find.listings.map((listing) => listing.listed.id);
    const areExpected = find.listings.every(({ isExpected }) => isExpected);
    if (areExpected && !isSame && !isSimulated(spec) && !isFailedCode) {
      // An expected failure that shows now and then must not undo the clean repeats beside it.
      const repeatsMissing = plan.tries - (plan.nearbyTries ?? 1) - cleanBefore;
      const passes = Math.min(recorded.tries - recorded.same - recorded.other, repeatsMissing);
      if (passes > 0) return leaveOpen(passes, 'the others showed an expected failure', results);
    }
    // A kill or the budget may have ended its investigation before its id was final.
    const isUnfinished = !listed.stages.includes(isSimulated(spec) ? 'blame' : 'record');
    const renamedTo = isSame && (isRenamed || isUnfinished) && !ids.includes(listed.id) ? ids[0] : undefined;
    const failed = isSame ? 'its replay failed' : 'its replay failed in another way';
    const sentence = ids.includes(listed.id) || renamedTo ? failed : `${failed}, as ${ids.join(', ')}`;
    const counts = isSame ? { cleanRuns, failedRuns } : { cleanRuns: 0 };
    return { replay: { ...common, ...counts, ...(renamedTo && { renamedTo }), sentence }, results };
  }
  if (decisiveRun?.stored !== undefined) discardTrials(database, [decisiveRun.stored.id]);
  if (answer === 'gone') {
    const sentence = hasHunted
      ? 'clean replays, and a hunt through the code that they missed'
      : pluralize(cleanBefore + cleanTries, 'clean replay');
    const closed = { fingerprint: listed.fingerprint, lastSeen: formatUtcDate(listed.lastSeenAt) };
    return { replay: { ...common, isGone: true, cleanRuns: cleanTries, closed, sentence }, results: [] };
  }
  // The last try counts only together with whatever else is missing, such as the runs of the original trial.
  const cleanRuns = isFailedCode ? cleanTries : Math.max(0, Math.min(cleanTries, plan.tries - 1 - cleanBefore));
  const isOutOfTime = timeUp.aborted || (outcome === 'unknown' && decisiveRun === undefined);
  if (isClean || isOutOfTime)
    return leaveOpen(cleanRuns, cleanRuns === 0 && !context.signal.aborted ? TOO_LITTLE_TIME : null);
  const cause = truncate(why, CAUSE_CHARS_MAX);
  if (cleanRuns > 0) return leaveOpen(cleanRuns, `a replay proved nothing: ${cause}`);
  return leaveOpen(0, `its replays proved nothing: ${cause}; ${WAY_OUT}`);
}
