/**
 * The service's numbered event log. It is stored in the database, so clients can resume after a disconnect or a
 * restart.
 */

import type { Database } from 'better-sqlite3';
import type { Json } from '../../history/operation.ts';
import { isDiskFullError } from '../../history/store/store-error.ts';
import { runWrite } from '../queue/service-database.ts';

export const EVENT_KINDS = ['queued', 'began', 'trial', 'progress', 'violation', 'ended', 'deleted'] as const;
export type EventKind = (typeof EVENT_KINDS)[number];

export interface ServiceEvent {
  /** Counts up, and is never used twice. */
  readonly id: number;
  /** Milliseconds since 1970. */
  readonly at: number;
  readonly kind: EventKind;
  readonly job: number | null;
  readonly trial: string | null;
  readonly data: Json;
}

/** Restricts events to one job or one trial. An empty filter matches all events. */
export interface EventFilter {
  readonly job?: number | undefined;
  readonly trial?: string | undefined;
}

const KEPT_MAX = 10_000;
const TRIM_EVERY = 500;

export class EventLog {
  readonly #db: Database;
  readonly #listeners = new Set<(event: ServiceEvent) => void>();

  constructor(db: Database) {
    this.#db = db;
  }

  /** Drops an event that the disk has no room for, because what it reports has happened anyway. */
  append(kind: EventKind, job: number | null, trial: string | null, data: Json): void {
    const at = Date.now();
    try {
      const { lastInsertRowid } = runWrite(
        this.#db,
        'INSERT INTO events (at, kind, job, trial, data) VALUES (?, ?, ?, ?, ?)',
        at,
        kind,
        job,
        trial,
        JSON.stringify(data),
      );
      const id = Number(lastInsertRowid);
      for (const listener of this.#listeners) listener({ id, at, kind, job, trial, data });
      if (id % TRIM_EVERY === 0) runWrite(this.#db, 'DELETE FROM events WHERE id <= ?', id - KEPT_MAX);
    } catch (error) {
      if (!isDiskFullError(error)) throw error;
    }
  }

  /** The oldest and newest stored ids; both 0 if the log is empty. */
  getIdRange(): { readonly oldest: number; readonly newest: number } {
    const [oldest, newest] = this.#db
      .prepare('SELECT coalesce(min(id), 0), coalesce(max(id), 0) FROM events')
      .raw()
      .get() as [number, number];
    return { oldest, newest };
  }

  /** Lists the events that follow `id`, oldest first. */
  listAfter(id: number, filter: EventFilter, limit: number): ServiceEvent[] {
    const rows = this.#db
      .prepare<unknown[], ServiceEvent & { readonly data: string }>(
        `SELECT * FROM events WHERE id > ? AND (? IS NULL OR job = ?) AND (? IS NULL OR trial = ?) ORDER BY id LIMIT ?`,
      )
      .all(id, filter.job ?? null, filter.job ?? null, filter.trial ?? null, filter.trial ?? null, limit);
    return rows.map((row) => ({ ...row, data: JSON.parse(row.data) as Json }));
  }

  countStarts(job: number): number {
    return this.#db.prepare("SELECT count(*) FROM events WHERE job = ? AND kind = 'began'").pluck().get(job) as number;
  }

  /** The sentence of the violation that a running job has found, if any. */
  findViolationText(job: number): string | null {
    const sql = "SELECT json_extract(data, '$.text') FROM events WHERE job = ? AND kind = 'violation'";
    return (this.#db.prepare(sql).pluck().get(job) as string | undefined) ?? null;
  }

  /** Calls back for every event from now on; the returned function unsubscribes. */
  listen(listener: (event: ServiceEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
