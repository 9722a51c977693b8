/**
 * Connects a started system to the driver of a trial's phases, and gathers the evidence for the verdict: faults,
 * crashes, violated invariants and coverage. It serves both worlds, real processes and the simulator.
 */

import { judge } from '../checker/judge.ts';
import type { Anomaly, RaftClue, Verdict } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { type Reason, ReasonError, reasonFor } from '../history/reasons/reason.ts';
import { parseFailureDetail } from '../history/schemas/failure.ts';
import type { TrialRecorder } from '../history/store/recorder.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { learnSecrets, maskSecrets } from '../runtime/secrets/mask.ts';
import type { SystemObserver, SystemRun } from '../systems/running-system.ts';
import { guardWorkload } from '../workload/guard.ts';
import type { KnownWorkload } from '../workload/registry.ts';
import type { SanitizerDetail } from '../world/lifecycle/sanitizers/reader.ts';
import { isSimulated } from '../world/name.ts';
import type { RefusedCall } from '../world/refused-call.ts';
import { watchForEarlyStop } from './live/early-stop.ts';
import { canJudgeLive, LiveJudge } from './live/live-judge.ts';
import { createMaskingRecorder, maskVerdict } from './masking/record.ts';
import type { DriverRecorder } from './phases/clients.ts';
import { type DriveResult, Driver, type TrialProgress } from './phases/driver.ts';
import type { SeparatePreflight } from './phases/preflight.ts';
import { PollRecord, toRecordedEvent } from './polls.ts';
import type { ReplDriver } from './repl/driver.ts';
import { systemOf, workloadOf } from './spec/definitions.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { requireSupportedScript } from './spec/script.ts';
import { requireSupportedWorkload } from './spec/supported.ts';
import { hasServers } from './spec/world-kind.ts';
import { clockFaultsOf } from './verdict/clock-faults.ts';
import { conclude, type TrialFailure, toInvariantAnomaly } from './verdict/conclude.ts';
import { CoverageCounter } from './verdict/coverage.ts';
import { buildUnfinishedJudgeOptions } from './verdict/judging.ts';
import { judgeLastProbes } from './verdict/last-probes.ts';
import { toSanitizerAnomaly } from './verdict/sanitizer-reports.ts';
import { TermRegressionCheck } from './verdict/term-regression.ts';
import { findUnparsedValue } from './verdict/unparsed-values.ts';

export interface DriveOptions {
  readonly onProgress?: (progress: TrialProgress) => void;
  /** Called when a violation is found while a trial on processes is still running. */
  readonly onViolation?: (anomaly: Anomaly) => void;
  /** Called with the error of a call that has kept failing for seconds, while the preflight goes on trying. */
  readonly onPreflightError?: ((error: string) => void) | undefined;
  /** For a world that has faults from its first event on: what a separate preflight has found. */
  readonly preflight?: SeparatePreflight | undefined;
  /** Ends a trial on processes at its first violation. */
  readonly failFast?: boolean;
  /** Ends the trial early; the partial record is still judged and reported. */
  readonly signal?: AbortSignal | undefined;
}

const PROGRESS_EVERY_MS = 250;

/** Observes a world. Forwards events to the recorder, and keeps the evidence that decides the outcome. */
export class TrialRun {
  readonly spec: CompleteSpec;
  readonly recorder: TrialRecorder;
  readonly faults = new Map<number, FaultRecord>();
  readonly failures: TrialFailure[] = [];
  readonly anomalies: Anomaly[] = [];
  readonly observer: SystemObserver;
  readonly workload: KnownWorkload;
  /** Violated invariants that do not end the trial, and are reported only if no other invariant is violated. */
  readonly #fallbackAnomalies: Anomaly[] = [];
  /** Breaches of Raft's rules that were seen in the nodes' messages. They do not change the outcome. */
  readonly #clues: RaftClue[] = [];
  /** By serial number. A later version of a report replaces the earlier one. */
  readonly #sanitizerReports = new Map<number, Anomaly>();
  readonly #terms = new TermRegressionCheck();
  readonly #coverage = new CoverageCounter();
  readonly #polls = new PollRecord();
  /** Set while a simulation runs on after its trace has ended. Nothing that happens then belongs to the trial. */
  #isSealed = false;
  #liveJudge: Pick<LiveJudge, 'changes' | 'stop'> | null = null;
  /** Limits of the simulator that the servers ran into, such as an unreachable host. */
  #refusals: readonly RefusedCall[] = [];
  #obstacles: readonly Reason[] = [];
  #driveResult: DriveResult | null = null;
  /** Called once there is a reason to end the trial early. */
  #onProblem: () => void = () => {};
  #onInvariantBroken: () => void = () => {};
  #traceHashAtBreak: string | undefined;
  #now: () => number = () => 0;
  #operationOf: (client: number) => number | null = () => null;

  /** Without `keepsDetails`, only the data for a verdict and its sentence is recorded. */
  constructor(spec: CompleteSpec, destination: TrialRecorder, keepsDetails = true) {
    learnSecrets(process.env);
    const recorder = createMaskingRecorder(destination, keepsDetails);
    const system = systemOf(spec);
    this.spec = spec;
    this.recorder = recorder;
    this.workload = workloadOf(spec);
    this.observer = {
      nodeEvent: (event) => {
        if (this.#isSealed) return;
        this.#polls.onNodeEvent(event);
        this.#coverage.onNodeEvent(event);
        this.#terms.onNodeEvent(event);
        recorder.nodeEvent(toRecordedEvent(event, system));
      },
      logLine: (line) => this.#isSealed || recorder.logLine(line),
      message: (record) => recorder.message(record),
      termPolled: (poll) => this.#isSealed || this.#terms.onPoll(poll),
      failure: (reason, detail) => {
        if (this.#isSealed) return;
        if (reason.code === 'sanitizer-report') {
          const { serial, at } = detail as SanitizerDetail;
          this.#sanitizerReports.set(serial, toSanitizerAnomaly(reason, at));
          return;
        }
        // A node that has broken an invariant may well crash next, which is no failure of its own.
        if (this.#traceHashAtBreak !== undefined && parseFailureDetail(detail).node !== undefined) return;
        this.failures.push({ at: this.#now(), reason, detail });
        this.#onProblem();
      },
      clue: ({ invariant: rule, summary: text, at, nodes, facts }) =>
        this.#clues.push({ rule, text, at, nodes, messages: facts.messages ?? [] }),
      operationOf: (client) => this.#operationOf(client),
      invariantBroken: (violation, client) => {
        if (this.#isSealed || this.#traceHashAtBreak !== undefined) return;
        const anomaly = toInvariantAnomaly(violation, client === null ? null : this.#operationOf(client));
        if (system.selfTest?.reportedLast.includes(violation.invariant)) this.#fallbackAnomalies.push(anomaly);
        else {
          this.anomalies.push(anomaly);
          this.#onInvariantBroken();
        }
      },
    };
  }

  /** The driver's result; null until the trial ends. */
  get result(): DriveResult | null {
    return this.#driveResult;
  }

  /**
   * Defined once a simulated event has broken an invariant. The trace ends with that event. The simulation goes on only
   * to show what the waiting clients get.
   */
  get traceHashAtBreak(): string | undefined {
    return this.#traceHashAtBreak;
  }

  /** Records a harness failure. */
  recordFailure(at: number, reason: Reason): void {
    this.failures.push({ at, reason, detail: null });
  }

  /** Drives the trial to its end. Throws InputError if the clients lack an operation that the workload needs. */
  async drive(run: SystemRun, options: DriveOptions): Promise<void> {
    const { system, advance, stopBackgroundFaults } = run;
    const { world } = system;
    const { spec } = this;
    requireSupportedWorkload(this.workload, spec.system, system.operations);
    requireSupportedScript(spec, system.operations);
    this.#coverage.methods = system.operations;
    this.#now = () => world.clock.now();
    const listening = new AbortController();
    await new Promise<void>((resolve) => {
      const finished = (outcome: DriveResult): void => {
        this.#driveResult = outcome;
        resolve();
      };
      // Until there is a driver, a mistake rejects this promise.
      let onWorkloadError = (reason: Reason): void => {
        throw new ReasonError(reason);
      };
      const workload = guardWorkload(this.workload, [...system.operations][0] ?? '', (reason) =>
        onWorkloadError(reason),
      );
      const driver = new Driver(system, spec, workload, this.#createDriverRecorder(), finished, stopBackgroundFaults);
      onWorkloadError = (reason) => {
        this.recordFailure(world.clock.now(), reason);
        driver.abandon();
      };
      driver.onPreflightError = (error) => options.onPreflightError?.(maskSecrets(error));
      this.#operationOf = (client) => driver.operationOf(client);
      // A planted bug may crash a node. The trial then continues, to show the effect on clients.
      this.#onProblem = () => {
        if (spec.bugs.length === 0 || this.anomalies.length > 0) driver.abandon();
      };
      this.#onInvariantBroken = () => driver.drain();
      options.signal?.addEventListener('abort', () => driver.abandon(), { signal: listening.signal });
      const report = (): void => options.onProgress?.(driver.progress());
      const reporting = options.onProgress === undefined ? undefined : setInterval(report, PROGRESS_EVERY_MS);
      if (!isSimulated(spec)) this.#startLiveJudge(driver, options);
      else if (spec.stopsEarly && spec.script === undefined)
        this.#liveJudge = { changes: watchForEarlyStop(spec, system, this.faults, driver), stop() {} };
      driver.start(options.preflight);
      if (options.signal?.aborted) driver.abandon();
      if (this.failures.length > 0) this.#onProblem();
      // The simulator asks after each event.
      const isOver = (): boolean => {
        if (this.anomalies.length > 0) this.#traceHashAtBreak ??= run.simulated?.traceHash();
        return this.#driveResult !== null;
      };
      advance(isOver, report)
        .then(resolve, (error: unknown) => {
          this.recordFailure(world.clock.now(), reasonFor(error));
          driver.abandon();
        })
        .finally(() => clearInterval(reporting));
    });
    listening.abort();
    this.#refusals = run.simulated?.refusals?.() ?? [];
    this.#obstacles = run.simulated?.obstacles?.() ?? [];
    this.#coverage.inspectSimulator(run);
    this.#liveJudge?.stop();
    if (this.#driveResult === null)
      throw new Error('the trial ended without a result: the world stopped before the driver');
    if (this.failures.length > 0) return;
    this.#coverage.inspectDisks(world);
    // Only servers can bypass the links that Ordeal controls, so only their traffic is inspected.
    if (hasServers(spec)) await this.#coverage.inspectLinks(run);
  }

  /** Completes the record of polled roles. Time passes meanwhile, so take the trial's duration and trace first. */
  async finishPolls(run: SystemRun): Promise<void> {
    this.#isSealed = run.simulated !== null;
    for (const event of await this.#polls.finish(run))
      this.recorder.nodeEvent(toRecordedEvent(event, systemOf(this.spec)));
    this.#isSealed = false;
  }

  /** Like `drive`, for typed commands. They go on after a violation: only a failure of Ordeal itself ends them. */
  async driveRepl({ system }: SystemRun, driver: ReplDriver, { signal }: DriveOptions): Promise<void> {
    this.#now = () => system.world.clock.now();
    this.#onProblem = () => {
      if (this.failures.some(({ detail }) => parseFailureDetail(detail).node === undefined)) driver.abandon();
    };
    this.#driveResult = await driver.drive(system, this.#createDriverRecorder(), signal);
    // Links are not inspected: most of the world's nodes may never have been started.
    this.#coverage.inspectDisks(system.world);
  }

  #startLiveJudge(driver: Driver, { onViolation, failFast = false }: DriveOptions): void {
    if ((onViolation === undefined && !failFast) || !canJudgeLive(this.spec)) return;
    const isMainPhase = (): boolean => driver.progress().phase === 'ordeal';
    this.#liveJudge = new LiveJudge(this.spec, this.faults, isMainPhase, (anomaly) => {
      onViolation?.(anomaly);
      if (failFast) driver.endEarly();
    });
  }

  /** The trial's verdict, given the operations that its clients recorded. */
  async conclude(operations: readonly Operation[], interrupted: boolean): Promise<Verdict> {
    const { spec, faults, failures } = this;
    const anomalies = this.anomalies.length > 0 ? this.anomalies : this.#fallbackAnomalies;
    const drive = this.#driveResult;
    const judgeOptions = drive?.finalReads?.judgeOptions ?? buildUnfinishedJudgeOptions(spec);
    const historyVerdict = await judge(operations, { ...judgeOptions, ...clockFaultsOf(spec, [...faults.values()]) });
    const judged = await judgeLastProbes(historyVerdict, spec, operations, drive?.lastProbes);
    const unparsed = judged.outcome === 'violation' ? findUnparsedValue(operations, this.workload) : null;
    if (unparsed !== null) failures.push({ at: 0, reason: unparsed, detail: { spoilsHistory: true } });
    // A late reply is judged, but is no sign that the system served.
    const timedOut = drive?.timedOut;
    const withoutLateReplies = timedOut
      ? operations.map((operation) => timedOut.get(operation.index) ?? operation)
      : operations;
    const observed = {
      operations: withoutLateReplies,
      judged,
      faults: [...faults.values()],
      failures,
      anomalies: [...anomalies, ...this.#sanitizerReports.values()],
      termRegression: this.#terms.findViolation([...faults.values()], Object.keys(systemOf(spec).ownFaults ?? {})),
      clues: this.#clues,
      refusals: this.#refusals,
    };
    const coverage =
      drive?.firstMainIndex === undefined
        ? undefined
        : this.#coverage.summarize(spec, withoutLateReplies, observed.faults, drive);
    const { unconnected } = this.#coverage;
    const verdict = conclude({
      spec,
      ...observed,
      drive,
      interrupted,
      coverage,
      unconnected,
      obstacles: this.#obstacles,
    });
    return maskVerdict(verdict);
  }

  #createDriverRecorder(): DriverRecorder {
    const { recorder, faults } = this;
    return {
      invoke: (invocation) => {
        const index = recorder.invoke(invocation);
        this.#liveJudge?.changes?.invoked(index, invocation);
        this.#terms.onInvoked(index);
        return index;
      },
      complete: (index, completion) => {
        if (this.#isSealed) return;
        recorder.complete(index, completion);
        this.#liveJudge?.changes?.completed(index, completion);
        this.#terms.onCompleted(index, completion);
      },
      fault: (record: FaultRecord) => {
        if (this.#isSealed) return;
        faults.set(record.index, record);
        recorder.fault(record);
      },
      get overloaded() {
        return recorder.overloaded;
      },
    };
  }
}
