/**
 * Runs the queue: starts waiting jobs as child processes, follows their progress, and records their results. It relies
 * only on the children's messages and the store, so any process can be killed at any time.
 */

import { kindOf } from '../../checker/explain/kinds.ts';
import type { Json } from '../../history/operation.ts';
import { because } from '../../history/reasons/reason.ts';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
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
import { traitsOf } from '../../world/traits.ts';
import type { EventLog } from '../events/event-log.ts';
import type { ServiceLimits } from '../options.ts';
import { Problem } from '../problem.ts';
import { removeOtherUploads, removeUpload } from '../work/uploads.ts';
import type { Job, JobState, JobTable } from './jobs.ts';
import { type Lane, laneOf, type SentTask, type Task, type TaskResult } from './tasks.ts';

export interface JobRunnerParts {
  readonly jobs: JobTable;
  readonly events: EventLog;
  readonly store: ResultsDatabase;
  readonly listing: TrialListing;
  readonly limits: ServiceLimits;
  readonly definitions: Definitions;
  /** Called when a job ends. */
  readonly onEnded: (job: Job) => void;
}

/** A task that exceeds its limit is assumed to hang and is killed. A trial's limit is derived from its spec. */
const CHECK_MS_MAX = 10 * 60_000;
/** Histories that need more memory should be checked with the CLI on a larger machine. */
const HEAP_MB_MAX = { trials: 3072, checks: 1536 } as const;
const SIMULATED_GRACE_MS = 8000;
const ERROR_CHARS_MAX = 600;

type Death = Exclude<TaskEnd<TaskResult>, { result: TaskResult }>;

interface Running {
  readonly child: TaskProcess<SentTask, TrialEvent, TaskResult>;
  /** Why the job was asked to stop; null if it was not. */
  stopping: 'cancelled' | 'interrupted' | null;
  /** How long the service waits for this job on shutdown. */
  readonly graceMs: number;
}

export class JobRunner {
  readonly #parts: JobRunnerParts;
  readonly #running = new Map<number, Running>();
  #stopping = false;
  #whenIdle: (() => void) | null = null;

  constructor(parts: JobRunnerParts) {
    this.#parts = parts;
  }

  /** Cleans up jobs that the previous service left running, then starts the queue. */
  start(): void {
    const { jobs } = this.#parts;
    for (const job of jobs.in('running')) this.#settleLeftover(job);
    const waited = jobs.in('waiting').flatMap(({ task }) => ('upload' in task ? [task.upload] : []));
    removeOtherUploads(this.#parts.store.directory, new Set(waited));
    this.#pump();
  }

  /** Throws Problem 503 if the queue is full or the service is about to stop. */
  add(task: Task): Job {
    const { jobs, events } = this.#parts;
    if (this.#stopping)
      throw new Problem(503, 'stopping', 'the service is stopping: try again later', { retryAfter: 10 });
    this.refuseWhenFull(laneOf(task));
    const job = jobs.add(task, Date.now());
    events.append('queued', job.number, job.trial, { kind: task.kind });
    setImmediate(() => this.#pump());
    return job;
  }

  refuseWhenFull(lane: Lane): void {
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
      this.#end(job.number, 'cancelled', null, null);
      return true;
    }
    const running = this.#running.get(job.number);
    if (running === undefined) return false;
    running.stopping ??= 'cancelled';
    running.child.stop(this.#parts.limits.graceMs);
    return true;
  }

  /**
   * Refuses new jobs, stops running ones, and resolves once they have ended. Waiting jobs stay queued for the next
   * start.
   */
  async stop(): Promise<void> {
    this.#stopping = true;
    if (this.#running.size === 0) return;
    const idle = new Promise<void>((resolve) => {
      this.#whenIdle = resolve;
    });
    for (const running of this.#running.values()) {
      running.stopping ??= 'interrupted';
      running.child.stop(Math.min(this.#parts.limits.graceMs, running.graceMs));
    }
    await idle;
  }

  #pump(): void {
    if (this.#stopping) return;
    const { jobs, limits } = this.#parts;
    for (const [lane, atOnce] of [['trials', limits.trialsAtOnce] as const, ['checks', 1] as const]) {
      const free = atOnce - jobs.count('running', lane);
      for (const job of jobs.in('waiting', lane).slice(0, Math.max(0, free))) this.#run(job);
    }
  }

  #run(job: Job): void {
    const { jobs, events, store, definitions } = this.#parts;
    const { number, task } = job;
    // Children must not inherit the token, or debugger and coverage options.
    const { ORDEAL_TOKEN: _token, NODE_OPTIONS: _options, NODE_V8_COVERAGE: _coverage, ...env } = process.env;
    const child: Running['child'] = new TaskProcess('service-job.mjs', {
      nodeFlags: [`--max-old-space-size=${HEAP_MB_MAX[laneOf(task)]}`],
      env: { ...env, ORDEAL_SERVICE_PID: String(process.pid) },
    });
    const running: Running = { child, stopping: null, graceMs: graceOf(task) };
    this.#running.set(number, running);
    jobs.began(
      number,
      { pid: child.pid ?? 0, born: child.pid === undefined ? null : readProcessStartTime(child.pid) },
      Date.now(),
    );
    events.append('began', number, job.trial, { kind: task.kind });
    const sent = { store: store.directory, mark: markOf(job), task, files: definitions.files };
    void child
      .run(sent, limitOf(task, definitions), (event) => this.#heard(number, event))
      .then((end) => child.close().then(() => this.#gone(number, running, end)));
  }

  #heard(number: number, event: TrialEvent): void {
    const { jobs, events } = this.#parts;
    if ('began' in event) {
      jobs.trialKnown(number, event.began);
      events.append('trial', number, event.began, {});
    } else if ('progress' in event) {
      jobs.progressed(number, event.progress);
      events.append('progress', number, jobs.get(number)?.trial ?? null, event.progress as unknown as Json);
    } else if ('violation' in event) {
      const { at, key } = event.violation;
      const anomaly = kindOf(event.violation).title;
      const text = `Violation at ${formatTime(at)}: ${anomaly}${key === null ? '' : ` on ${describeKey(key)}`}`;
      events.append('violation', number, jobs.get(number)?.trial ?? null, { elapsedMs: at / 1e6, anomaly, text });
    }
  }

  #gone(number: number, { stopping }: Running, end: TaskEnd<TaskResult>): void {
    this.#running.delete(number);
    const { result: ended } = end;
    if (ended?.trial) this.#parts.jobs.trialKnown(number, ended.trial);
    if (ended === undefined) {
      if (stopping === null) this.#storeDeath(number, end);
      // The child was killed. If it had already stored its result, nothing was lost.
      const outcome = this.#storedOutcome(number);
      const state = stopping ?? (outcome === null ? 'failed' : 'done');
      this.#end(number, state, outcome, state === 'failed' ? deathOf(end) : null);
    } else if (stopping !== null && (ended.interrupted || ended.outcome === null))
      this.#end(number, stopping, ended.outcome, ended.error);
    else this.#end(number, ended.outcome === null ? 'failed' : 'done', ended.outcome, ended.error);
    if (this.#running.size === 0) this.#whenIdle?.();
    this.#pump();
  }

  /** A trial on processes that took its process down is broken. */
  #storeDeath(number: number, { exitReason: how, stderrTail: words, wasKilled }: Death): void {
    const { jobs, store } = this.#parts;
    const { task, trial = null } = jobs.get(number) ?? {};
    if (trial === null || task?.kind !== 'trial' || traitsOf(task.spec).isDeterministic) return;
    const hung = because('item-hung', { why: 'its time was over' });
    try {
      // The service's own connection only reads.
      const writable = openResultsDatabase(store.directory, 'write');
      try {
        endAsBroken(writable, trial, wasKilled ? hung : explainProcessExit(how, words.slice(-ERROR_CHARS_MAX)));
      } finally {
        writable.close();
      }
    } catch {
      // The job then fails, with the way in which its process ended.
    }
  }

  #end(number: number, state: JobState, outcome: TrialOutcome | null, error: string | null): void {
    const { jobs, events, store, onEnded } = this.#parts;
    const told = error === null ? null : error.slice(0, ERROR_CHARS_MAX);
    jobs.end(number, state, outcome, told, Date.now());
    const job = jobs.get(number);
    if (job === null) return;
    if ('upload' in job.task) removeUpload(store.directory, job.task.upload);
    events.append('ended', number, job.trial, { state, outcome, error: told });
    onEnded(job);
  }

  /**
   * Cleans up a job that was running when the service died. Its process may still be alive, or its trial may have
   * finished.
   */
  #settleLeftover(job: Job): void {
    const { jobs, listing } = this.#parts;
    const process = jobs.processOf(job.number);
    // Its pid may have been reused.
    if (process?.born != null && readProcessStartTime(process.pid) === process.born) killGroup(process.pid);
    const trial = job.trial ?? listing.findTrialOfJob(markOf(job), job.beganAt ?? job.queuedAt);
    if (trial !== null && job.trial === null) jobs.trialKnown(job.number, trial);
    const outcome = this.#storedOutcome(job.number);
    const why = 'the service stopped while this job was running';
    this.#end(job.number, outcome === null ? 'interrupted' : 'done', outcome, outcome === null ? why : null);
  }

  /**
   * Reads the outcome of a job's trial from the store. Returns null for a rejudge job, because the stored outcome may
   * be stale.
   */
  #storedOutcome(number: number): TrialOutcome | null {
    const job = this.#parts.jobs.get(number);
    if (job === null || job.trial === null || job.task.kind === 'judge') return null;
    const line = this.#parts.listing.line(job.trial);
    return line?.state === 'finished' ? line.outcome : null;
  }
}

/**
 * Returns a tag that links a stored trial to its job. It is needed if the service dies before it learns the trial's
 * name.
 */
function markOf({ number, queuedAt }: Job): string {
  return `${number}@${queuedAt}`;
}

/**
 * Returns how many milliseconds to wait for a task on shutdown. Simulated trials get less time, because they can be
 * rerun exactly. Besides, judging and rendering a long one would take as long as running it.
 */
function graceOf(task: Task): number {
  return task.kind === 'trial' && traitsOf(task.spec).isDeterministic ? SIMULATED_GRACE_MS : Number.POSITIVE_INFINITY;
}

/** Milliseconds of wall time after which a task's process is ended. */
function limitOf(task: Task, definitions: Definitions): number {
  if (task.kind !== 'trial') return CHECK_MS_MAX;
  // Under overload, a trial may run twice.
  return 2 * trialTimeLimitMs({ ...task.spec, definitions });
}

/** Describes a process that exited without a result, quoting its last line of standard error. */
function deathOf({ exitReason: how, stderrTail: words, wasKilled }: Death): string {
  if (wasKilled) return 'it took longer than its limit, and did not stop';
  if (/heap out of memory|heap limit/.test(words)) return 'it needed more memory than the service allows per job';
  return `its process ended (${how})${words === '' ? '' : `: ${words.split('\n').at(-1)}`}`;
}
