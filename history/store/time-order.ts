/**
 * Streams a trial's records from the results database in order of time, so that they can be merged into one log. SQLite
 * does the sorting, on disk if there are many.
 */

import type { Database } from 'better-sqlite3';
import type { Operation } from '../operation.ts';
import type { LogLine, MessageRecord } from '../trial-records.ts';
import { parseOperationRow } from './batch.ts';
import { asStoreError } from './store-error.ts';
import { OPERATION_COLUMNS, parseRowWithDetail, RECORD_COLUMNS, type SqliteRow } from './stored-rows.ts';

export interface RecordsInTimeOrder {
  lines(): Iterable<LogLine>;
  invocations(): Iterable<Operation>;
  /** The operations that ended, by the time of their end. */
  completions(): Iterable<Operation>;
  /** Ordered by arrival. A message that never arrived is ordered by the time it was sent. */
  messages(): Iterable<MessageRecord>;
  /** The nodes that logged anything, even outside the time range. */
  loggingNodes(): string[];
}

export function streamRecordsInTimeOrder(
  db: Database,
  trial: number,
  fromNs: number,
  toNs: number,
): RecordsInTimeOrder {
  function* read<T>(table: string, columns: string, timeColumn: string, parse: (row: SqliteRow) => T): Generator<T> {
    const sql = `SELECT ${columns} FROM ${table} WHERE trial = ? AND ${timeColumn} BETWEEN ? AND ?
                 ORDER BY ${timeColumn}, position`;
    try {
      for (const row of db.prepare<number[], SqliteRow>(sql).iterate(trial, fromNs, toNs)) yield parse(row);
    } catch (error) {
      throw asStoreError(error, db.name);
    }
  }
  const operationOf = (row: SqliteRow): Operation => parseOperationRow(Object.values(row));
  return {
    lines: () => read('log_lines', RECORD_COLUMNS.log_lines, 'at', (row) => row as SqliteRow & LogLine),
    invocations: () => read('operations', OPERATION_COLUMNS, 'invoked_at', operationOf),
    completions: () => read('operations', OPERATION_COLUMNS, 'completed_at', operationOf),
    messages: () =>
      read('messages', RECORD_COLUMNS.messages, 'coalesce(arrived_at, sent_at)', parseRowWithDetail<MessageRecord>),
    loggingNodes: () =>
      db.prepare<[number], string>('SELECT DISTINCT node FROM log_lines WHERE trial = ?').pluck().all(trial),
  };
}
