/**
 * Replays the stored trial of a failure that an earlier nightly run left open. Only this can show that the failure is
 * gone.
 *
 * A failure may recur only sometimes, so it takes several clean runs (in the simulator: nearby seeds), more for a rarer
 * one. They add up over nightly runs, but count only if the code has changed since it failed. open-failures.ts
 * decides what a failure that stays open means for the run.
 */

import { reasonFor } from '../../../history/reasons/reason.ts';
import type { NightlyItem } from '../../../history/store/nightly-run.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import { discardTrials } from '../../../history/store/results-folder.ts';
import type { TrialRow } from '../../../history/store/stored-trial.ts';
import { qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import { type FailureHistory, rankExamples, type TestedCode } from '../../../reports/nightly/failure-history.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { joinWithAnd, pluralize, truncate } from '../../../runtime/text.ts';
import { type LoadedTrial, loadTrial } from '../../../trial/project/recorded.ts';
import { withoutFinalFaults } from '../../../trial/spec/final-faults.ts';
import { buildOriginalSpec } from '../../../trial/spec/original.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { storeKeyOf } from '../../../trial/spec/store-key.ts';
import { hasBackgroundFaults } from '../../../trial/spec/traits.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { describeOracle } from '../../../trial/verdict/oracle.ts';
import { traitsOf } from '../../../world/traits.ts';
import { reviseStoredTrial } from '../../confirm/revise.ts';
import { isSameFailure, isWrongAnswer } from '../../identity/compare.ts';
import { sumRates } from '../../repro/certainty.ts';
import { readRecordedFailure } from '../../repro/recorded-failure.ts';
import { decideRecurrence } from '../../repro/recurrence.ts';
import { buildRerunSpec } from '../../repro/rerun-spec.ts';
import { hasChangedFiles } from '../../repro/unchanged-code.ts';
import { keepFaults } from '../../schedules.ts';
import type { TrialSummary } from '../../summary.ts';
import { exportRerunResult } from '../execute/rerun-result.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import { describeClosing, planClosing, sumFailedCodeRuns, withoutFirstFind } from './closing.ts';
import type { FailureMemory } from './memory.ts';
import { listStoredViolations, type Obstacle, type ReplayVerdict } from './open-failures.ts';
import { hasFailedOn, isSameCode } from './tested-code.ts';

/** `budgetMs` is this failure's share of the time. A run that has begun may take until `limitMs`. */
export interface ReplayContext extends ItemContext, Pick<FailureMemory, 'isStillTested'> {
  readonly code: TestedCode;
  readonly config: string | undefined;
}

export interface FailureReplayResult extends ReplayVerdict {
  /** `finder` is the earlier item whose trial ran. `isSame`: it shows the same failure as then. */
  readonly violation?: { readonly result: ItemResult; readonly finder: NightlyItem; readonly isSame: boolean };
}

interface FailureExample extends LoadedTrial {
  readonly finder: NightlyItem;
  readonly spec: CompleteSpec;
  /** Set if the spec lacks these faults of the trial. Its clean runs then close nothing. */
  readonly droppedFaults?: readonly string[];
}

/** The most concurrent runs. The runner allows fewer on a busy machine. */
const CONCURRENCY_MAX = 3;
const CAUSE_CHARS_MAX = 500;

const TOO_LITTLE_TIME = 'the budget has too little time for its replays: raise --budget';

interface Refusal {
  readonly why: string;
  readonly obstacle?: Obstacle;
}

/** Never rejects. */
export async function replayFailure(failure: FailureHistory, context: ReplayContext): Promise<FailureReplayResult> {
  let isFailedCode = hasFailedOn(failure, context.code);
  const refuse = ({ why, obstacle }: Refusal): FailureReplayResult => ({
    isGone: false,
    cleanRuns: 0,
    isFailedCode,
    obstacle,
    sentence: `it was not replayed, because ${why}`,
  });
  try {
    if (context.signal.aborted) return refuse({ why: 'the nightly run was interrupted' });
    const example = await findExample(failure, context);
    if ('why' in example) return refuse(example);
    isFailedCode &&= !hasChangedFiles(example);
    const result = await replayExample(failure, example, { ...context, isFailedCode });
    if (example.droppedFaults === undefined || result.violation !== undefined) return result;
    const dropped = joinWithAnd(example.droppedFaults);
    const sentence = `the configuration no longer has ${dropped}, and the failure did not show with its other faults`;
    return { isGone: false, cleanRuns: 0, isFailedCode, obstacle: 'unconfigured', sentence };
  } catch (error) {
    return refuse({ why: truncate(reasonFor(error).text, CAUSE_CHARS_MAX), obstacle: 'unreplayable' });
  }
}

/** Returns the best stored trial of the latest nightly run that has one. Runs of the present code come first. */
async function findExample(
  { occurrences, isSetAside }: FailureHistory,
  context: ReplayContext,
): Promise<FailureExample | Refusal> {
  const { store: database, config, definitions, code } = context;
  const stored = listStoredViolations(database);
  const sightings = occurrences
    .toReversed()
    .sort((a, b) => Number(isSameCode(b.run, code)) - Number(isSameCode(a.run, code)));
  let fallback: FailureExample | undefined;
  let refusal: Refusal = { why: 'its trial is not in the results folder', obstacle: 'unreplayable' };
  for (const finder of sightings.flatMap(({ items }) => rankExamples(items))) {
    if (finder.trial === null || !stored.has(finder.trial)) continue;
    const { trial, changes } = await loadTrial(database, database.getTrial(finder.trial), { config, definitions });
    const spec = buildRerunSpec(database, trial);
    const { storeKey } = trial.provenance;
    if (storeKey !== undefined && storeKey !== storeKeyOf(spec))
      return { why: `it is a failure of another store, ${storeKey}`, obstacle: 'other-store' };
    if (context.isStillTested(finder, spec)) return { finder, trial, changes, spec };
    const reduced = isSetAside ? undefined : keepConfiguredFaults(spec, (one) => context.isStillTested(finder, one));
    fallback ??= reduced && { finder, trial, changes, ...reduced };
    refusal = {
      why: 'the configuration no longer has its options, workload, consistency model or faults',
      obstacle: 'unconfigured',
    };
  }
  return fallback ?? refusal;
}

/** The fault that has left the configuration may be one that the failure never needed. */
function keepConfiguredFaults(spec: CompleteSpec, isConfigured: (spec: CompleteSpec) => boolean) {
  const droppedFaults = spec.faults.filter((name) => !isConfigured({ ...spec, faults: [name] }));
  const kept = spec.schedule.filter((fault) =>
    [fault.kind, qualifiedFaultName(fault)].every((name) => !droppedFaults.includes(name)),
  );
  const reduced = keepFaults({ ...withoutFinalFaults(spec), original: undefined }, kept);
  const isPossible = kept.length > 0 && droppedFaults.length > 0 && !hasBackgroundFaults(spec) && isConfigured(reduced);
  return isPossible ? { spec: reduced, droppedFaults } : undefined;
}

/** Unlike a crash, wrong answers after the preflight let a trial run to its end. */
const hasOnlyWrongAnswers = ({ symptoms = [], reasons, mainOperations = 0 }: TrialSummary): boolean =>
  mainOperations > 0 &&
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
  context: ReplayContext & { readonly isFailedCode: boolean },
): Promise<FailureReplayResult> {
  const { store: database, runner, code, budgetMs, isFailedCode } = context;
  const recordedFailure = readRecordedFailure(database, trial);
  const inherited = finder.kind === 'replay' ? recordedFailure.rate : undefined;
  const rate = sumFailedCodeRuns(history, database, listStoredViolations(database), inherited);
  const cleanBefore = isFailedCode ? 0 : history.cleanRuns;
  const plan = { ...planClosing(spec, rate, code.commit === null && changes.length === 0), cleanBefore };
  /** `cleanRuns` are those of this nightly run. `why` says what kept it from making more. */
  const leaveOpen = (cleanRuns: number, why: string | null, obstacle?: Obstacle): FailureReplayResult => {
    const missingRuns = Math.max(1, plan.tries - cleanBefore - cleanRuns);
    const known = { ...rate, tries: rate.tries + (isFailedCode ? cleanRuns : 0) };
    const progress = isFailedCode
      ? `it has failed in ${known.same} of ${pluralize(known.tries, 'run')} so far`
      : `it has ${plan.tries - missingRuns} of the ${plan.tries} clean replays that would close it`;
    const next = isFailedCode ? null : `the next nightly run begins with the other ${missingRuns}`;
    const sentence = [progress, why ?? next].filter(Boolean).join('; ');
    return {
      isGone: false,
      cleanRuns,
      isFailedCode,
      rate: known,
      ...(!isFailedCode && { missingRuns }),
      obstacle,
      sentence,
    };
  };
  const { hasRealTime, isDeterministic } = traitsOf(spec);
  if (context.limitMs <= (hasRealTime ? spec.timeMs : 0)) return leaveOpen(0, TOO_LITTLE_TIME);
  const isOriginalTested = context.isStillTested(finder, buildOriginalSpec(spec) ?? spec);
  const isExcused = context.known?.createExcuseTest();
  // A wrong answer may hide another wrong answer or a loss, but not a crash.
  const isCrash = recordedFailure.oracle.violation === 'crash';
  const matches = (run: TrialSummary): boolean => hasOnlyWrongAnswers(run) && isExcused?.(run) === true;
  const failure = {
    ...recordedFailure,
    rate: rate.tries > 1 ? rate : undefined,
    ...(isCrash && isExcused && { ignored: { matches, faults: spec.faults } }),
    spec: isOriginalTested ? spec : { ...spec, original: undefined },
  };
  const timeUp = abortAfter(context.limitMs, context.signal);
  const { answer, outcome, isClean, why, decisiveRun, stage, tally, cleanTries, recorded } = await decideRecurrence(
    failure,
    {
      ...plan,
      runner,
      budgetMs,
      database: () => database,
      repeatOf: trial.id,
      isExcused,
      atOnce: CONCURRENCY_MAX,
      signal: timeUp,
      isCodeUnchanged: isFailedCode,
      onProgress: (text) => context.onProgress(text),
    },
  );

  if (outcome === 'violation' && decisiveRun?.stored !== undefined) {
    const isSame = answer === 'recurs';
    // A simulation that fails as it was recorded says nothing about how often the bug shows.
    const isSample = isSame && !(isDeterministic && (stage === 'the recorded trial' || stage === 'the original trial'));
    const failedRuns = isSample ? [...tally.finds.keys()].filter((run) => isSameFailure(run, failure)).length : 0;
    const cleanRuns = isSample ? Math.max(0, tally.counted - tally.outcomes.violation) : 0;
    // `repro` gets the bundle of this new trial, so the trial inherits the failure rate.
    const total = sumRates([rate, { same: failedRuns, tries: failedRuns + cleanRuns + cleanBefore }]);
    const labels = { other: 0, at: Date.now(), commit: code.commit, oracle: describeOracle(failure.oracle) };
    if (isSame && total.tries > 1)
      saveReproCount(database.directory, decisiveRun.stored.id, { ...(withoutFirstFind(total) ?? total), ...labels });
    if (isSame) inheritBlame(database, trial, decisiveRun.stored.id);
    const names = { id: `replay/${history.fingerprint.id}`, title: `replay of ${finder.id}`, again: null };
    const exported = await exportRerunResult(
      names,
      { ...decisiveRun, stored: decisiveRun.stored },
      {
        ...context,
        signal: abortAfter(budgetMs, timeUp),
        isOfExpectedFailure: isSame && context.known?.excuses([history.fingerprint]),
      },
    );
    const result = { ...exported, tested: decisiveRun.tested };
    const sentence = isSame ? 'its replay failed' : 'its replay failed in another way';
    const violation = { result, finder, isSame };
    const isExpected = context.known?.excuses(result.symptoms ?? []) === true;
    if (isExpected && !isSame && !isDeterministic && !isFailedCode) {
      // An expected failure that shows now and then must not undo the clean repeats beside it.
      const repeatsMissing = plan.tries - (plan.nearbyTries ?? 1) - cleanBefore;
      const passes = Math.min(recorded.tries - recorded.same - recorded.other, repeatsMissing);
      if (passes > 0) return { ...leaveOpen(passes, 'the others showed an expected failure'), violation };
    }
    // An expected failure may hide this one for good, even if it looks the same: its id can differ.
    const isHidden = !isSame || (isExpected && !context.known?.excuses([history.fingerprint]));
    const obstacle = isHidden ? 'unreplayable' : undefined;
    return { isGone: false, cleanRuns, failedRuns, isFailedCode, obstacle, sentence, violation };
  }
  if (decisiveRun?.stored !== undefined) discardTrials(database, [decisiveRun.stored.id]);

  if (answer === 'gone') {
    const sentence = describeClosing(cleanBefore + cleanTries, why);
    return { isGone: true, cleanRuns: cleanTries, isFailedCode, sentence };
  }
  // The last try counts only together with whatever else is missing, such as the runs of the original trial.
  const cleanRuns = isFailedCode ? cleanTries : Math.max(0, Math.min(cleanTries, plan.tries - 1 - cleanBefore));
  const isOutOfTime = timeUp.aborted || (outcome === 'unknown' && decisiveRun === undefined);
  if (isClean || isOutOfTime)
    return leaveOpen(cleanRuns, cleanRuns === 0 && !context.signal.aborted ? TOO_LITTLE_TIME : null);
  const cause = truncate(why, CAUSE_CHARS_MAX);
  if (cleanRuns > 0) return leaveOpen(cleanRuns, `a replay proved nothing: ${cause}`);
  return leaveOpen(0, `its replays proved nothing: ${cause}`, 'unreplayable');
}
