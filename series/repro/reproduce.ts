/**
 * The runs of `ordeal repro`. For a failure it asks recurrence.ts whether that is gone; any other trial simply runs
 * again. It then leaves out kinds of faults if asked to, and checks that a simulated rerun matches its record.
 */

import { worstOf } from '../../history/outcome.ts';
import { readReproCounts } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { crashesOnly, findBuiltInFault } from '../../nemesis/lookup.ts';
import { qualifiedFaultName } from '../../nemesis/scheduling/schedule.ts';
import { digestAnswers, isSameTrial } from '../../trial/determinism.ts';
import { describeUnknownName, InputError } from '../../trial/input-error.ts';
import { PROCESS_TRIES } from '../../trial/repro-rate.ts';
import { mayHaveFinalFaults, withoutFinalFaults } from '../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isTraced, worldKindOf } from '../../trial/spec/world-kind.ts';
import { parseStoredVerdict } from '../../trial/stored.ts';
import { findDifferingOperation } from '../../trial/verdict/rejudge.ts';
import { isSimulated } from '../../world/name.ts';
import type { RecordedFailure } from '../failure/failure.ts';
import type { Runner } from '../runner.ts';
import { copyMissingStacks } from '../stacks/copy-stacks.ts';
import type { TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';
import { countRuns, type FailureRate, planTries } from './certainty.ts';
import { copyCompletedEnvironment } from './copy-environment.ts';
import {
  type EnvironmentDifference,
  findEnvironmentDifferences,
  readRecordedSoftware,
  readRerunEnvironment,
} from './differences.ts';
import { completeStoredRate } from './measure-rate.ts';
import { findMismatch, hasDrifted, type MismatchContext, mayHaveChanged, type TrialToReproduce } from './mismatch.ts';
import { type ProgressListener, reportTries } from './progress.ts';
import { decideRecurrence, type Recurrence, type RerunStage } from './recurrence.ts';
import { type RepeatResult, repeatTrial } from './repeat-trial.ts';
import { buildRerunSpec } from './rerun-spec.ts';

const MEASURING_BUDGET_MS = 30_000;

interface ReproduceOptions {
  readonly failure: RecordedFailure | null;
  readonly runner: Runner;
  readonly signal: AbortSignal;
  /** Gets every run of the command. */
  readonly tally: Tally;
  /** How often the recorded trial itself runs. */
  readonly tries?: number;
  readonly threads?: number;
  /** Kinds of faults to leave out, one at a time, or "each". */
  readonly without?: readonly string[];
  readonly isCodeUnchanged: boolean;
  readonly onProgress: ProgressListener;
  onWarning(text: string): void;
  /** Explains a long wait. */
  readonly onNotice?: (text: string) => void;
}

export interface Reproduction extends Pick<MismatchContext, 'sameTrace' | 'decisiveRun'> {
  /** Null if the recorded trial did not fail. */
  readonly recurrence: Recurrence | null;
  readonly recorded: RepeatResult;
  /** By the kind of fault that was left out. */
  readonly variants: ReadonlyMap<string, RepeatResult>;
  /** The outcome of all runs, and those among them that failed, whatever they ran for. */
  readonly outcome: TrialOutcome;
  readonly failures: readonly TrialSummary[];
  readonly isCutShort: boolean;
  /** How many nearby seeds failed, if this command measured that. */
  readonly nearbyRate: FailureRate | null;
  /** The trace differs, but no operation does, as after adding a print. */
  readonly isSameHistory: boolean;
  /** Why a simulated rerun does not match its record, although it should. */
  readonly mismatch: string | null;
  readonly environmentDifferences: readonly EnvironmentDifference[];
}

export async function reproduceTrial(
  database: ResultsDatabase,
  record: TrialToReproduce,
  options: ReproduceOptions,
): Promise<Reproduction> {
  const { trial, oracle } = record;
  const { failure, runner, signal, tally } = options;
  const spec = failure?.spec ?? buildRerunSpec(database, trial);
  const { recurrence, recorded, variants } = await runReruns(database, trial.id, spec, options);

  const { outcomes, interrupted } = recorded.tally;
  const isComparable = isSimulated(spec) && outcomes.broken === 0 && !interrupted;
  // Without its digest, an edited history shows only in a rerun of the same code. findMismatch reports that.
  const mayBeEdited = trial.historyDigest === null && !mayHaveChanged(record);
  const answersDigest =
    isComparable && !mayBeEdited
      ? digestAnswers(database.readOperations(trial.id), parseStoredVerdict(trial))
      : undefined;
  const sameTrace = isComparable
    ? !hasDrifted(trial, oracle) && recorded.trials.every((run) => isSameTrial(run, { ...trial, answersDigest }))
    : null;
  // If the trace differs, one more run distinguishes changed code from nondeterminism.
  const secondRun =
    sameTrace === false && mayHaveChanged(record)
      ? await runner.run(spec, { purpose: 'calibration', tally, signal })
      : null;

  // Only the unchanged reruns can show that a failure is gone, but any run can show one.
  const { outcome } = recurrence ?? recorded.tally;
  const decisiveRun = recurrence
    ? recurrence.decisiveRun
    : recorded.trials.findLast((run) => outcome !== 'pass' && run.outcome === outcome);
  const failures = [...tally.finds.keys(), ...tally.brokenOrUnknown].map((run) =>
    run.stored === undefined && run.spec && run.spec === decisiveRun?.spec ? decisiveRun : run,
  );
  const worstOutcome = worstOf([outcome, ...failures.map((run) => run.outcome)]);
  const isCutShort = signal.aborted && worstOutcome !== 'violation';
  const context = { ...record, secondRun, sameTrace, decisiveRun, interrupted: signal.aborted };
  const mismatch = isCutShort ? null : findMismatch(database, recorded, context);
  // In-process nodes may share state between trials, and that can look like a violation. Separate programs cannot.
  const violationStands = worstOutcome === 'violation' && mismatch?.isNondeterminism && isTraced(spec);
  const rerunId = recorded.trials[0]?.stored?.id;
  if (sameTrace && rerunId !== undefined) {
    copyCompletedEnvironment(database, trial.id, rerunId);
    copyMissingStacks(database, trial.id, rerunId);
  }
  return {
    recurrence,
    recorded,
    variants,
    sameTrace,
    decisiveRun,
    failures,
    isCutShort,
    nearbyRate: recorded.same > 0 && mismatch === null ? await measureNearbyRate(database, record, options) : null,
    mismatch: mismatch?.text ?? null,
    outcome: mismatch === null || violationStands ? worstOutcome : 'broken',
    isSameHistory:
      sameTrace === false && rerunId !== undefined && findDifferingOperation(database, trial.id, rerunId) === null,
    environmentDifferences: rerunId
      ? findEnvironmentDifferences(spec, readRecordedSoftware(trial), readRerunEnvironment(database.getTrial(rerunId)))
      : [],
  };
}

/**
 * An exact repeat says nothing about the rate, so the first `repro` of simulated servers also runs nearby seeds. For
 * other simulated trials, a rate would save none of the tries that confirm a fix.
 */
async function measureNearbyRate(
  database: ResultsDatabase,
  { trial, changes }: TrialToReproduce,
  { failure, runner, signal, tries, threads, onProgress }: ReproduceOptions,
): Promise<FailureRate | null> {
  if (failure === null || failure.rate !== undefined || worldKindOf(failure.spec) !== 'servers') return null;
  if (tries !== undefined || signal.aborted || changes.some(({ of }) => of === 'option')) return null;
  if (readReproCounts(database.directory, trial.id).length > 0) return null;
  const options = { runner, signal, onProgress, atOnce: threads, budgetMs: MEASURING_BUDGET_MS };
  return completeStoredRate(database, trial, failure, options);
}

async function runReruns(database: ResultsDatabase, repeatOf: string, spec: CompleteSpec, options: ReproduceOptions) {
  const { failure, runner, signal, tries, isCodeUnchanged, onProgress } = options;
  const kindsToOmit = resolveKindsToOmit(spec, options);
  const plan = tries === undefined || isSimulated(spec) ? planTries(failure ?? { spec }, 'normal') : { tries };
  const repeats = tries ?? countRuns(spec, plan).repeats;
  const sampleSize = tries ?? Math.min(repeats, PROCESS_TRIES);
  const common = {
    runner,
    signal,
    failure,
    sampleSize,
    repeatOf,
    database: () => database,
    keepsRuns: true,
    parent: options.tally,
    atOnce: options.threads,
  };
  const progress = worldKindOf(spec) === 'servers' ? explainFurtherRuns(plan.tries, options) : onProgress;
  const recurrence =
    failure && (await decideRecurrence(failure, { ...common, ...plan, isCodeUnchanged, onProgress: progress }));
  const recorded =
    recurrence?.recorded ??
    (await repeatTrial(spec, repeats, { ...common, onTry: reportTries('the recorded trial', repeats, onProgress) }));

  const variants = new Map<string, RepeatResult>();
  for (const kind of kindsToOmit)
    if (!signal.aborted)
      variants.set(
        kind,
        await repeatTrial(omitFaults(spec, kind), repeats, {
          ...common,
          purpose: 'variant',
          onTry: reportTries(`without ${kind}`, repeats, onProgress),
        }),
      );
  if (variants.size > 0 && recurrence?.answer === 'recurs' && recorded.same === 0)
    options.onWarning(
      '--without used the recorded trial, which no longer fails, so it does not show which faults are needed',
    );
  return { recurrence, recorded, variants };
}

/** The runs after the recorded trial may take minutes, so the first of them comes with an explanation. */
function explainFurtherRuns(tries: number, { onProgress, onNotice }: ReproduceOptions): ProgressListener {
  let isExplained = false;
  return (text, stage) => {
    if (!isExplained && stage !== ('the recorded trial' satisfies RerunStage)) {
      isExplained = true;
      onNotice?.(
        'the recorded trial did not show the failure, but on changed code that can be chance. ' +
          `Other seeds follow, for ${tries} replays in all. If none reaches the code that failed, a short hunt follows. ` +
          'Ctrl-C prints the count so far.',
      );
    }
    onProgress(text, stage);
  };
}

function resolveKindsToOmit(spec: CompleteSpec, { without, onWarning }: ReproduceOptions): string[] {
  if (without === undefined) return [];
  const finalKinds = mayHaveFinalFaults(spec) ? [findBuiltInFault(crashesOnly).name] : [];
  const kinds = [...new Set([...spec.schedule.map(({ kind }) => kind), ...finalKinds])];
  if (kinds.length === 0) onWarning('this trial has no faults: there is nothing to leave out');
  if (kinds.length === 0 || without.includes('each')) return kinds;
  const unknown = without.find((kind) => !kinds.includes(kind));
  if (unknown !== undefined) throw new InputError(describeUnknownName('fault of this trial', unknown, kinds));
  return [...new Set(without)];
}

/** Leaving out `kill` also leaves out the kills of one role, such as `kill:cache`, and those after the final reads. */
function omitFaults(spec: CompleteSpec, kind: string): CompleteSpec {
  const isKept = (name: string): boolean => name !== kind && !name.startsWith(`${kind}:`);
  return {
    ...(kind === findBuiltInFault(crashesOnly).name ? withoutFinalFaults(spec) : spec),
    faults: spec.faults.filter(isKept),
    schedule: spec.schedule.filter((fault) => isKept(qualifiedFaultName(fault))),
  };
}
