/** Drives a trial in a world that has already started, and gathers the evidence for its outcome. */

import { judge } from '../checker/judge.ts';
import type { Anomaly, RaftClue, Verdict } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { type Reason, ReasonError, reasonFor } from '../history/reasons/reason.ts';
import type { TrialRecorder } from '../history/store/recorder.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { field } from '../reports/json-field.ts';
import type { SystemObserver, SystemRun } from '../systems/running-system.ts';
import { guardWorkload } from '../workload/guard.ts';
import type { KnownWorkload } from '../workload/registry.ts';
import { canJudgeLive, LiveJudge } from './live/live-judge.ts';
import type { DriverRecorder } from './phases/clients.ts';
import { type DriveResult, Driver, type TrialProgress } from './phases/driver.ts';
import type { ReplDriver } from './repl/driver.ts';
import { systemOf, workloadOf } from './spec/definitions.ts';
import { refuseUnfitWorkload } from './spec/fitting.ts';
import type { CompleteSpec } from './spec/schema.ts';
import { trialTraits } from './spec/traits.ts';
import { clockFaultsOf } from './verdict/clock-faults.ts';
import { brokenInvariant, conclude, type Failure } from './verdict/conclude.ts';
import { CoverageCounter } from './verdict/coverage.ts';
import { unfinishedJudgingOf } from './verdict/judging.ts';
import { withLastProbes } from './verdict/last-probes.ts';

export interface DriveOptions {
  readonly onProgress?: (progress: TrialProgress) => void;
  /** Called when a violation is found while a trial on processes is still running. */
  readonly onViolation?: (anomaly: Anomaly) => void;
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
  readonly failures: Failure[] = [];
  readonly anomalies: Anomaly[] = [];
  readonly observer: SystemObserver;
  readonly workload: KnownWorkload;
  readonly #reportedLast: Anomaly[] = [];
  readonly #clues: RaftClue[] = [];
  readonly #coverage = new CoverageCounter();
  #live: LiveJudge | null = null;
  #obstacles: readonly Reason[] = [];
  #drive: DriveResult | null = null;
  /** Called once there is a reason to end the trial early. */
  #onSpoiled: () => void = () => {};
  #now: () => number = () => 0;
  #operationOf: (client: number) => number | null = () => null;

  constructor(spec: CompleteSpec, recorder: TrialRecorder) {
    this.spec = spec;
    this.recorder = recorder;
    this.workload = workloadOf(spec);
    this.observer = {
      nodeEvent: (event) => {
        this.#coverage.nodeEvent(event);
        recorder.nodeEvent(event);
      },
      logLine: (line) => recorder.logLine(line),
      message: (record) => recorder.message(record),
      failure: (reason, detail) => {
        this.failures.push({ at: this.#now(), reason, detail });
        this.#onSpoiled();
      },
      clue: ({ invariant: rule, summary: text, at, nodes, facts }) =>
        this.#clues.push({ rule, text, at, nodes, messages: facts.messages as RaftClue['messages'] }),
      invariantBroken: (violation, client) => {
        const anomaly = brokenInvariant(violation, client === null ? null : this.#operationOf(client));
        if (systemOf(spec).selfTest?.reportedLast.includes(violation.invariant)) this.#reportedLast.push(anomaly);
        else {
          this.anomalies.push(anomaly);
          this.#onSpoiled();
        }
      },
    };
  }

  /** The driver's result; null until the trial ends. */
  get result(): DriveResult | null {
    return this.#drive;
  }

  /** Records a harness failure. */
  failed(at: number, reason: Reason): void {
    this.failures.push({ at, reason, detail: null });
  }

  /** Drives the trial to its end. Throws InputError if the clients lack an operation that the workload needs. */
  async drive(run: SystemRun, options: DriveOptions, start = (driver: Driver): void => driver.start()): Promise<void> {
    const { system, advance, calm } = run;
    const { world } = system;
    const { spec } = this;
    refuseUnfitWorkload(this.workload, spec.system, system.operations);
    this.#coverage.methods = system.operations;
    this.#now = () => world.clock.now();
    const listening = new AbortController();
    await new Promise<void>((resolve) => {
      const finished = (outcome: DriveResult): void => {
        this.#drive = outcome;
        resolve();
      };
      // Until there is a driver, a mistake rejects this promise.
      let end = (reason: Reason): void => {
        throw new ReasonError(reason);
      };
      const workload = guardWorkload(this.workload, [...system.operations][0] ?? '', (reason) => end(reason));
      const driver = new Driver(system, spec, workload, this.#driverRecorder(), finished, calm);
      end = (reason) => {
        this.failed(world.clock.now(), reason);
        driver.abandon();
      };
      this.#operationOf = (client) => driver.operationOf(client);
      // A planted bug may crash a node. The trial then continues, to show the effect on clients.
      this.#onSpoiled = () => {
        if (spec.bugs.length === 0 || this.anomalies.length > 0) driver.abandon();
      };
      options.signal?.addEventListener('abort', () => driver.abandon(), { signal: listening.signal });
      const report = (): void => options.onProgress?.(driver.progress());
      const reporting = options.onProgress === undefined ? undefined : setInterval(report, PROGRESS_EVERY_MS);
      this.#judgeLive(driver, options);
      start(driver);
      if (options.signal?.aborted) driver.abandon();
      if (this.failures.length > 0) this.#onSpoiled();
      advance(() => this.#drive !== null, report)
        .then(resolve, (error: unknown) => {
          this.failed(world.clock.now(), reasonFor(error));
          driver.abandon();
        })
        .finally(() => clearInterval(reporting));
    });
    listening.abort();
    this.#obstacles = run.simulated?.obstacles?.() ?? [];
    this.#live?.stop();
    if (this.#drive === null) throw new Error('the trial ended without a result: the world stopped before the driver');
    if (this.failures.length > 0) return;
    this.#coverage.inspectDisks(world);
    // Other nodes have no way past their links.
    if (trialTraits(spec).startsCalm) await this.#coverage.inspectLinks(run);
  }

  /** Like `drive`, for typed commands. They go on after a violation: only a failure of Ordeal itself ends them. */
  async driveByHand({ system }: SystemRun, driver: ReplDriver, { signal }: DriveOptions): Promise<void> {
    this.#now = () => system.world.clock.now();
    this.#onSpoiled = () => {
      if (this.failures.some(({ detail }) => field(detail, 'node') === null)) driver.abandon();
    };
    this.#drive = await driver.drive(system, this.#driverRecorder(), signal);
    // Silent links are no gap here: most of the world's nodes may never have been started.
    this.#coverage.inspectDisks(system.world);
  }

  #judgeLive(driver: Driver, { onViolation, failFast = false }: DriveOptions): void {
    if ((onViolation === undefined && !failFast) || !canJudgeLive(this.spec)) return;
    const isDue = (): boolean => driver.progress().phase === 'ordeal';
    this.#live = new LiveJudge(this.spec, this.faults, isDue, (anomaly) => {
      onViolation?.(anomaly);
      if (failFast) driver.endEarly();
    });
  }

  /** The trial's verdict, given the operations that its clients recorded. */
  async conclude(operations: readonly Operation[], interrupted: boolean): Promise<Verdict> {
    const { spec, faults, failures } = this;
    const anomalies = this.anomalies.length > 0 ? this.anomalies : this.#reportedLast;
    const drive = this.#drive;
    const judging = drive?.finalReads?.judging ?? unfinishedJudgingOf(spec);
    const ofHistory = await judge(operations, { ...judging, ...clockFaultsOf(spec, [...faults.values()]) });
    const judged = await withLastProbes(ofHistory, spec, operations, drive?.lastProbes);
    // A late reply is judged, but is no sign that the system served.
    const timedOut = drive?.timedOut;
    const inTime = timedOut ? operations.map((one) => timedOut.get(one.index) ?? one) : operations;
    const seen = { operations: inTime, judged, faults: [...faults.values()], failures, anomalies, clues: this.#clues };
    const coverage =
      drive?.mainFrom === undefined ? undefined : this.#coverage.coverage(spec, inTime, seen.faults, drive);
    const { unconnected } = this.#coverage;
    return conclude({ spec, ...seen, drive, interrupted, coverage, unconnected, obstacles: this.#obstacles });
  }

  #driverRecorder(): DriverRecorder {
    const { recorder, faults } = this;
    return {
      invoke: (invocation) => {
        const index = recorder.invoke(invocation);
        this.#live?.invoked(index, invocation);
        return index;
      },
      complete: (index, completion) => {
        recorder.complete(index, completion);
        this.#live?.completed(index, completion);
      },
      fault: (record: FaultRecord) => {
        faults.set(record.index, record);
        recorder.fault(record);
      },
      get overloaded() {
        return recorder.overloaded;
      },
    };
  }
}
