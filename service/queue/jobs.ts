/** The persistent job queue. It holds everything that the service needs after a restart. */

import type { Database } from 'better-sqlite3';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { TrialProgress } from '../../trial/phases/driver.ts';
import { runWrite } from './service-database.ts';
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
    // The insert comes last, so that no job is queued if this method throws.
    runWrite(
      this.#db,
      `DELETE FROM jobs WHERE state NOT IN ('waiting', 'running')
       AND number <= (SELECT seq + 1 - ? FROM sqlite_sequence WHERE name = 'jobs')`,
      KEPT_MAX,
    );
    const { lastInsertRowid } = runWrite(
      this.#db,
      "INSERT INTO jobs (lane, state, task, trial, queued_at) VALUES (?, 'waiting', ?, ?, ?)",
      laneOf(task),
      JSON.stringify(task),
      trial,
      queuedAt,
    );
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
    runWrite(
      this.#db,
      "UPDATE jobs SET state = 'running', began_at = ?, pid = ?, born = ? WHERE number = ?",
      at,
      process.pid,
      process.born,
      number,
    );
  }

  markWaiting(number: number): void {
    const sql =
      "UPDATE jobs SET state = 'waiting', trial = NULL, began_at = NULL, pid = NULL, born = NULL WHERE number = ?";
    runWrite(this.#db, sql, number);
  }

  setTrial(number: number, trial: string): void {
    runWrite(this.#db, 'UPDATE jobs SET trial = ? WHERE number = ?', trial, number);
  }

  setProgress(number: number, progress: TrialProgress): void {
    runWrite(this.#db, 'UPDATE jobs SET progress = ? WHERE number = ?', JSON.stringify(progress), number);
  }

  markEnded(number: number, state: JobState, outcome: TrialOutcome | null, error: string | null, at: number): void {
    runWrite(
      this.#db,
      'UPDATE jobs SET state = ?, outcome = ?, error = ?, ended_at = ?, pid = NULL, born = NULL WHERE number = ?',
      state,
      outcome,
      error,
      at,
      number,
    );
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
