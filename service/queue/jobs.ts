/** The persistent job queue. It holds everything that the service needs after a restart. */

import type { Database } from 'better-sqlite3';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { TrialProgress } from '../../trial/phases/driver.ts';
import { type Lane, laneOf, type Task } from './tasks.ts';

/**
 * `interrupted`: the service died or stopped while the job ran; the job can be restarted. `failed`: its process exited
 * without a result, or its input was unusable.
 */
export const JOB_STATES = ['waiting', 'running', 'done', 'failed', 'cancelled', 'interrupted'] as const;
export type JobState = (typeof JOB_STATES)[number];

export interface Job {
  readonly number: number;
  readonly state: JobState;
  readonly task: Task;
  /** The name of the job's trial, once it is known. */
  readonly trial: string | null;
  readonly outcome: TrialOutcome | null;
  /** A human-readable reason for the failure. */
  readonly error: string | null;
  readonly progress: TrialProgress | null;
  /** Milliseconds since 1970. */
  readonly queuedAt: number;
  readonly beganAt: number | null;
  readonly endedAt: number | null;
}

/** Identifies a running job's process, so that the service can find it after a restart. */
export interface JobProcess {
  readonly pid: number;
  /** The start time of the process, which distinguishes it from a later one with the same pid. */
  readonly born: string | null;
}

/** Maximum finished jobs to keep. */
const KEPT_MAX = 5000;

export class JobTable {
  readonly #db: Database;

  constructor(db: Database) {
    this.#db = db;
  }

  add(task: Task, queuedAt: number): Job {
    const trial = task.kind === 'judge' ? task.trial : null;
    const { lastInsertRowid } = this.#db
      .prepare("INSERT INTO jobs (lane, state, task, trial, queued_at) VALUES (?, 'waiting', ?, ?, ?)")
      .run(laneOf(task), JSON.stringify(task), trial, queuedAt);
    this.#db
      .prepare("DELETE FROM jobs WHERE number <= ? AND state NOT IN ('waiting', 'running')")
      .run(Number(lastInsertRowid) - KEPT_MAX);
    return this.get(Number(lastInsertRowid)) as Job;
  }

  get(number: number): Job | null {
    const row = this.#db.prepare('SELECT * FROM jobs WHERE number = ?').get(number);
    return row === undefined ? null : parseJobRow(row);
  }

  /** The newest job of a trial, or null. */
  findByTrial(trial: string): Job | null {
    const row = this.#db.prepare('SELECT * FROM jobs WHERE trial = ? ORDER BY number DESC LIMIT 1').get(trial);
    return row === undefined ? null : parseJobRow(row);
  }

  /** Jobs in a state, oldest first. */
  listByState(state: 'waiting' | 'running', lane?: Lane): Job[] {
    const rows =
      lane === undefined
        ? this.#db.prepare('SELECT * FROM jobs WHERE state = ? ORDER BY number').all(state)
        : this.#db.prepare('SELECT * FROM jobs WHERE state = ? AND lane = ? ORDER BY number').all(state, lane);
    return rows.map(parseJobRow);
  }

  /** Finished jobs, newest first. */
  listEnded(limit: number): Job[] {
    return this.#db
      .prepare("SELECT * FROM jobs WHERE state NOT IN ('waiting', 'running') ORDER BY number DESC LIMIT ?")
      .all(limit)
      .map(parseJobRow);
  }

  count(state: JobState, lane?: Lane): number {
    const found =
      lane === undefined
        ? this.#db.prepare('SELECT count(*) FROM jobs WHERE state = ?').pluck().get(state)
        : this.#db.prepare('SELECT count(*) FROM jobs WHERE state = ? AND lane = ?').pluck().get(state, lane);
    return found as number;
  }

  markRunning(number: number, process: JobProcess, at: number): void {
    this.#db
      .prepare("UPDATE jobs SET state = 'running', began_at = ?, pid = ?, born = ? WHERE number = ?")
      .run(at, process.pid, process.born, number);
  }

  setTrial(number: number, trial: string): void {
    this.#db.prepare('UPDATE jobs SET trial = ? WHERE number = ?').run(trial, number);
  }

  setProgress(number: number, progress: TrialProgress): void {
    this.#db.prepare('UPDATE jobs SET progress = ? WHERE number = ?').run(JSON.stringify(progress), number);
  }

  markEnded(number: number, state: JobState, outcome: TrialOutcome | null, error: string | null, at: number): void {
    this.#db
      .prepare(
        'UPDATE jobs SET state = ?, outcome = ?, error = ?, ended_at = ?, pid = NULL, born = NULL WHERE number = ?',
      )
      .run(state, outcome, error, at, number);
  }

  processOf(number: number): JobProcess | null {
    const row = this.#db.prepare('SELECT pid, born FROM jobs WHERE number = ? AND pid IS NOT NULL').get(number);
    return (row as JobProcess | undefined) ?? null;
  }
}

function parseJobRow(row: unknown): Job {
  const columns = row as { [column: string]: unknown };
  return {
    number: columns.number as number,
    state: columns.state as JobState,
    task: JSON.parse(columns.task as string) as Task,
    trial: columns.trial as string | null,
    outcome: columns.outcome as TrialOutcome | null,
    error: columns.error as string | null,
    progress: columns.progress === null ? null : (JSON.parse(columns.progress as string) as TrialProgress),
    queuedAt: columns.queued_at as number,
    beganAt: columns.began_at as number | null,
    endedAt: columns.ended_at as number | null,
  };
}
