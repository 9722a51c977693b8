/**
 * Runs trials on this machine, for every command. For each trial, the runner:
 *
 * 1. finds what all trials of its store need, once (profile/);
 * 2. chooses where it runs: an unrecorded simulation on a worker thread, and anything else in a child process, once
 *    admission control (machine-load.ts) allows it;
 * 3. ends it if it hangs;
 * 4. reruns it alone if overload may have caused its failure (overload.ts);
 * 5. cross-checks it on real processes if the simulator may have caused its failure (confirm/);
 * 6. adds it to the caller's tally, tagged with the purpose for which it ran (purposes.ts).
 */

import { availableParallelism } from 'node:os';
import { because, ReasonError } from '../history/reasons/reason.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { discardTrials } from '../history/store/results-folder.ts';
import { raceAbort } from '../runtime/abort-after.ts';
import type { ReplDriver } from '../trial/repl/driver.ts';
import { systemOf } from '../trial/spec/definitions.ts';
import { needsPrivateNetwork } from '../trial/spec/network.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { hasPickedOperations } from '../trial/spec/script.ts';
import { trialTimeLimitMs } from '../trial/spec/time-limit.ts';
import { isSimulated, type WorldName } from '../world/name.ts';
import { WorldComparison } from './confirm/compare-worlds.ts';
import { lacksOnlyFaults } from './confirm/fault-free-spec.ts';
import { type ConfirmOptions, confirmSimulatedFailure } from './confirm/program-failure.ts';
import { type ChildRunOptions, REPORT_MS_MAX, TrialProcessPool } from './executors/children.ts';
import { runStored, withScratchDatabase } from './executors/stored-run.ts';
import { TrialThreadPool } from './executors/threads.ts';
import { simulateUnrecorded } from './executors/unrecorded-run.ts';
import { AdmissionControl, watchLoad } from './machine-load.ts';
import { needsRerunAlone, resolveRerun } from './overload.ts';
import { hasOwnFailure, type Preflight, Profiles } from './profile/profiles.ts';
import type { JobExecutor } from './series.ts';
import type { Purpose, RecordedTrial, TrialEvent, TrialSummary } from './summary.ts';
import { Tally } from './tally.ts';

export interface RunnerOptions {
  /** The most trials at once. Default: as many as the machine's load allows. */
  readonly max?: number | undefined;
  /**
   * Runs recorded trials in this process, so a client that loops or crashes takes it down. Systems and models that are
   * given as objects need this, because they cannot be sent to a child. A trial in namespaces still runs in a child.
   */
  readonly inProcess?: boolean;
  /** Shows what users' code prints in child processes. */
  readonly showsOutput?: boolean;
  /** Called once, when `preflightError` is set. */
  readonly onPreflightError?: (error: string) => void;
}

export interface RunnerTrialOptions
  extends Omit<ChildRunOptions, 'earlier' | 'preflight' | 'images' | 'graceMs'>,
    ConfirmOptions {
  /** Gets the trial, and its reruns if there are any. */
  readonly tally: Pick<Tally, 'add'>;
  /** Once this is aborted, the trial does not begin any more. */
  readonly onTaken?: (() => void) | undefined;
  readonly closing?: AbortSignal | undefined;
  /** Waiting trials begin in the order of their rank, lowest first. Default: 0. */
  readonly rank?: number;
  /** Shortens the deadline. */
  readonly limitMs?: number | undefined;
  /** Adds details of the execution to the summary of an unrecorded simulation. */
  readonly withExecution?: boolean;
  /** Lets the user drive the trial interactively. Needs a runner that is `inProcess`. */
  readonly replDriver?: ReplDriver;
  /** Set by the runner, for a failed preflight that takes the place of a trial. */
  readonly standsIn?: boolean;
  /** Called before the trial runs a second time. */
  readonly onRerun?: () => void;
  /** Called before a simulated failure is tried on processes. */
  readonly onComparing?: () => void;
}

type ProfiledOptions = RunnerTrialOptions & Pick<ChildRunOptions, 'preflight'>;

/** The options for a trial whose outcome is the caller's whole result. */
export const createSingleTrialOptions = () => ({ purpose: 'single', tally: new Tally() }) as const;

/** Calls `run` while holding a lock that all machines share. Resolves to null if it was aborted or lost the lock. */
export type RunExclusively = <T>(signal: AbortSignal, run: (signal: AbortSignal) => Promise<T>) => Promise<T | null>;

interface WaitingTrial extends Pick<RunnerTrialOptions, 'signal' | 'closing' | 'rank'> {
  readonly isAlone: boolean;
  admit(mayRun: boolean): void;
}

const RERUN_PURPOSES: readonly Purpose[] = ['repeat', 'baseline', 'variant'];

/** Trials on processes mostly wait, for timeouts and elections. */
const TRIALS_PER_CORE_MAX = 6;
/** A trial counts as overloaded if the machine was overloaded for more than this share of its time. */
const OVERLOADED_SHARE = 0.4;
/** A recording only repeats a known failure, so the verdict of a part of it is not worth a long wait. */
const RECORDING_GRACE_MS = 2000;

export class Runner {
  /**
   * Guards trials on an existing cluster. A queue replaces this default while other machines may test that cluster too.
   */
  runExclusively: RunExclusively = (signal, run) => run(signal);
  /** How long the last run with `onlyStart` took. */
  startMs: number | undefined;
  /** The first error that kept the preflight of a trial waiting. That trial may never end within a budget. */
  preflightError: string | undefined;
  readonly notePreflightError: (error: string) => void;
  readonly #threads: TrialThreadPool;
  readonly #children: TrialProcessPool;
  readonly #admission: AdmissionControl;
  readonly #comparison = new WorldComparison();
  readonly #profiles = new Profiles();
  readonly #closing = new AbortController();
  readonly #inProcess: boolean;
  #stopWatching: (() => void) | undefined;
  #waiting: WaitingTrial[] = [];
  #running = 0;
  #startedCount = 0;
  #isExclusive = false;
  #overloadedMs = 0;

  constructor({ max, inProcess = false, showsOutput = false, onPreflightError }: RunnerOptions = {}) {
    this.notePreflightError = (error) => {
      if (this.preflightError === undefined) onPreflightError?.(error);
      this.preflightError ??= error;
    };
    this.#threads = new TrialThreadPool(max ?? availableParallelism(), this.notePreflightError);
    this.#children = new TrialProcessPool(showsOutput);
    this.#admission = new AdmissionControl(max ?? TRIALS_PER_CORE_MAX * availableParallelism());
    this.#inProcess = inProcess;
  }

  /** How many trials should be under way at present. Each thread has its next trial waiting. */
  capacity(world: WorldName): number {
    return isSimulated({ world }) ? 2 * this.#threads.count : this.#admission.limit;
  }

  /** Resolves to null if the trial never began, or was stopped without a record or a failure. */
  async run(given: CompleteSpec, options: RunnerTrialOptions): Promise<TrialSummary | null> {
    const { purpose, tally, store } = options;
    const spec = this.#profiles.addNetwork(given);
    const found = options.onlyStart ? null : this.#findPreflight(spec, options.signal);
    const preflight = found && (await found);
    const unconfirmed = await this.#runWithOverloadRetry(spec, { ...options, preflight: preflight?.preflight });
    if (unconfirmed === null) return null;
    const runInstead = (other: CompleteSpec): Promise<TrialSummary | null> => {
      if (store && unconfirmed.stored) discardTrials(store, [unconfirmed.stored.id]);
      return this.run(other, { ...options, closing: undefined, onTaken: undefined });
    };
    if (this.#profiles.learnNetwork(spec, unconfirmed)) return runInstead(spec);
    // A preflight alone tests too little to show that its failure is gone, so the whole trial follows a clean one.
    const isCleanPreflight = spec.onlyPreflight && !['violation', 'broken'].includes(unconfirmed.outcome);
    if (isCleanPreflight && RERUN_PURPOSES.includes(purpose) && !options.standsIn && !options.signal?.aborted)
      return runInstead({ ...spec, onlyPreflight: undefined });
    // A shrunk trial asks only whether its own operations still fail.
    if (preflight && hasOwnFailure(preflight) && !hasPickedOperations(spec) && !spec.idle) {
      if (unconfirmed.outcome !== 'violation') return this.#runInPlaceOf(spec, preflight.spec, options);
      // Expecting the trial's failure must not hide that of the preflight.
      if (options.examines) tally.add({ ...preflight, purpose: 'confirmation' });
    }
    const findings: { passesWithoutFaults?: true } = {};
    const runAuxiliary = async (other: CompleteSpec): Promise<TrialSummary | null> => {
      const result = await this.#runAuxiliary(other, options);
      if (result?.outcome === 'pass' && lacksOnlyFaults(other, spec)) findings.passesWithoutFaults = true;
      return result;
    };
    const compare = () => this.#comparison.compare(spec, unconfirmed, runAuxiliary, options.signal);
    const checked = await confirmSimulatedFailure(spec, unconfirmed, options, compare);
    const trial = {
      ...checked,
      ...findings,
      purpose,
      ...(unconfirmed.outcome === 'violation' && purpose !== 'seed' && { spec }),
    };
    tally.add(trial);
    return trial;
  }

  /** A preflight that has failed takes the place of a trial that found nothing. */
  async #runInPlaceOf({ seed }: CompleteSpec, spec: CompleteSpec, options: RunnerTrialOptions) {
    const tally = { add: (trial: TrialSummary) => options.tally.add({ ...trial, seed, spec }) };
    const trial = await this.run(spec, { ...options, tally, standsIn: true, closing: undefined, onTaken: undefined });
    return trial && { ...trial, seed, spec };
  }

  /** All trials share the preflight, so stopping one of them only ends its wait. */
  #findPreflight(spec: CompleteSpec, signal: AbortSignal | undefined): Promise<Preflight | null> | null {
    const options = { examines: true, onPreflightError: this.notePreflightError };
    const found = this.#profiles.findPreflight(spec, (preflight) =>
      this.#inProcess
        ? simulateUnrecorded(preflight, options)
        : this.#threads.run(preflight, trialTimeLimitMs(preflight), this.#closing.signal, options),
    );
    return found && raceAbort(found, signal);
  }

  /** Runs a trial that only helps to judge another one, and is not recorded. */
  async #runAuxiliary(
    spec: CompleteSpec,
    { tally, signal, examines, onComparing }: RunnerTrialOptions,
  ): Promise<TrialSummary | null> {
    const isStopped = () => signal?.aborted || this.#closing.signal.aborted;
    if (isStopped()) return null;
    if (!isSimulated(spec)) onComparing?.();
    const { preflight } = (await this.#findPreflight(spec, signal)) ?? {};
    const options = {
      purpose: 'confirmation',
      tally,
      signal,
      examines,
      preflight,
      failFast: true,
      report: false,
    } as const;
    let trial: TrialSummary | null;
    if (!this.#runsInProcess(spec)) trial = await this.#runWithOverloadRetry(spec, options);
    else if (isSimulated(spec)) trial = await simulateUnrecorded(spec, options);
    else
      trial = await withScratchDatabase((database) =>
        this.#runWithOverloadRetry(spec, { ...options, store: database }),
      );
    if (trial !== null) tally.add({ ...trial, purpose: 'confirmation' });
    return isStopped() ? null : trial;
  }

  async #runWithOverloadRetry(spec: CompleteSpec, options: ProfiledOptions): Promise<TrialSummary | null> {
    if (isSimulated(spec) && options.store === undefined && !options.onlyStart)
      return this.#threads.run(spec, timeLimitMsOf(spec, options), options.signal, options);
    // Trials on an existing cluster would suffer each other's faults.
    const first = await this.#runOnce(spec, options, systemOf(spec).existingCluster !== undefined);
    if (first === null) return null;
    if (isSimulated(spec) || first.trial.stored?.interrupted) return first.trial;
    if (mayComeFromStop(first)) return resolveRerun(first.trial, null, options.store);
    if (!needsRerunAlone(first.trial, first.ranConcurrently)) return first.trial;
    if (spec.byHand) return resolveRerun(first.trial, null, options.store);
    options.onRerun?.();
    const alone = await this.#runOnce(spec, { ...options, closing: undefined, rank: -1 }, true);
    const resolved = resolveRerun(
      first.trial,
      alone === null || mayComeFromStop(alone) ? null : alone.trial,
      options.store,
    );
    // A second violation replaces the first, which may have been another failure.
    const other = resolved.outcome === 'violation' ? first : alone;
    if (other !== null) options.tally.add({ ...other.trial, purpose: 'confirmation' });
    return resolved;
  }

  /**
   * Runs a trial to its end and records it. Throws if its process crashed or hung, and left no verdict. A trial with
   * the purpose 'recording' also throws, and leaves nothing, if it has not ended soon after its signal.
   */
  async record(
    spec: CompleteSpec,
    options: RunnerTrialOptions & { readonly store: ResultsDatabase },
  ): Promise<RecordedTrial> {
    const trial = await this.run(spec, options);
    if (trial?.stored === undefined) {
      const reason = trial?.reasons[0] ?? because('interrupted');
      throw new ReasonError({ ...reason, text: `seed ${spec.seed}: ${reason.text}` });
    }
    return { ...trial, stored: trial.stored };
  }

  /** An executor for `runSeries`. Recorded trials run one at a time, unless `concurrency` allows more. */
  executor(
    world: WorldName,
    options: Omit<RunnerTrialOptions, 'tally'>,
    concurrency = (): number => (options.store ? 1 : Infinity),
  ): JobExecutor<CompleteSpec> {
    return {
      capacity: () => Math.min(concurrency(), this.capacity(world)),
      run: async (spec, signals) => {
        // Only collect the trials, because the series may have to tally them in the order of their jobs.
        const trials: TrialSummary[] = [];
        // A handover must not stop the further runs that decide whether a failure is the store's.
        const checks = signals.onFailure && { onRerun: signals.onFailure, onComparing: signals.onFailure };
        await this.run(spec, { ...checks, ...options, ...signals, tally: { add: (trial) => void trials.push(trial) } });
        return trials;
      },
    };
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#stopWatching?.();
    this.#admitNext();
    await Promise.all([this.#threads.close(), this.#children.close()]);
  }

  /**
   * Waits for admission, runs the trial, and notes the load during it. With `isAlone`, no other trial is admitted
   * meanwhile.
   */
  async #runOnce(spec: CompleteSpec, options: ProfiledOptions, isAlone: boolean) {
    this.#stopWatching ??= watchLoad((sample) => {
      if (sample.isOverloaded) this.#overloadedMs += sample.ms;
      this.#admission.update(sample, this.#running);
      this.#admitNext();
    });
    const mayRun = await new Promise<boolean>((admit) => {
      this.#waiting.push({ ...options, isAlone, admit });
      this.#admitNext();
    });
    if (!mayRun) return null;
    if (!isAlone) options.onTaken?.();
    const { store: database } = options;
    let id: string | undefined;
    const onEvent = (event: TrialEvent): void => {
      if ('began' in event) id = event.began;
      if ('preflightError' in event) this.notePreflightError(event.preflightError);
      else options.onEvent?.(event);
    };
    // An existing cluster needs the time to be healed.
    const isRecording = options.purpose === 'recording' && systemOf(spec).existingCluster === undefined;
    // In this process, a stopped trial could take as long as it needs for its verdict.
    const graceMs = isRecording ? RECORDING_GRACE_MS : this.#inProcess && database ? REPORT_MS_MAX : undefined;
    const run = async (signal: AbortSignal) => {
      const startedAt = performance.now();
      const overloadedMsBefore = this.#overloadedMs;
      const startedBefore = this.#startedCount;
      const runningAtStart = this.#running;
      const images = await this.#threads.findImages(spec);
      const trial = await (this.#runsInProcess(spec) && database !== undefined
        ? runStored(spec, { ...options, images, store: database }, onEvent)
        : this.#children.run(spec, timeLimitMsOf(spec, options), { ...options, images, signal, onEvent, graceMs }));
      if (options.onlyStart) this.startMs = performance.now() - startedAt;
      const wasStopped = signal.aborted || this.#closing.signal.aborted;
      if (wasStopped && database === undefined && !hasFailed(trial)) return null;
      if (wasStopped && isRecording && trial.stored === undefined) {
        if (database && id) discardTrials(database, [id]);
        return null;
      }
      const overloaded = this.#overloadedMs - overloadedMsBefore > OVERLOADED_SHARE * (performance.now() - startedAt);
      return {
        trial: { ...trial, overloaded },
        wasStopped,
        ranConcurrently: runningAtStart > 1 || this.#startedCount > startedBefore,
      };
    };
    try {
      const { signal = new AbortController().signal } = options;
      return await (systemOf(spec).existingCluster === undefined ? run(signal) : this.runExclusively(signal, run));
    } finally {
      this.#running--;
      // The caller first gets the chance to stop other trials, or to ask for a more urgent one.
      setImmediate(() => this.#admitNext());
    }
  }

  #runsInProcess(spec: CompleteSpec): boolean {
    return this.#inProcess && !needsPrivateNetwork(spec);
  }

  #admitNext(): void {
    const isCancelled = ({ signal, closing }: WaitingTrial) =>
      this.#closing.signal.aborted || signal?.aborted || closing?.aborted;
    for (const waiting of this.#waiting.filter(isCancelled)) waiting.admit(false);
    this.#waiting = this.#waiting
      .filter((waiting) => !isCancelled(waiting))
      .sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (this.#running > 0 && (this.#isExclusive || next.isAlone || this.#running >= this.#admission.limit)) return;
      this.#waiting.shift();
      this.#isExclusive = next.isAlone;
      this.#running++;
      this.#startedCount++;
      next.admit(true);
    }
  }
}

/** Whether a stopped trial is worth reporting: it found a violation, or broke after operations had succeeded. */
const hasFailed = ({ outcome, ok }: TrialSummary): boolean =>
  outcome === 'violation' || (outcome === 'broken' && ok > 0);

/** `doubt` marks a crash or a missed deadline. Stopping the trial may have caused that, so it is not a violation. */
const mayComeFromStop = ({ trial, wasStopped }: { trial: TrialSummary; wasStopped: boolean }): boolean =>
  wasStopped && trial.doubt !== undefined;

const timeLimitMsOf = (spec: CompleteSpec, options: RunnerTrialOptions): number =>
  Math.min(trialTimeLimitMs(spec), options.limitMs ?? Infinity);

/** Calls `use` with a new runner, and ends its threads and processes afterwards. */
export async function withRunner<T>(options: RunnerOptions, use: (runner: Runner) => Promise<T>): Promise<T> {
  const runner = new Runner(options);
  return use(runner).finally(() => runner.close());
}
