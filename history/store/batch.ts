/**
 * A batch of a trial's records, and the transaction that writes it to the results database. Recorders fill batches.
 * Operations are held as flat lists of column values ("cells"), so a batch is cheap to copy to the recording thread.
 */

import type { Database, Statement } from 'better-sqlite3';
import { formatExactJson } from '../formats/writers/json-number.ts';
import type { Json, Operation } from '../operation.ts';
import type { FaultRecord, LogLine, MessageRecord, NodeEvent } from '../trial-records.ts';
import { toStoredFault } from '../trial-records.ts';
import { requireRoomForCheckpoint } from './write-ahead-log.ts';

/** A value as SQLite holds it. */
export type SqliteCell = string | number | null;

/** The number of columns in an operation's row. */
const OPERATION_CELLS = 11;
const COMPLETION_CELLS = 6;

export interface RecordBatch {
  /**
   * New operations, OPERATION_CELLS values each: position, process, f, key, value, outcome, result, error, invoked,
   * completed, node.
   */
  readonly operations: SqliteCell[];
  /** Completions of operations of earlier batches: outcome, result, error, completed, node, position. */
  readonly completions: SqliteCell[];
  /** Complete fault records. A later record replaces an earlier one with the same index. */
  readonly faults: FaultRecord[];
  readonly nodeEvents: NodeEvent[];
  readonly logLines: LogLine[];
  readonly messages: MessageRecord[];
}

export function emptyBatch(): RecordBatch {
  return { operations: [], completions: [], faults: [], nodeEvents: [], logLines: [], messages: [] };
}

export function countBatchRows(batch: RecordBatch): number {
  return (
    batch.operations.length / OPERATION_CELLS +
    batch.completions.length / COMPLETION_CELLS +
    batch.faults.length +
    batch.nodeEvents.length +
    batch.logLines.length +
    batch.messages.length
  );
}

/**
 * Encodes JSON for an untyped column: null and numbers as they are, everything else as JSON text that round-trips
 * exactly.
 */
export function encodeJsonCell(value: Json): SqliteCell {
  return value === null || typeof value === 'number' ? value : formatExactJson(value);
}

export function decodeJsonCell(cell: unknown): Json {
  if (cell === null || typeof cell === 'number') return cell;
  return JSON.parse(cell as string) as Json;
}

export function pushOperation(cells: SqliteCell[], operation: Operation): void {
  cells.push(
    operation.index,
    operation.process,
    operation.f,
    operation.key,
    encodeJsonCell(operation.value),
    operation.outcome,
    encodeJsonCell(operation.result),
    operation.error,
    operation.invokedAt,
    operation.completedAt,
    operation.node,
  );
}

export function pushCompletion(cells: SqliteCell[], operation: Operation): void {
  cells.push(
    operation.outcome,
    encodeJsonCell(operation.result),
    operation.error,
    operation.completedAt,
    operation.node,
    operation.index,
  );
}

/**
 * Parses a row of `SELECT position, process, f, key, value, outcome, result, error, invoked_at, completed_at, node`.
 */
export function parseOperationRow(row: readonly unknown[]): Operation {
  return {
    index: row[0] as number,
    process: row[1] as number,
    f: row[2] as string,
    key: row[3] as string | null,
    value: decodeJsonCell(row[4]),
    outcome: row[5] as Operation['outcome'],
    result: decodeJsonCell(row[6]),
    error: row[7] as string | null,
    invokedAt: row[8] as number,
    completedAt: row[9] as number | null,
    node: row[10] as string | null,
  };
}

/**
 * @internal Returns a function that writes a batch in one transaction. If that function throws, nothing was written.
 */
export function createBatchWriter(db: Database, trial: number): (batch: RecordBatch) => void {
  const insertOperation = db.prepare(`INSERT OR REPLACE INTO operations VALUES (${trial},?,?,?,?,?,?,?,?,?,?,?)`);
  const updateCompletion = db.prepare(
    `UPDATE operations SET outcome=?, result=?, error=?, completed_at=?, node=? WHERE trial=${trial} AND position=?`,
  );
  const insertFault = db.prepare(`INSERT OR REPLACE INTO faults VALUES (${trial},?,?,?,?,?,?,?,?)`);
  const insertNodeEvent = db.prepare(`INSERT INTO node_events VALUES (${trial},?,?,?,?,?,?,?,?,?)`);
  const insertLogLine = db.prepare(`INSERT INTO log_lines VALUES (${trial},?,?,?,?,?)`);
  const insertMessage = db.prepare(`INSERT INTO messages VALUES (${trial},?,?,?,?,?,?,?,?,?)`);
  const updateHeartbeat = db.prepare(`UPDATE trials SET heartbeat_at=? WHERE number=${trial}`);
  const nextPositions = {
    nodeEvents: nextPosition(db, 'node_events', trial),
    logLines: nextPosition(db, 'log_lines', trial),
    messages: nextPosition(db, 'messages', trial),
  };
  const write = (batch: RecordBatch): void => {
    runForEachRow(insertOperation, batch.operations, OPERATION_CELLS);
    runForEachRow(updateCompletion, batch.completions, COMPLETION_CELLS);
    // `asked` holds a fault's parameters, and `bit` says whether it took effect.
    for (const fault of batch.faults.map(toStoredFault))
      insertFault.run(
        fault.index,
        fault.kind,
        JSON.stringify(fault.targets),
        fault.startedAt,
        fault.endedAt,
        JSON.stringify(fault.asked),
        JSON.stringify(fault.effect),
        fault.bit ? 1 : 0,
      );
    batch.nodeEvents.forEach((event, i) => {
      const detail = JSON.stringify(event.detail);
      insertNodeEvent.run(
        nextPositions.nodeEvents + i,
        event.at,
        event.node,
        event.kind,
        event.role,
        event.term,
        event.commitIndex,
        event.appliedIndex,
        detail,
      );
    });
    batch.logLines.forEach((line, i) => {
      insertLogLine.run(nextPositions.logLines + i, line.at, line.node, line.level, line.text);
    });
    batch.messages.forEach((message, i) => {
      const detail = JSON.stringify(message.detail);
      insertMessage.run(
        nextPositions.messages + i,
        message.id,
        message.from,
        message.to,
        message.type,
        message.term,
        message.sentAt,
        message.arrivedAt,
        detail,
      );
    });
    updateHeartbeat.run(Date.now());
    requireRoomForCheckpoint(db);
  };
  const transaction = db.transaction(write);
  return (batch) => {
    transaction.immediate(batch);
    // Advance only after the commit, so that a failed transaction can be retried with the same positions.
    nextPositions.nodeEvents += batch.nodeEvents.length;
    nextPositions.logLines += batch.logLines.length;
    nextPositions.messages += batch.messages.length;
  };
}

function nextPosition(db: Database, table: string, trial: number): number {
  const row = db.prepare(`SELECT coalesce(max(position) + 1, 0) FROM ${table} WHERE trial=?`).raw().get(trial);
  return (row as [number])[0];
}

function runForEachRow(statement: Statement, cells: readonly SqliteCell[], cellsPerRow: number): void {
  for (let offset = 0; offset < cells.length; offset += cellsPerRow)
    statement.run(...cells.slice(offset, offset + cellsPerRow));
}
