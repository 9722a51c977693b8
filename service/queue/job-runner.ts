/**
 * Runs the service's job queue: starts waiting jobs as child processes (child.ts), follows their progress, and records
 * their results. It relies only on the children's messages and the databases, so any process can be killed at any time.
 * Trials and history checks wait in separate lanes, each with its own concurrency limit. While the disk is full, no job
 * starts.
 */

import { kindOf } from '../../checker/explain/kinds.ts';
import type { Json } from '../../history/operation.ts';
import { because } from '../../history/reasons/reason.ts';
import { isDiskFull, measureRoom, withReserve } from '../../history/store/disk-space.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { createDiskFullError, StoreError } from '../../history/store/store-error.ts';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { readProcessStartTime } from '../../history/store/writer-identity.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { formatTime } from '../../reports/times.ts';
import { describeKey } from '../../reports/wording.ts';
import { killGroup, type TaskEnd, TaskProcess } from '../../runtime/process/task-process.ts';
import { endAsBroken, explainProcessExit } from '../../series/fatal-end.ts';
import type { TrialEvent } from '../../series/summary.ts';
import type { Definitions } from '../../trial/spec/definitions.ts';
import { trialTimeLimitMs } from '../../trial/spec/time-limit.ts';
import { isSimulated } from '../../world/name.ts';
import type { EventLog } from '../events/event-log.ts';
import { adviseFreeing, requireRoom } from '../full-disk.ts';
import type { ServiceLimits } from '../options.ts';
import { Problem } from '../problem.ts';
import { measureUpload, removeOtherUploads, removeUpload } from '../work/uploads.ts';
import type { Job, JobState, JobTable } from './jobs.ts';
import { type JobRequest, type Lane, laneOf, type Task, type TaskResult } from './tasks.ts';

export interface JobRunnerParts {
  readonly jobs: JobTable;
  readonly events: EventLog;
  readonly database: ResultsDatabase;
  readonly listing: TrialListing;
  readonly limits: ServiceLimits;
  readonly definitions: Definitions;
  readonly config?: string | undefined;
  /** Called when a job ends. */
  readonly onEnded: (job: Job) => void;
}

/** A task that exceeds its limit is assumed to hang and is killed. A trial's limit is derived from its spec. */
const CHECK_MS_MAX = 10 * 60_000;
/** A store that recovers slowly after each of many faults must not keep other trials waiting for days. */
const TRIAL_MS_MAX = 4 * 60 * 60_000;
/** Histories that need more memory should be checked with the CLI on a larger machine. */
const HEAP_MB_MAX = { trials: 3072, checks: 1536 } as const;
const SIMULATED_GRACE_MS = 8000;
const ERROR_CHARS_MAX = 600;
const RETRY_MS = 1000;
/** An upload that never fits on the disk, or that gets the service killed, must not block the queue for ever. */
const UPLOAD_STARTS_MAX = 5;
/** With this many times its size free, an upload is worth another start. */
const UPLOAD_GROWTH_MAX = 32;

type ExitWithoutResult = Exclude<TaskEnd<TaskResult>, { result: TaskResult }>;

export type JobChild = TaskProcess<JobRequest, TrialEvent, TaskResult>;

export function createJobProcess(lane: Lane): JobChild {
  // Children must not inherit the token, or debugger and coverage options.
  const { ORDEAL_TOKEN: _token, NODE_OPTIONS: _options, NODE_V8_COVERAGE: _coverage, ...env } = process.env;
  return new TaskProcess('service-job.mjs', {
    nodeFlags: [`--max-old-space-size=${HEAP_MB_MAX[lane]}`],
    env: { ...env, ORDEAL_SERVICE_PID: String(process.pid) },
  });
}

interface RunningJob {
  readonly child: JobChild;
  /** Why the job was asked to stop; null if it was not. */
  stopReason: 'cancelled' | 'interrupted' | null;
  /** How long the service waits for this job on shutdown. */
  readonly graceMs: number;
}

export class JobRunner {
  readonly #parts: JobRunnerParts;
  readonly #running = new Map<number, RunningJob>();
  /** Steps that wait for room on the disk. */
  readonly #postponed = new Set<() => void>();
  /** By job, the free bytes that an upload waits for, after it did not fit. */
  readonly #neededRoom = new Map<number, number>();
  #isStopping = false;
  #onIdle: (() => void) | null = null;

  constructor(parts: JobRunnerParts) {
    this.#parts = parts;
  }

  /** Cleans up jobs that the previous service left running, then starts the queue. */
  start(): void {
    const { jobs } = this.#parts;
    const orphans = jobs.listByState('running');
    const uploads = [...orphans, ...jobs.listByState('waiting')].flatMap(({ task }) =>
      'upload' in task ? [task.upload] : [],
    );
    removeOtherUploads(this.#parts.database.directory, new Set(uploads));
    for (const job of orphans) this.#runOrPostpone(() => this.#recoverOrphanedJob(job));
    this.#runOrPostpone(this.#startWaitingJobs);
  }

  /** Throws Problem 503 if the queue or the disk is full, or the service is about to stop. */
  add(task: Task): Job {
    const { jobs, events } = this.#parts;
    if (this.#isStopping)
      throw new Problem(503, 'stopping', 'the service is stopping: try again later', { retryAfter: 10 });
    this.requireCapacity(laneOf(task));
    requireRoom(this.#parts.database.directory);
    const job = jobs.add(task, Date.now());
    events.append('queued', job.number, job.trial, { kind: task.kind });
    setImmediate(() => this.#runOrPostpone(this.#startWaitingJobs));
    return job;
  }

  requireCapacity(lane: Lane): void {
    const { jobs, limits } = this.#parts;
    const max = lane === 'trials' ? limits.waitingTrialsMax : limits.waitingChecksMax;
    if (jobs.count('waiting', lane) >= max)
      throw new Problem(503, 'queue-full', `${max} jobs are waiting already: try again when some have ended`, {
        retryAfter: 60,
      });
  }

  /** Cancels a waiting job, or stops a running one with partial results. False if the job has already ended. */
  cancel(job: Job): boolean {
    if (job.state === 'waiting') {
      this.#endJob(job.number, 'cancelled', null, null);
      return true;
    }
    const running = this.#running.get(job.number);
    if (running === undefined) return false;
    running.stopReason ??= 'cancelled';
    running.child.stop(this.#parts.limits.graceMs);
    return true;
  }

  /**
   * Refuses new jobs, stops running ones, and resolves once they have ended. Waiting jobs stay queued for the next
   * start.
   */
  async stop(): Promise<void> {
    this.#isStopping = true;
    if (this.#running.size === 0) return;
    const idle = new Promise<void>((resolve) => {
      this.#onIdle = resolve;
    });
    for (const running of this.#running.values()) {
      running.stopReason ??= 'interrupted';
      running.child.stop(Math.min(this.#parts.limits.graceMs, running.graceMs));
    }
    await idle;
  }

  describeUploadsWithoutRoom(): string[] {
    return [...this.#measureMissingRoom()].map(
      ([number, bytes]) => `job ${number} waits for room on the disk: ${adviseFreeing(bytes)}`,
    );
  }

  /** Repeats a step until the databases take its writes. After a stop, the next start recovers the job. */
  #runOrPostpone(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (!(error instanceof StoreError)) throw error;
      if (this.#postponed.has(step)) return;
      this.#postponed.add(step);
      setTimeout(() => {
        this.#postponed.delete(step);
        if (!this.#isStopping) for (const next of [step, this.#startWaitingJobs]) this.#runOrPostpone(next);
      }, RETRY_MS).unref();
    }
  }

  readonly #startWaitingJobs = (): void => {
    if (this.#isStopping) return;
    const { jobs, limits, database } = this.#parts;
    const missingRoom = this.#measureMissingRoom();
    const concurrency = { trials: limits.trialsAtOnce, checks: 1 };
    for (const lane of ['trials', 'checks'] as const) {
      const freeSlots = concurrency[lane] - jobs.count('running', lane);
      const fitting = jobs.listByState('waiting', lane).filter(({ number }) => !missingRoom.has(number));
      for (const job of fitting.slice(0, Math.max(0, freeSlots))) this.#startJob(job);
    }
    if (missingRoom.size > 0) throw createDiskFullError(database.file);
  };

  /** By job, the bytes that a waiting upload still lacks. */
  #measureMissingRoom(): Map<number, number> {
    const { jobs, database } = this.#parts;
    const missing = new Map<number, number>();
    for (const [number, neededBytes] of this.#neededRoom) {
      const bytes = neededBytes - measureRoom(database.directory);
      if (bytes > 0 && jobs.get(number)?.state === 'waiting') missing.set(number, bytes);
      else this.#neededRoom.delete(number);
    }
    return missing;
  }

  #startJob(job: Job): void {
    const { jobs, events, database, definitions, config } = this.#parts;
    const { number, task } = job;
    if (isDiskFull(database.directory)) throw createDiskFullError(database.file);
    const child = createJobProcess(laneOf(task));
    const running: RunningJob = { child, stopReason: null, graceMs: computeGraceMs(task) };
    try {
      jobs.markRunning(
        number,
        { pid: child.pid ?? 0, born: child.pid === undefined ? null : readProcessStartTime(child.pid) },
        Date.now(),
      );
    } catch (error) {
      void child.close();
      throw error;
    }
    this.#running.set(number, running);
    events.append('began', number, job.trial, { kind: task.kind });
    const request = { store: database.directory, jobTag: formatJobTag(job), task, files: definitions.files, config };
    void child
      .run(request, computeTimeLimitMs(task, definitions), (event) => this.#onChildEvent(number, event))
      .then((end) => child.close().then(() => this.#onChildExit(number, running, end)));
  }

  #onChildEvent(number: number, event: TrialEvent): void {
    const { jobs, events } = this.#parts;
    if ('began' in event) {
      this.#runOrPostpone(() => jobs.setTrial(number, event.began));
      events.append('trial', number, event.began, {});
    } else if ('progress' in event) {
      try {
        jobs.setProgress(number, event.progress);
      } catch (error) {
        // The next progress replaces this one.
        if (!(error instanceof StoreError)) throw error;
      }
      events.append('progress', number, jobs.get(number)?.trial ?? null, event.progress as unknown as Json);
    } else if ('violation' in event) {
      const { at, key } = event.violation;
      const anomaly = kindOf(event.violation).title;
      // The page gives no name yet, since the whole record may justify another one.
      const text = `Violation at ${formatTime(at)}${key === null ? '' : ` on ${describeKey(key)}`}`;
      events.append('violation', number, jobs.get(number)?.trial ?? null, { elapsedMs: at / 1e6, anomaly, text });
    }
  }

  #onChildExit(number: number, running: RunningJob, end: TaskEnd<TaskResult>): void {
    this.#running.delete(number);
    this.#runOrPostpone(() => this.#recordExit(number, running, end));
    if (this.#running.size === 0) this.#onIdle?.();
    this.#runOrPostpone(this.#startWaitingJobs);
  }

  #recordExit(number: number, { stopReason }: RunningJob, end: TaskEnd<TaskResult>): void {
    if (wasCutShort(end, stopReason) && this.#requeueUpload(number, end.result?.lackedRoom)) return;
    const { result } = end;
    if (result?.trial) this.#parts.jobs.setTrial(number, result.trial);
    if (result === undefined) {
      if (stopReason === null) this.#markTrialBroken(number, end);
      // The child was killed. If it had already stored its result, nothing was lost.
      const outcome = this.#readStoredOutcome(number);
      const state = stopReason ?? (outcome === null ? 'failed' : 'done');
      this.#endJob(number, state, outcome, state === 'failed' ? describeExit(end) : null);
    } else if (stopReason !== null && (result.interrupted || result.outcome === null))
      this.#endJob(number, stopReason, result.outcome, result.error);
    else this.#endJob(number, result.outcome === null ? 'failed' : 'done', result.outcome, result.error);
  }

  /**
   * Lets an upload whose job was cut short wait again, without the part of it that was stored. Returns false if the job
   * must end instead.
   */
  #requeueUpload(number: number, lackedRoom = false): boolean {
    const { jobs, events, listing } = this.#parts;
    const job = jobs.get(number);
    if (job === null || !('upload' in job.task)) return false;
    const trial = listing.findTrialOfJob(formatJobTag(job), job.queuedAt);
    if (trial !== null && listing.findTrial(trial)?.state === 'finished') {
      jobs.setTrial(number, trial);
      return false;
    }
    if (trial !== null) this.#writeResults((database) => database.deleteTrials([trial]));
    if (events.countStarts(number) >= UPLOAD_STARTS_MAX) return false;
    jobs.markWaiting(number);
    if (lackedRoom) {
      // Another start in the same room would fail in the same way.
      const { directory } = this.#parts.database;
      const bytes = measureUpload(directory, job.task.upload);
      this.#neededRoom.set(number, Math.min(2 * measureRoom(directory) + bytes, UPLOAD_GROWTH_MAX * bytes));
    }
    events.append('queued', number, null, { kind: job.task.kind });
    return true;
  }

  /** The service's own connection only reads. */
  #writeResults(work: (database: ResultsDatabase) => void): void {
    const { directory } = this.#parts.database;
    withReserve(directory, () => {
      using writable = openResultsDatabase(directory, 'write');
      work(writable);
    });
  }

  /**
   * Gives a trial on real processes the outcome "broken" (it could not run), after the job's process crashed or hung.
   */
  #markTrialBroken(number: number, { exitReason, stderrTail, wasKilled }: ExitWithoutResult): void {
    const { task, trial = null } = this.#parts.jobs.get(number) ?? {};
    if (trial === null || task?.kind !== 'trial' || isSimulated(task.spec)) return;
    const hung = because('item-hung', { why: 'its time was over' });
    const reason = wasKilled ? hung : explainProcessExit(exitReason, stderrTail.slice(-ERROR_CHARS_MAX));
    try {
      this.#writeResults((database) => endAsBroken(database, trial, reason));
    } catch {
      // The job is then recorded as failed, with the exit reason of its process.
    }
  }

  #endJob(number: number, state: JobState, outcome: TrialOutcome | null, error: string | null): void {
    const { jobs, events, database, onEnded } = this.#parts;
    const shortError = error === null ? null : error.slice(0, ERROR_CHARS_MAX);
    jobs.markEnded(number, state, outcome, shortError, Date.now());
    const job = jobs.get(number);
    if (job === null) return;
    if ('upload' in job.task) removeUpload(database.directory, job.task.upload);
    events.append('ended', number, job.trial, { state, outcome, error: shortError });
    onEnded(job);
  }

  /**
   * Cleans up a job that was running when the service died. Its process may still be alive, or its trial may have
   * finished.
   */
  #recoverOrphanedJob(job: Job): void {
    const { jobs, listing } = this.#parts;
    const process = jobs.processOf(job.number);
    // Its pid may have been reused, so compare its start time (`born`) too.
    if (process?.born != null && readProcessStartTime(process.pid) === process.born) killGroup(process.pid);
    if (this.#requeueUpload(job.number)) return;
    const trial = job.trial ?? listing.findTrialOfJob(formatJobTag(job), job.beganAt ?? job.queuedAt);
    if (trial !== null && job.trial === null) jobs.setTrial(job.number, trial);
    const outcome = this.#readStoredOutcome(job.number);
    const why = 'the service stopped while this job was running';
    this.#endJob(job.number, outcome === null ? 'interrupted' : 'done', outcome, outcome === null ? why : null);
  }

  /**
   * Reads the outcome of a job's trial from the results database. Returns null for a rejudge job, because the stored
   * outcome may be stale.
   */
  #readStoredOutcome(number: number): TrialOutcome | null {
    const job = this.#parts.jobs.get(number);
    if (job === null || job.trial === null || job.task.kind === 'judge') return null;
    const line = this.#parts.listing.findTrial(job.trial);
    return line?.state === 'finished' ? line.outcome : null;
  }
}

/** Whether a job ended for a reason outside it: a full disk, the service's shutdown, or somebody else's signal. */
function wasCutShort(end: TaskEnd<TaskResult>, stopReason: RunningJob['stopReason']): boolean {
  if (stopReason === 'cancelled') return false;
  if (end.result !== undefined) return end.result.lackedRoom === true;
  return stopReason === 'interrupted' || (!end.wasKilled && /^signal SIG(KILL|TERM|INT)$/.test(end.exitReason));
}

/**
 * Returns a tag that links a stored trial to its job. It is needed if the service dies before it learns the trial's
 * name.
 */
function formatJobTag({ number, queuedAt }: Job): string {
  return `${number}@${queuedAt}`;
}

/**
 * Returns how many milliseconds to wait for a task on shutdown. Simulated trials get less time, because they can be
 * rerun exactly. Besides, judging and rendering a long one would take as long as running it.
 */
function computeGraceMs(task: Task): number {
  return task.kind === 'trial' && isSimulated(task.spec) ? SIMULATED_GRACE_MS : Number.POSITIVE_INFINITY;
}

/** Milliseconds of wall time after which a task's process is ended. */
function computeTimeLimitMs(task: Task, definitions: Definitions): number {
  if (task.kind !== 'trial') return CHECK_MS_MAX;
  // Under overload, a trial may run twice.
  return Math.min(TRIAL_MS_MAX, 2 * trialTimeLimitMs({ ...task.spec, definitions }));
}

/** Describes a process that exited without a result, quoting its last line of standard error. */
function describeExit({ exitReason, stderrTail, wasKilled }: ExitWithoutResult): string {
  if (wasKilled) return 'it took longer than its limit, and did not stop';
  if (/heap out of memory|heap limit/.test(stderrTail)) return 'it needed more memory than the service allows per job';
  return `its process ended (${exitReason})${stderrTail === '' ? '' : `: ${stderrTail.split('\n').at(-1)}`}`;
}
