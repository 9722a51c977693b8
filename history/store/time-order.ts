/** Streams a trial's records in order of time. SQLite does the sorting, on disk if there are many. */

import type { Database } from 'better-sqlite3';
import type { Operation } from '../operation.ts';
import type { LogLine, MessageRecord } from '../trial-records.ts';
import { rowOperation } from './batch.ts';
import { asStoreError } from './store-error.ts';
import { OPERATION_COLUMNS, RECORD_COLUMNS, type Row, withDetail } from './stored-rows.ts';

export interface RecordsInTimeOrder {
  lines(): Iterable<LogLine>;
  calls(): Iterable<Operation>;
  /** The operations that ended, by the time of their end. */
  answers(): Iterable<Operation>;
  /** By their arrival; one that never arrived, by the time it was sent. */
  messages(): Iterable<MessageRecord>;
  /** Those that logged at any time of the trial. */
  loggingNodes(): string[];
}

export function recordsInTimeOrder(db: Database, trial: number, fromNs: number, toNs: number): RecordsInTimeOrder {
  function* read<T>(table: string, columns: string, time: string, parse: (row: Row) => T): Generator<T> {
    const sql = `SELECT ${columns} FROM ${table} WHERE trial = ? AND ${time} BETWEEN ? AND ?
                 ORDER BY ${time}, position`;
    try {
      for (const row of db.prepare<number[], Row>(sql).iterate(trial, fromNs, toNs)) yield parse(row);
    } catch (error) {
      throw asStoreError(error, db.name);
    }
  }
  const operationOf = (row: Row): Operation => rowOperation(Object.values(row));
  return {
    lines: () => read('log_lines', RECORD_COLUMNS.log_lines, 'at', (row) => row as Row & LogLine),
    calls: () => read('operations', OPERATION_COLUMNS, 'invoked_at', operationOf),
    answers: () => read('operations', OPERATION_COLUMNS, 'completed_at', operationOf),
    messages: () =>
      read('messages', RECORD_COLUMNS.messages, 'coalesce(arrived_at, sent_at)', withDetail<MessageRecord>),
    loggingNodes: () =>
      db.prepare<[number], string>('SELECT DISTINCT node FROM log_lines WHERE trial = ?').pluck().all(trial),
  };
}
