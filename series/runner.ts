/**
 * Runs trials on this machine for every command. It decides where a trial runs and when it may begin, ends one that
 * hangs, and runs one again that an overloaded machine or the simulator may have spoiled. Each trial goes to a tally,
 * with its purpose.
 */

import { availableParallelism } from 'node:os';
import { because, ReasonError } from '../history/reasons/reason.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import type { ReplDriver } from '../trial/repl/driver.ts';
import { systemOf } from '../trial/spec/definitions.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { trialTimeLimitMs } from '../trial/spec/time-limit.ts';
import { traitsOf, type WorldKind } from '../world/traits.ts';
import { WorldComparison } from './confirm/compare-worlds.ts';
import { type ConfirmOptions, confirmed } from './confirm/program-failure.ts';
import { type ChildRun, Children } from './executors/children.ts';
import { runStored, withScratchStore } from './executors/stored-run.ts';
import { Threads } from './executors/threads.ts';
import { simulateUnrecorded } from './executors/unrecorded-run.ts';
import { Admission, watchLoad } from './machine-load.ts';
import { isDoubtful, settled } from './overload.ts';
import type { Executor } from './series.ts';
import type { RecordedTrial, TrialSummary } from './summary.ts';
import { Tally } from './tally.ts';

export interface RunnerOptions {
  /** The most trials at once. Default: all that the machine carries. */
  readonly max?: number | undefined;
  /**
   * Runs recorded trials in this process, which a client that loops or crashes then ends. Systems and models that are
   * objects cannot leave it.
   */
  readonly inProcess?: boolean;
  /** Shows what users' code prints in child processes. */
  readonly showsOutput?: boolean;
}

export interface TrialOptions extends ChildRun, ConfirmOptions {
  /** Gets the trial, and its reruns if there are any. */
  readonly tally: Pick<Tally, 'add'>;
  /** Once this is aborted, the trial does not begin any more. */
  readonly closing?: AbortSignal | undefined;
  /** Waiting trials begin in the order of their rank, lowest first. Default: 0. */
  readonly rank?: number;
  /** Shortens the deadline. */
  readonly limitMs?: number | undefined;
  readonly withCourse?: boolean;
  /** Needs a runner that is `inProcess`. */
  readonly byHand?: ReplDriver;
  /** Called before the trial runs a second time. */
  readonly onRerun?: () => void;
  /** Called before a simulated failure is tried on processes. */
  readonly onComparing?: () => void;
}

/** For a trial whose outcome is the caller's whole result. */
export const singleTrial = () => ({ purpose: 'single', tally: new Tally() }) as const;

export type InTurn = <T>(signal: AbortSignal, run: (signal: AbortSignal) => Promise<T>) => Promise<T | null>;

interface Waiting extends Pick<TrialOptions, 'signal' | 'closing' | 'rank'> {
  readonly isAlone: boolean;
  admit(mayRun: boolean): void;
}

/** Trials on processes mostly wait, for timeouts and elections. */
const TRIALS_PER_CORE_MAX = 6;
const OVERLOADED_SHARE = 0.4;

export class Runner {
  /** Set while other machines may test an existing cluster too. It runs a trial in its turn, or resolves to null. */
  inTurn: InTurn = (signal, run) => run(signal);
  /** How long the last run with `onlyStart` took. */
  startMs: number | undefined;
  readonly #threads: Threads;
  readonly #children: Children;
  readonly #admission: Admission;
  readonly #comparison = new WorldComparison();
  readonly #inProcess: boolean;
  #stopWatching: (() => void) | undefined;
  #waiting: Waiting[] = [];
  #running = 0;
  #begun = 0;
  #isExclusive = false;
  #isClosed = false;
  #overloadedMs = 0;

  constructor({ max, inProcess = false, showsOutput = false }: RunnerOptions = {}) {
    this.#threads = new Threads(max ?? availableParallelism());
    this.#children = new Children(showsOutput);
    this.#admission = new Admission(max ?? TRIALS_PER_CORE_MAX * availableParallelism());
    this.#inProcess = inProcess;
  }

  /** How many trials should be under way at present. Each thread has its next trial waiting. */
  capacity(world: WorldKind): number {
    return traitsOf({ world }).isSelfContained ? 2 * this.#threads.count : this.#admission.limit;
  }

  /** Resolves to null if the trial never began, or was stopped without a record or a failure. */
  async run(spec: CompleteSpec, options: TrialOptions): Promise<TrialSummary | null> {
    const { purpose, tally } = options;
    const ran = await this.#runUntilSettled(spec, options);
    if (ran === null) return null;
    const compare = () => this.#comparison.of(spec, ran, (calm) => this.#runAside(calm, options));
    const ended = await confirmed(spec, ran, options, compare);
    const trial = { ...ended, purpose, ...(ran.outcome === 'violation' && purpose !== 'seed' && { spec }) };
    tally.add(trial);
    return trial;
  }

  /** Runs a trial that only helps to judge another one, and is not recorded. */
  async #runAside(spec: CompleteSpec, { tally, signal, onComparing }: TrialOptions): Promise<TrialSummary | null> {
    const isStopped = () => signal?.aborted || this.#isClosed;
    if (isStopped()) return null;
    const { isSelfContained } = traitsOf(spec);
    if (!isSelfContained) onComparing?.();
    const options = { purpose: 'rerun', tally, signal, failFast: true, report: false } as const;
    let trial: TrialSummary | null;
    if (!this.#inProcess) trial = await this.#runUntilSettled(spec, options);
    else if (isSelfContained) trial = await simulateUnrecorded(spec, options);
    else trial = await withScratchStore((store) => this.#runUntilSettled(spec, { ...options, store }));
    if (trial === null || isStopped()) return null;
    tally.add({ ...trial, purpose: 'rerun' });
    return trial;
  }

  async #runUntilSettled(spec: CompleteSpec, options: TrialOptions): Promise<TrialSummary | null> {
    const { isSelfContained, hasRealTime } = traitsOf(spec);
    if (isSelfContained && options.store === undefined && !options.onlyStart)
      return this.#threads.run(spec, limitOf(spec, options), options.signal, options.withCourse);
    // Trials on an existing cluster would suffer each other's faults.
    const first = await this.#runOnce(spec, options, systemOf(spec).existingCluster !== undefined);
    if (first === null) return null;
    if (!hasRealTime || first.trial.stored?.interrupted) return first.trial;
    // Whatever stopped the trial may also have ended a node.
    if (first.wasStopped && first.trial.doubt !== undefined) return settled(first.trial, null, options.store);
    if (!isDoubtful(first.trial, first.hadCompany)) return first.trial;
    if (spec.byHand) return settled(first.trial, null, options.store);
    options.onRerun?.();
    const alone = await this.#runOnce(spec, { ...options, closing: undefined, rank: -1 }, true);
    if (alone !== null) options.tally.add({ ...alone.trial, purpose: 'rerun' });
    return settled(first.trial, alone?.trial ?? null, options.store);
  }

  /** Runs a trial to its end and records it. Throws if its process crashed or hung, and left no verdict. */
  async record(
    spec: CompleteSpec,
    options: TrialOptions & { readonly store: ResultsDatabase },
  ): Promise<RecordedTrial> {
    const trial = await this.run(spec, options);
    if (trial?.stored === undefined) {
      const reason = trial?.reasons[0] ?? because('interrupted');
      throw new ReasonError({ ...reason, text: `seed ${spec.seed}: ${reason.text}` });
    }
    return { ...trial, stored: trial.stored };
  }

  /** For `runSeries`. Recorded trials run one at a time, unless `atOnce` allows more. */
  executor(
    world: WorldKind,
    options: Omit<TrialOptions, 'tally'>,
    atOnce = (): number => (options.store ? 1 : Infinity),
  ): Executor<CompleteSpec> {
    return {
      capacity: () => Math.min(atOnce(), this.capacity(world)),
      run: async (spec, signals) => {
        // The series adds these to its tally when the job's turn has come.
        const trials: TrialSummary[] = [];
        await this.run(spec, { ...options, ...signals, tally: { add: (trial) => void trials.push(trial) } });
        return trials;
      },
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#stopWatching?.();
    this.#admitNext();
    await Promise.all([this.#threads.close(), this.#children.close()]);
  }

  async #runOnce(spec: CompleteSpec, options: TrialOptions, isAlone: boolean) {
    this.#stopWatching ??= watchLoad((sample) => {
      if (sample.isOverloaded) this.#overloadedMs += sample.ms;
      this.#admission.take(sample, this.#running);
      this.#admitNext();
    });
    const mayRun = await new Promise<boolean>((admit) => {
      this.#waiting.push({ ...options, isAlone, admit });
      this.#admitNext();
    });
    if (!mayRun) return null;
    const { store, onEvent = () => {} } = options;
    const run = async (signal: AbortSignal) => {
      const began = performance.now();
      const overloadedMs = this.#overloadedMs;
      const begun = this.#begun;
      const running = this.#running;
      const trial = await (this.#inProcess && store !== undefined
        ? runStored(spec, { ...options, store }, onEvent)
        : this.#children.run(spec, limitOf(spec, options), { ...options, signal }));
      if (options.onlyStart) this.startMs = performance.now() - began;
      const wasStopped = signal.aborted || this.#isClosed;
      if (wasStopped && store === undefined && !hasFailed(trial)) return null;
      const overloaded = this.#overloadedMs - overloadedMs > OVERLOADED_SHARE * (performance.now() - began);
      return { trial: { ...trial, overloaded }, wasStopped, hadCompany: running > 1 || this.#begun > begun };
    };
    try {
      const { signal = new AbortController().signal } = options;
      return await (systemOf(spec).existingCluster === undefined ? run(signal) : this.inTurn(signal, run));
    } finally {
      this.#running--;
      // The caller first gets the chance to stop other trials, or to ask for a more urgent one.
      setImmediate(() => this.#admitNext());
    }
  }

  #admitNext(): void {
    const isOff = ({ signal, closing }: Waiting) => this.#isClosed || signal?.aborted || closing?.aborted;
    for (const waiting of this.#waiting.filter(isOff)) waiting.admit(false);
    this.#waiting = this.#waiting.filter((waiting) => !isOff(waiting)).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
    for (let [next] = this.#waiting; next !== undefined; [next] = this.#waiting) {
      if (this.#running > 0 && (this.#isExclusive || next.isAlone || this.#running >= this.#admission.limit)) return;
      this.#waiting.shift();
      this.#isExclusive = next.isAlone;
      this.#running++;
      this.#begun++;
      next.admit(true);
    }
  }
}

/** Whether a trial that was stopped had shown something by then. */
const hasFailed = ({ outcome, ok }: TrialSummary): boolean =>
  outcome === 'violation' || (outcome === 'broken' && ok > 0);

const limitOf = (spec: CompleteSpec, options: TrialOptions): number =>
  Math.min(trialTimeLimitMs(spec), options.limitMs ?? Infinity);

/** Lends a runner, and ends its threads and processes afterwards. */
export async function withRunner<T>(options: RunnerOptions, use: (runner: Runner) => Promise<T>): Promise<T> {
  const runner = new Runner(options);
  return use(runner).finally(() => runner.close());
}
