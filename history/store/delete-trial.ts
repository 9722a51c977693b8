/** Deletes a trial's rows from the results database, even if the disk has little room for the write-ahead log. */

import type { Database } from 'better-sqlite3';
import { PER_TRIAL_TABLES } from './schema.ts';
import { asStoreError, isDiskFullError } from './store-error.ts';
import { RECORD_COLUMNS } from './stored-rows.ts';
import { checkpointWal } from './write-ahead-log.ts';

const ROWS_PER_STEP = 16_384;

/** Returns false if there is no such trial. */
export function deleteTrialRows(db: Database, id: string): boolean {
  const deleteAtOnce = db.transaction((): boolean => {
    const number = db.prepare('DELETE FROM trials WHERE id = ? RETURNING number').pluck().get(id);
    if (number === undefined) return false;
    for (const table of PER_TRIAL_TABLES) db.prepare(`DELETE FROM ${table} WHERE trial = ?`).run(number);
    return true;
  });
  // One transaction logs about as much as the trial takes. If that does not fit, try ever smaller steps.
  for (let rows = Number.POSITIVE_INFINITY; ; rows = Math.min(ROWS_PER_STEP, rows / 4)) {
    try {
      if (Number.isFinite(rows)) deleteRecordsInSteps(db, id, rows);
      return deleteAtOnce.immediate();
    } catch (error) {
      if (!isDiskFullError(asStoreError(error, db.name))) throw error;
      checkpointWal(db, 'TRUNCATE');
      if (rows === 1) throw error;
    }
  }
}

function deleteRecordsInSteps(db: Database, id: string, rows: number): void {
  // No history has this digest, so what a kill leaves of the trial is never judged.
  db.prepare('UPDATE trials SET history_digest = ? WHERE id = ?').run('0'.repeat(64), id);
  const ofTrial = 'trial = (SELECT number FROM trials WHERE id = :id)';
  for (const table of ['operations', ...Object.keys(RECORD_COLUMNS)]) {
    const step = db.prepare(
      `DELETE FROM ${table} WHERE ${ofTrial} AND position < :rows + (SELECT min(position) FROM ${table} WHERE ${ofTrial})`,
    );
    while (step.run({ id, rows }).changes > 0) checkpointWal(db, 'RESTART');
  }
}
