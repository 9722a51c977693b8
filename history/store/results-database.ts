/**
 * The results database: one SQLite file (`ordeal.sqlite`, write-ahead logging) in a directory, holding trials and what
 * they recorded. Several processes may use it at once. After SIGKILL at any moment it opens again, and holds every
 * transaction that was committed; with synchronous=NORMAL a power cut may cost the last moments of a record, never
 * more. Verdicts are synced.
 */

import { existsSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Database } from 'better-sqlite3';
import type { z } from 'zod';
import type { IoRecord } from '../io-events.ts';
import type { Operation } from '../operation.ts';
import { keepValidFields } from '../schemas/fields.ts';
import { nodeEventDetailSchema } from '../schemas/records.ts';
import type { reproCountSchema } from '../schemas/trial.ts';
import type { FaultRecord, LogLine, MessageRecord, NodeEvent, TrialOutcome } from '../trial-records.ts';
import { createBatchWriter, emptyBatch, parseOperationRow, pushOperation, type RecordBatch } from './batch.ts';
import { deleteTrialRows } from './delete-trial.ts';
import { makeDirectory } from './directory.ts';
import { FailureTable } from './failure-table.ts';
import { reclaimFreeSpace } from './free-space.ts';
import { historyDigest } from './history-digest.ts';
import { type IoRecordRow, packIoRecord, unpackIoRecord } from './io-record.ts';
import { readNearestMessageRows } from './nearest-messages.ts';
import { isReadOnlyError, openTemporaryCopy } from './read-only-copy.ts';
import { createSchema, isEmpty, needsUpgrade, upgradeSchema, verifySchema } from './schema.ts';
import { openSqlite } from './sqlite.ts';
import { asStoreError, createDiskFullError, isDiskFullError, StoreError } from './store-error.ts';
import {
  buildTrialIdStem,
  OPERATION_COLUMNS,
  ORIGINAL_OF,
  parseFaultRow,
  parseRowWithDetail,
  parseTrialRow,
  RECORD_COLUMNS,
  resolveRunningState,
  type SqliteRow,
  WRITER_COLUMNS,
} from './stored-rows.ts';
import type { NewTrial, TrialEnd, TrialRow } from './stored-trial.ts';
import { type RecordsInTimeOrder, streamRecordsInTimeOrder } from './time-order.ts';
import { limitWal, truncateOversizedWal } from './write-ahead-log.ts';
import { identifyThisProcess } from './writer-identity.ts';
import { createLockYielder } from './yield-lock.ts';

export const DATABASE_FILE = 'ordeal.sqlite';
/** How long one process waits for another one's transaction. */
const BUSY_TIMEOUT_MS = 20_000;
const ROWS_PER_TRANSACTION = 5000;
/**
 * An SQL expression for the id of the trial that a rerun reproduces. It validates the JSON first, so that corrupt
 * provenance does not hide the rerun.
 */
const REPEAT_OF = "CASE WHEN json_valid(provenance) THEN json_extract(provenance, '$.repeatOf') END";

/**
 * Opens the results database in a directory. `write` creates the directory and file if needed; `read` requires them and
 * changes nothing. Throws StoreError if the database is missing, has an incompatible version, is invalid or locked, or
 * if the disk is full.
 */
export function openResultsDatabase(directory: string, mode: 'read' | 'write'): ResultsDatabase {
  return new ResultsDatabase(directory, openConnection(join(resolve(directory), DATABASE_FILE), mode));
}

/** Builds a results database in memory, and returns the bytes of its file. It has no folder that `fill` could use. */
export function buildDatabaseImage(fill: (database: ResultsDatabase) => void): Buffer {
  const db = openSqlite(':memory:');
  try {
    createSchema(db);
    fill(new ResultsDatabase('', db));
    return db.serialize();
  } finally {
    db.close();
  }
}

/** @internal Opens and verifies the database, for code that needs its own connection, such as the recording thread. */
export function openConnection(file: string, mode: 'read' | 'write'): Database {
  if (mode === 'read' && !existsSync(file))
    throw new StoreError(
      'missing',
      `there is no results folder at ${dirname(file)} (${basename(file)} is missing): run a trial first, or give --store another directory`,
    );
  let db: Database | null = null;
  try {
    if (mode === 'write') makeDirectory(dirname(file));
    db = openSqlite(file, { readonly: mode === 'read', timeout: BUSY_TIMEOUT_MS });
    if (mode === 'write' && isEmpty(db)) createSchema(db);
    if (mode === 'write') upgradeSchema(db);
    verifySchema(db, file);
    if (mode === 'write') enterWriteAheadLogging(db);
    if (!needsUpgrade(db)) return db;
    db.close();
    return openVerifiedCopy(file);
  } catch (error) {
    db?.close();
    if (mode === 'read' && isReadOnlyError(error)) return openVerifiedCopy(file);
    if (isDiskFullError(error)) throw createDiskFullError(file);
    const code = (error as NodeJS.ErrnoException).code ?? '';
    if (/^E[A-Z]+$/.test(code)) throw new StoreError('io', `cannot create ${file} (${code}): choose another directory`);
    throw asStoreError(error, file);
  }
}

function openVerifiedCopy(file: string): Database {
  try {
    const db = openTemporaryCopy(file);
    verifySchema(db, file);
    return db;
  } catch (error) {
    throw asStoreError(error, file);
  }
}

/** Switching to WAL mode briefly needs an exclusive lock. SQLite does not wait for that lock, so retry. */
function enterWriteAheadLogging(db: Database): void {
  const deadline = Date.now() + BUSY_TIMEOUT_MS;
  for (;;) {
    try {
      if (db.pragma('journal_mode', { simple: true }) !== 'wal') db.pragma('journal_mode = WAL');
      db.pragma('synchronous = NORMAL');
      limitWal(db);
      return;
    } catch (error) {
      if (!String((error as { code?: string }).code).startsWith('SQLITE_BUSY') || Date.now() > deadline) throw error;
      // Sleeps for a few milliseconds. The pid adds jitter, so that competing processes retry at different times.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5 + (process.pid % 7));
    }
  }
}

export class ResultsDatabase {
  readonly directory: string;
  readonly file: string;
  readonly failures: FailureTable;
  readonly #db: Database;

  /** @internal */
  constructor(directory: string, db: Database) {
    this.directory = directory;
    this.file = db.memory ? db.name : join(resolve(directory), DATABASE_FILE);
    this.#db = db;
    this.failures = new FailureTable(db);
  }

  /** Registers a trial as running, written by this process, and returns its id. A copy keeps `wantedId` if it can. */
  createTrial(trial: NewTrial, wantedId = ''): string {
    const stem = buildTrialIdStem(trial);
    const writer = identifyThisProcess();
    return this.#translateErrors(() =>
      this.#db
        .transaction(() => {
          const selectId = this.#db.prepare('SELECT 1 FROM trials WHERE id = ?');
          let id = wantedId.replace(/-\d+$/, '') === stem ? wantedId : stem;
          for (let n = 2; selectId.get(id) !== undefined; n++) id = `${stem}-${n}`;
          this.#db
            .prepare(
              `INSERT INTO trials (id, spec, seed, system, world, workload, nodes, started_at, state, provenance,
                 writer_host, writer_pid, writer_born, heartbeat_at, is_listed) VALUES (?,?,?,?,?,?,?,?,'running',?,?,?,?,?,0)`,
            )
            .run(
              id,
              JSON.stringify(trial.spec),
              trial.seed,
              trial.system,
              trial.world,
              trial.workload,
              JSON.stringify(trial.nodes),
              trial.startedAt,
              JSON.stringify(trial.provenance),
              writer.host,
              writer.pid,
              writer.born,
              Date.now(),
            );
          return id;
        })
        .immediate(),
    );
  }

  /** Newest first. */
  listTrials(limit = 1000): TrialRow[] {
    return this.#translateErrors(() =>
      this.#db.prepare('SELECT * FROM trials ORDER BY number DESC LIMIT ?').all(limit).map(parseTrialRow),
    );
  }

  /** The ids of all trials, newest first, with the fields that pruning needs. */
  listAges(): Pick<TrialRow, 'id' | 'startedAt' | 'outcome' | 'state'>[] {
    const sql = `SELECT id, started_at AS startedAt, outcome, state, ${WRITER_COLUMNS} FROM trials ORDER BY started_at DESC, number DESC`;
    return this.#translateErrors(() => this.#db.prepare<[], SqliteRow & TrialRow>(sql).all()).map((row) => ({
      id: row.id,
      startedAt: row.startedAt,
      outcome: row.outcome,
      state: row.state === 'running' ? resolveRunningState(row) : row.state,
    }));
  }

  /**
   * Finds a trial by id, by a unique substring of its id, or by "latest". "latest" skips reruns of other trials
   * (`repeatOf` in their provenance) unless there are only reruns. Throws StoreError unless exactly one trial matches.
   */
  getTrial(reference: string): TrialRow {
    const rows = this.#translateErrors(() => {
      if (reference === 'latest') {
        const latestOriginal = this.#db
          .prepare(`SELECT * FROM trials WHERE ${REPEAT_OF} IS NULL ORDER BY number DESC LIMIT 1`)
          .all();
        return latestOriginal.length > 0
          ? latestOriginal
          : this.#db.prepare('SELECT * FROM trials ORDER BY number DESC LIMIT 1').all();
      }
      const exact = this.#db.prepare('SELECT * FROM trials WHERE id = ?').all(reference);
      if (exact.length > 0 || reference === '') return exact;
      return this.#db.prepare('SELECT * FROM trials WHERE instr(id, ?) > 0 ORDER BY number DESC').all(reference);
    });
    if (rows.length === 1) return parseTrialRow(rows[0]);
    const names = rows.slice(0, 5).map((row) => (row as { id: string }).id);
    throw new StoreError(
      'no-such-trial',
      rows.length === 0
        ? `there is no trial "${reference}" in ${this.file}: \`ordeal show\` lists them`
        : `"${reference}" is part of ${rows.length} trials' names (${names.join(', ')}${rows.length > 5 ? ', …' : ''}): give more of the name`,
    );
  }

  /** The trial with exactly this id, such as one that a record names. Null if it has been deleted. */
  findTrial(id: unknown): TrialRow | null {
    const row = this.#translateErrors(() => this.#db.prepare('SELECT * FROM trials WHERE id = ?').get(String(id)));
    return row === undefined ? null : parseTrialRow(row);
  }

  /**
   * The trial that this one was shrunk from, if the database has it. Only older trials count, because a later import
   * may reuse the original's id.
   */
  getOriginal(id: string): TrialRow | null {
    const sql = `SELECT original.* FROM trials, trials AS original
                 WHERE trials.id = ? AND original.id = ${ORIGINAL_OF} AND original.number < trials.number`;
    const row = this.#translateErrors(() => this.#db.prepare(sql).get(id));
    return row === undefined ? null : parseTrialRow(row);
  }

  /** The trials that were shrunk from this one, oldest first. */
  listShrunk(id: string): TrialRow[] {
    const sql = `SELECT * FROM trials WHERE number > ? AND ${ORIGINAL_OF} = ? ORDER BY number`;
    const number = this.#requireTrialNumber(id);
    return this.#translateErrors(() => this.#db.prepare(sql).all(number, id).map(parseTrialRow));
  }

  /**
   * Yields the operations in invocation order, from index `from` on. Do not write to the database while the iterator is
   * open.
   */
  *readOperations(id: string, from = 0): IterableIterator<Operation> {
    const number = this.#requireTrialNumber(id);
    const rows = this.#db
      .prepare(`SELECT ${OPERATION_COLUMNS} FROM operations WHERE trial = ? AND position >= ? ORDER BY position`)
      .raw()
      .iterate(number, from);
    for (const row of rows) yield parseOperationRow(row as unknown[]);
  }

  countOperations(id: string): number {
    return this.#db
      .prepare('SELECT count(*) FROM operations WHERE trial = ?')
      .pluck()
      .get(this.#requireTrialNumber(id)) as number;
  }

  readFaults(id: string): FaultRecord[] {
    return this.#readRows('faults', id).map(parseFaultRow);
  }

  readNodeEvents(id: string): NodeEvent[] {
    return this.readUncheckedNodeEvents(id).map((event) =>
      event.detail === null ? event : { ...event, detail: keepValidFields(nodeEventDetailSchema, event.detail) },
    );
  }

  /** Only for copying: the details are as stored, even if they do not fit their type. */
  readUncheckedNodeEvents(id: string): NodeEvent[] {
    return this.#readRows('node_events', id).map(parseRowWithDetail<NodeEvent>);
  }

  readLogLines(id: string): LogLine[] {
    return this.#readRows<LogLine>('log_lines', id);
  }

  /** Do not write to the database while the iterator is open. */
  streamLogLines(id: string): IterableIterator<LogLine> {
    return this.#prepareSelect<LogLine>('log_lines').iterate(this.#requireTrialNumber(id));
  }

  /** Do not write to the database while the iterator is open. */
  *streamMessages(id: string): IterableIterator<MessageRecord> {
    for (const row of this.#prepareSelect('messages').iterate(this.#requireTrialNumber(id)))
      yield parseRowWithDetail<MessageRecord>(row);
  }

  /** Do not write to the database while one of the iterators is open. */
  readInTimeOrder(id: string, fromNs: number, toNs: number): RecordsInTimeOrder {
    return streamRecordsInTimeOrder(this.#db, this.#requireTrialNumber(id), fromNs, toNs);
  }

  readMessages(id: string): MessageRecord[] {
    return this.#readRows('messages', id).map(parseRowWithDetail<MessageRecord>);
  }

  /**
   * Reads the `max` messages sent closest to `timesNs`, in recorded order. Also returns the trial's total message
   * count.
   */
  readMessagesNear(id: string, timesNs: readonly number[], max: number) {
    const number = this.#requireTrialNumber(id);
    const { rows, total } = this.#translateErrors(() => readNearestMessageRows(this.#db, number, timesNs, max));
    return { messages: rows.map(parseRowWithDetail<MessageRecord>), total };
  }

  /**
   * For each operation of an imported history, the line of its file on which it begins. Null if the lines were not
   * stored.
   */
  readSourceLines(id: string): (number | null)[] | null {
    const number = this.#requireTrialNumber(id);
    const lines = this.#translateErrors(() =>
      this.#db.prepare('SELECT lines FROM source_lines WHERE trial = ?').pluck().get(number),
    );
    return lines === undefined ? null : JSON.parse(lines as string);
  }

  writeSourceLines(id: string, lines: readonly (number | null)[]): void {
    const number = this.#requireTrialNumber(id);
    this.#translateErrors(() =>
      this.#db.prepare('INSERT INTO source_lines VALUES (?, ?)').run(number, JSON.stringify(lines)),
    );
  }

  /** Undefined unless the trial simulated servers, and recorded their I/O events. */
  readIoRecord(id: string): IoRecord | undefined {
    const number = this.#requireTrialNumber(id);
    return this.#translateErrors(() => {
      const row = this.#db.prepare<[number], IoRecordRow>('SELECT * FROM io_records WHERE trial = ?').get(number);
      return row && unpackIoRecord(row);
    });
  }

  writeIoRecord(id: string, record: IoRecord): void {
    const number = this.#requireTrialNumber(id);
    const { listing, payloads } = packIoRecord(record);
    this.#translateErrors(() =>
      this.#db.prepare('INSERT OR REPLACE INTO io_records VALUES (?, ?, ?)').run(number, listing, payloads),
    );
  }

  addReproCount(id: string, count: z.output<typeof reproCountSchema>): void {
    const trial = this.#requireTrialNumber(id);
    const sql = `INSERT INTO repro_counts (trial, position, at, code, oracle, tries, same, other)
                 SELECT :trial, coalesce(max(position) + 1, 0), :at, :commit, :oracle, :tries, :same, :other
                 FROM repro_counts WHERE trial = :trial`;
    this.#translateErrors(() => this.#db.prepare(sql).run({ ...count, trial }));
  }

  /** Writes a whole batch of records at once, e.g. of a simulated trial. */
  writeBatch(id: string, batch: RecordBatch): void {
    const number = this.#requireTrialNumber(id);
    this.#translateErrors(() => createBatchWriter(this.#db, number)(batch));
  }

  /** Writes operations that were recorded elsewhere. Indexes must be those of the history. */
  writeOperations(id: string, operations: Iterable<Operation>): void {
    const number = this.#requireTrialNumber(id);
    this.#translateErrors(() => {
      const write = createBatchWriter(this.#db, number);
      let batch = emptyBatch();
      let rows = 0;
      for (const operation of operations) {
        pushOperation(batch.operations, operation);
        if (++rows % ROWS_PER_TRANSACTION === 0) {
          write(batch);
          batch = emptyBatch();
        }
      }
      write(batch);
    });
  }

  /** Stores a verdict durably. The trial need not have finished. */
  saveVerdict(id: string, outcome: TrialOutcome, verdict: object): void {
    const outdated = 'anomaly = NULL, failure = NULL, is_listed = is_listed AND outcome IS ?';
    this.#update(id, `outcome = ?, verdict = ?, ${outdated}`, [outcome, JSON.stringify(verdict), outcome]);
  }

  /**
   * Marks a trial as finished. May be called again after rejudging; only the first call computes the history's digest.
   */
  finishTrial(id: string, end: TrialEnd): void {
    const { durationNs, outcome, traceHash = null } = end;
    const marks = end.marks === undefined ? null : JSON.stringify(end.marks);
    this.#update(
      id,
      `state = 'finished', duration_ns = ?, outcome = ?, trace_hash = coalesce(?, trace_hash), marks = coalesce(?, marks),
       history_digest = coalesce(history_digest, ?)`,
      [durationNs, outcome, traceHash, marks, this.#digestAtEnd(id, end)],
    );
  }

  /** Computes no digest for a trial that has already finished, because its history may have changed since then. */
  #digestAtEnd(id: string, end: TrialEnd): string | null {
    if (end.historyDigest !== undefined) return end.historyDigest;
    const state = this.#translateErrors(() =>
      this.#db.prepare('SELECT state FROM trials WHERE id = ?').pluck().get(id),
    );
    return state === 'running' ? historyDigest(this.readOperations(id)) : null;
  }

  /** Adds provenance entries that are known only once the system runs. */
  addProvenance(id: string, entries: NewTrial['provenance']): void {
    this.#update(id, 'provenance = json_patch(provenance, ?)', [JSON.stringify(entries)]);
  }

  saveSpec(id: string, spec: NewTrial['spec']): void {
    this.#update(id, 'spec = ?', [JSON.stringify(spec)]);
  }

  saveReportPath(id: string, path: string): void {
    this.#update(id, 'report_path = ?', [path]);
  }

  saveAnomaly(id: string, title: string): void {
    this.#translateErrors(() => this.#db.prepare('UPDATE trials SET anomaly = ? WHERE id = ?').run(title, id));
  }

  /** The violations that have no `anomaly` yet. */
  listUntitled(): string[] {
    const sql = "SELECT id FROM trials WHERE outcome = 'violation' AND anomaly IS NULL";
    return this.#translateErrors(() => this.#db.prepare(sql).pluck().all() as string[]);
  }

  /** Deletes a trial and all its records, and frees their disk space. */
  deleteTrial(id: string): void {
    this.#requireTrialNumber(id);
    this.deleteTrials([id]);
  }

  /**
   * Like `deleteTrial`, but skips unknown ids, and returns those that it deleted. Other writers can take the lock
   * between two trials.
   */
  deleteTrials(ids: readonly string[]): string[] {
    const yieldLock = createLockYielder();
    const deleted = ids.filter((id) => {
      yieldLock();
      return this.#translateErrors(() => deleteTrialRows(this.#db, id));
    });
    if (deleted.length > 0) reclaimFreeSpace(this.#db, yieldLock);
    return deleted;
  }

  /** Stores all of the writes of `work` or none, and syncs them. */
  writeAtomically<T>(work: () => T): T {
    if (this.#db.inTransaction) return work();
    return this.#translateErrors(() => {
      this.#db.pragma('synchronous = FULL');
      try {
        return this.#db.transaction(work).immediate();
      } finally {
        this.#db.pragma('synchronous = NORMAL');
      }
    });
  }

  close(): void {
    if (this.#db.open && !this.#db.readonly) truncateOversizedWal(this.#db);
    this.#db.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Updates a trial's row durably, so that the verdict is on disk before any report is rendered. */
  #update(id: string, assignments: string, values: unknown[]): void {
    const number = this.#requireTrialNumber(id);
    this.writeAtomically(() =>
      this.#db.prepare(`UPDATE trials SET ${assignments} WHERE number = ?`).run(...values, number),
    );
  }

  #requireTrialNumber(id: string): number {
    const number = this.#translateErrors(() =>
      this.#db.prepare('SELECT number FROM trials WHERE id = ?').pluck().get(id),
    );
    if (number === undefined)
      throw new StoreError('no-such-trial', `there is no trial "${id}" in ${this.file}: \`ordeal show\` lists them`);
    return number as number;
  }

  #readRows<T = SqliteRow>(table: keyof typeof RECORD_COLUMNS, id: string): T[] {
    const number = this.#requireTrialNumber(id);
    return this.#translateErrors(() => this.#prepareSelect<T>(table).all(number));
  }

  #prepareSelect<T = SqliteRow>(table: keyof typeof RECORD_COLUMNS) {
    const sql = `SELECT ${RECORD_COLUMNS[table]} FROM ${table} WHERE trial = ? ORDER BY position`;
    return this.#db.prepare<[number], T>(sql);
  }

  #translateErrors<T>(work: () => T): T {
    try {
      return work();
    } catch (error) {
      throw asStoreError(error, this.file);
    }
  }
}

/** @internal Looks up the internal number by which other tables refer to a trial. */
export function findTrialNumber(db: Database, id: string): number {
  return db.prepare('SELECT number FROM trials WHERE id = ?').pluck().get(id) as number;
}
