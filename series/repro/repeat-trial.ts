/**
 * Runs a trial or its neighbours until enough runs were conclusive, and counts those that show a recorded failure.
 * recurrence.ts puts several such series together to decide whether the failure is gone.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isTraced } from '../../trial/spec/world-kind.ts';
import { isSimulated } from '../../world/name.ts';
import { recordAgain } from '../confirm/record-again.ts';
import { type EvidenceRule, whyInconclusive, withoutIgnored } from '../evidence.ts';
import { type FailureSignature, isSameFailure, needsFinalReads, needsNativeStack } from '../identity/compare.ts';
import { listCrashedSites, type Reached } from '../observed/reached.ts';
import type { Runner } from '../runner.ts';
import { runSeries, type SeriesOptions } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { type FailureRate, limitsOf } from './certainty.ts';

export interface RepeatOptions extends Pick<SeriesOptions, 'signal'> {
  /** After this time, no run begins except the first. */
  readonly budgetMs?: number | null;
  readonly runner: Runner;
  /** Null if the recorded trial did not fail. */
  readonly failure: (FailureSignature & EvidenceRule & { readonly reached?: Reached | undefined }) | null;
  /** Called only if a run has to be stored. */
  readonly database?: () => ResultsDatabase;
  /** The id of the recorded trial. Stored reruns name it, and so are never taken for the latest trial. */
  readonly repeatOf?: string;
  /** Keeps clean runs in the database too, apart from simulated neighbours. */
  readonly keepsRuns?: boolean;
  /** Even after the failure has shown, goes on to this many runs, to measure its rate. Default: 1. */
  readonly sampleSize?: number | undefined;
  /** Ends the series, in place of its first failure. The runs are then made one at a time. */
  readonly isEnough?: (counts: FailureRate) => boolean;
  /** Whether a run on processes that is not stored stops at its first wrong answer. Default: true. */
  readonly failFast?: boolean | undefined;
  /** How many stored runs at once. Default: 1. */
  readonly atOnce?: number | undefined;
  /** Default: 'repeat'. A variant lacks some of the recorded faults. */
  readonly purpose?: 'repeat' | 'variant';
  /** Whether a failed run shows only expected failures. With this, such runs get `fingerprints`. */
  readonly isExcused?: ((run: TrialSummary) => boolean) | undefined;
  /** The command's tally, which gets every run. */
  readonly parent?: Tally;
  readonly onTry?: ((counts: FailureRate) => void) | undefined;
}

/** Of `tries` conclusive runs, `same` ended as the recorded trial did, and `other` showed only another failure. */
export interface RepeatResult extends FailureRate {
  readonly other: number;
  /** All runs, conclusive or not. */
  readonly trials: readonly TrialSummary[];
  readonly tally: Tally;
}

/** A series gives up once its conclusive runs are this many behind what `runsPerTry` allows. */
const HOPELESS_TRIES = 5;

/** `specs` is one spec to repeat, or gives the spec of the n-th run. */
export async function repeatTrial(
  specs: CompleteSpec | ((n: number) => CompleteSpec),
  needed: number,
  options: RepeatOptions,
): Promise<RepeatResult> {
  const {
    runner,
    failure,
    parent,
    signal,
    budgetMs = null,
    repeatOf,
    keepsRuns,
    sampleSize = 1,
    atOnce = 1,
    purpose = 'repeat',
  } = options;
  const deadline = performance.now() + (budgetMs ?? Infinity);
  const isRepeat = typeof specs !== 'function';
  const specAt = (n: number): CompleteSpec => {
    const spec = isRepeat ? specs : specs(n);
    // An ignored wrong answer must not end the run before the failure can show.
    return spec.stopsEarly && failure?.ignored ? { ...spec, stopsEarly: false } : spec;
  };
  const first = specAt(0);
  const { runsPerTry, triesMin } = limitsOf(first);
  const tally = new Tally({ needed, parent, isConclusive: (run) => whyInconclusive(run, failure) === null });
  const isRecurrence = (run: TrialSummary): boolean =>
    failure === null ? run.outcome === 'violation' : isSameFailure(run, failure);
  const trials: TrialSummary[] = [];
  let recurrences = 0;
  const count = (): FailureRate => ({
    tries: tally.counted,
    same: failure === null ? tally.outcomes.pass : recurrences,
  });

  function* generateSpecs(): Generator<CompleteSpec> {
    // An inconclusive simulation would be so again, and is not replaced.
    const runsMax = isSimulated(first) && isRepeat ? needed : runsPerTry * needed;
    const isHopeless = () => tally.trials >= runsPerTry * (tally.counted + Math.max(HOPELESS_TRIES, sampleSize));
    for (let n = 0; n < runsMax && !isHopeless(); n++) {
      const isSettled =
        options.isEnough?.(count()) ??
        (recurrences > 0 || withoutIgnored(tally.finds.keys(), failure).length >= triesMin);
      if ((isSettled || tally.brokenOrUnknown.length > 0) && n >= sampleSize) return;
      if (n > 0 && performance.now() >= deadline) return;
      yield specAt(n);
    }
  }
  // A simulation can be run again to store it, so most need no record.
  const isStored = !isSimulated(first) || (keepsRuns && isRepeat);
  const examines = options.isExcused !== undefined || needsNativeStack(failure);
  const failFast = !keepsRuns && !needsFinalReads(failure);
  // The report of a clean rerun names those that it missed.
  const failureSites = purpose === 'repeat' ? listCrashedSites(failure?.reached) : [];
  const origin = { ...(repeatOf && { repeatOf }), ...(failureSites.length > 0 && { failureSites }) };
  const executor = runner.executor(
    first.world,
    isStored && options.database
      ? { purpose, examines, store: options.database(), origin, failFast }
      : { purpose, examines, failFast: options.failFast, withExecution: isTraced(first) && isRepeat },
    isStored || options.isEnough ? () => atOnce : undefined,
  );
  await runSeries(generateSpecs(), executor, {
    tally,
    signal,
    onlyNeeded: true,
    inOrder: !isStored,
    endsAt: (run) => !isStored && options.isEnough === undefined && isRecurrence(run),
    onTrial(run) {
      trials.push(run);
      if (isRecurrence(run)) recurrences++;
      options.onTry?.(count());
    },
  });
  return { ...count(), other: tally.outcomes.violation - (failure === null ? 0 : recurrences), trials, tally };
}

/** Stores the run that explains an answer, if it is an unrecorded violation. Unless `keepsRuns`, deletes the others. */
export async function storeDecisiveRun(
  run: TrialSummary | undefined,
  allRuns: readonly TrialSummary[],
  { runner, database, repeatOf, keepsRuns, signal, parent: tally = new Tally() }: Omit<RepeatOptions, 'failure'>,
): Promise<TrialSummary | undefined> {
  if (database === undefined) return run;
  const otherIds = allRuns.flatMap(({ stored }) => (stored && stored !== run?.stored ? stored.id : []));
  if (!keepsRuns && otherIds.length > 0) discardTrials(database(), otherIds);
  if (run?.spec === undefined || run.stored !== undefined) return run;
  const origin = repeatOf ? { repeatOf } : {};
  const { kept } = await recordAgain(run.spec, run, runner, { store: database(), origin, tally, stacksSignal: signal });
  // A nondeterministic program may not fail again. Its violation still counts.
  return kept ?? run;
}
