/**
 * The rows of a results folder's list of failures, and the failure that each trial was stored for. Both are JSON, which
 * series/failure/ defines and validates.
 */

import type { Database } from 'better-sqlite3';
import { asStoreError } from './store-error.ts';

export interface FailureKey {
  readonly scope: string;
  readonly id: string;
}

/** A failure's spec may be large, so lists leave it out. */
export interface FailureRow extends FailureKey {
  readonly record: string;
}

const LACKS_RECORD = "outcome IN ('violation', 'unknown', 'vacuous', 'broken') AND failure IS NULL";
/** A trial that may show a failure gets its record from whoever lists it, who knows best which code it tested. */
const LACKS_LABEL = `${LACKS_RECORD} AND (is_listed OR outcome IN ('vacuous', 'broken'))`;

export class FailureTable {
  readonly #db: Database;

  constructor(db: Database) {
    this.#db = db;
  }

  /** Oldest first. */
  list(): FailureRow[] {
    return this.#query((db) =>
      db.prepare<[], FailureRow>('SELECT scope, id, record FROM failures ORDER BY rowid').all(),
    );
  }

  readSpec({ scope, id }: FailureKey): string {
    const sql = 'SELECT spec FROM failures WHERE scope = ? AND id = ?';
    return this.#query((db) => db.prepare(sql).pluck().get(scope, id) as string);
  }

  /** Without `spec`, the row keeps the one that it has. */
  save({ scope, id, record }: FailureRow, spec: string | null = null): void {
    const sql = `INSERT INTO failures VALUES (:scope, :id, :record, coalesce(:spec, 'null'))
                 ON CONFLICT DO UPDATE SET record = :record, spec = coalesce(:spec, spec)`;
    this.#query((db) => db.prepare(sql).run({ scope, id, record, spec }));
  }

  delete({ scope, id }: FailureKey): void {
    this.#query((db) => db.prepare('DELETE FROM failures WHERE scope = ? AND id = ?').run(scope, id));
  }

  /** Null if it was not stored since the trial's verdict was. */
  readOfTrial(trial: string): string | null {
    const sql = 'SELECT failure FROM trials WHERE id = ?';
    return this.#query((db) => (db.prepare(sql).pluck().get(trial) as string | undefined) ?? null);
  }

  saveOfTrial(trial: string, failure: string | null): void {
    this.#query((db) => db.prepare('UPDATE trials SET failure = ? WHERE id = ?').run(failure, trial));
  }

  /** Changes only a trial of `listTrialsToLabel`. */
  fillOfTrial(trial: string, failure: string): void {
    this.#query((db) =>
      db.prepare(`UPDATE trials SET failure = ? WHERE id = ? AND ${LACKS_LABEL}`).run(failure, trial),
    );
  }

  /** Newest first. */
  listTrialsToLabel(): string[] {
    const sql = `SELECT id FROM trials WHERE ${LACKS_LABEL} ORDER BY number DESC`;
    return this.#query((db) => db.prepare(sql).pluck().all() as string[]);
  }

  hasUnlabelledTrials(): boolean {
    return this.#query((db) => db.prepare(`SELECT 1 FROM trials WHERE ${LACKS_RECORD}`).get() !== undefined);
  }

  hasUnlistedNights(): boolean {
    return this.#query((db) => db.prepare('SELECT 1 FROM nights WHERE NOT is_listed').get() !== undefined);
  }

  /** The trials that may have a failure which the list does not know yet, oldest first. */
  listUnlistedTrials(): string[] {
    const sql = "SELECT id FROM trials WHERE outcome IN ('violation', 'unknown') AND NOT is_listed ORDER BY number";
    return this.#query((db) => db.prepare(sql).pluck().all() as string[]);
  }

  markTrialListed(trial: string): void {
    this.#query((db) => db.prepare('UPDATE trials SET is_listed = 1 WHERE id = ?').run(trial));
  }

  /** Whether there are nightly runs from before the list. They count as listed from now on. */
  takeUnlistedNights(): boolean {
    return this.#query((db) => db.prepare('UPDATE nights SET is_listed = 1 WHERE NOT is_listed').run().changes > 0);
  }

  #query<T>(work: (db: Database) => T): T {
    try {
      return work(this.#db);
    } catch (error) {
      throw asStoreError(error, this.#db.name);
    }
  }
}
