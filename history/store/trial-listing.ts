/**
 * The service's queries on the results database: paginated trial lists, counts, and slices of a trial's operations.
 * Lists use one narrow covering index, so showing fifty trials never loads the specs and verdicts of ten thousand.
 */

import type { Database } from 'better-sqlite3';
import type { Json, Operation } from '../operation.ts';
import { OUTCOMES, type TrialOutcome } from '../trial-records.ts';
import { parseOperationRow } from './batch.ts';
import { ORIGINAL_OF, resolveRunningState, type SqliteRow, WRITER_COLUMNS } from './stored-rows.ts';
import type { TrialRow, TrialState } from './stored-trial.ts';

/** The summary of a trial that a list shows. */
export interface TrialLine
  extends Pick<
    TrialRow,
    'id' | 'state' | 'outcome' | 'anomaly' | 'system' | 'world' | 'workload' | 'seed' | 'startedAt' | 'durationNs'
  > {
  /** The trial's sequence number in the database, used as the pagination cursor. */
  readonly number: number;
  /** Planted bugs of its spec. */
  readonly bugs: readonly string[];
  /** The name of the trial that it was shrunk from. */
  readonly shrunkFrom: string | null;
  /** The name that a user-defined system declares in its file. */
  readonly systemName: string | null;
  /** The id of its stored fingerprint. */
  readonly failure: string | null;
}

/** An imported history has neither faults nor a number of nodes. */
export interface TrialSetup {
  /** The name of an imported history's file. */
  readonly file: string | null;
  readonly faults: readonly string[] | null;
  readonly nodes: number | null;
  readonly options: { readonly [name: string]: Json };
  readonly provenance: { readonly [name: string]: Json };
}

/**
 * Each field narrows the list. `bug` is the name of a planted bug, "none" or "any". Times are milliseconds since 1970.
 */
export interface TrialFilter {
  readonly outcome?: TrialOutcome | undefined;
  readonly state?: TrialState | undefined;
  /** A report's title, in upper or lower case. */
  readonly anomaly?: string | undefined;
  /** A system's name or its file. */
  readonly system?: string | undefined;
  readonly world?: string | undefined;
  readonly workload?: string | undefined;
  readonly bug?: string | undefined;
  /** Part of a trial's name, or of an imported history's file name, in upper or lower case. */
  readonly name?: string | undefined;
  readonly from?: number | undefined;
  readonly to?: number | undefined;
  /** Leaves out a shrunk trial if its original is in the list. */
  readonly omitsShrunkCopies?: boolean;
}

export interface TrialPage {
  /** Newest first. */
  readonly trials: readonly TrialLine[];
  /** The number of matching trials across all pages. */
  readonly total: number;
  /** Pass this as `before` to get the next (older) page; null on the last page. */
  readonly next: number | null;
  /** Pass this as `before` to get the previous (newer) page; null if that is the first, or there is none. */
  readonly previous: number | null;
  /** The number of matching trials that are newer than this page. */
  readonly newer: number;
}

const INDEX = 'trials_listing_5';
const SYSTEM_NAME = "CASE WHEN json_valid(provenance) THEN json_extract(provenance, '$.systemName') END";
const FAILURE = "CASE WHEN json_valid(failure) THEN json_extract(failure, '$.fingerprint.id') END";
const FILE = "json_extract(spec, '$.history')";
const BUGS = "json_extract(spec, '$.bugs')";
/**
 * The id of the trial that a trial was shrunk from, without the table's name, which an index expression may not
 * contain.
 */
const ORIGINAL = ORIGINAL_OF.replaceAll('trials.', '');
const COLUMNS = `number, id, state, outcome, system, world, workload, seed, started_at, duration_ns, ${BUGS}, anomaly, ${ORIGINAL}, ${SYSTEM_NAME}, ${FAILURE}`;
const FROM_INDEX = `FROM trials INDEXED BY ${INDEX}`;
/** The maximum number of operations scanned for one page. */
const SCAN_MAX = 50_000;

/** Creates the indexes if they are missing. Needs a writable connection. */
export function indexTrials(db: Database): void {
  db.exec(`DROP INDEX IF EXISTS trials_listing;
           DROP INDEX IF EXISTS trials_listing_2;
           DROP INDEX IF EXISTS trials_listing_3;
           DROP INDEX IF EXISTS trials_listing_4;
           CREATE INDEX IF NOT EXISTS ${INDEX} ON trials (${COLUMNS}, ${FILE});
           CREATE INDEX IF NOT EXISTS trials_by_outcome ON trials (outcome);
           CREATE INDEX IF NOT EXISTS trials_by_original ON trials (${ORIGINAL})`);
}

export class TrialListing {
  readonly #db: Database;

  /** `db` is a connection to a results database whose trials are indexed (see `indexTrials`). */
  constructor(db: Database) {
    this.#db = db;
    db.function('fold_case', { deterministic: true }, (text) => foldCase(String(text)));
  }

  /** One page of matching trials, newest first. `before` is the previous page's `next`. */
  page(filter: TrialFilter, limit: number, before: number | null = null): TrialPage {
    const where = buildCondition(filter);
    // Filter in memory, because only checking a trial's process shows whether it has died. Few trials are marked as
    // running.
    if (filter.state === 'running' || filter.state === 'unfinished')
      return paginate(
        this.#selectLines(where, -1).filter(({ state }) => state === filter.state),
        limit,
        before,
      );
    const pageCondition = before === null ? where : and(where, 'number < ?', before);
    const found = this.#selectLines(pageCondition, limit + 1);
    const trials = found.slice(0, limit);
    const newer = and(where, 'number >= ?', before);
    const previousSql = `SELECT number ${FROM_INDEX} ${newer.sql} ORDER BY number LIMIT 1 OFFSET ?`;
    const previous =
      before === null
        ? undefined
        : this.#db
            .prepare(previousSql)
            .pluck()
            .get(...newer.values, limit);
    return {
      trials,
      previous: (previous as number | undefined) ?? null,
      total: this.#count(where),
      newer: before === null ? 0 : this.#count(newer),
      next: found.length > limit ? (trials.at(-1)?.number ?? null) : null,
    };
  }

  /** The trials that did not pass, the latest to start first. */
  listFailed(filter: TrialFilter = { omitsShrunkCopies: true }): TrialLine[] {
    return OUTCOMES.filter((outcome) => outcome !== 'pass')
      .flatMap((outcome) => this.#selectLines(buildCondition({ ...filter, outcome }), -1))
      .sort((a, b) => b.startedAt - a.startedAt || b.number - a.number);
  }

  /** Looks up one trial's summary. Returns null if there is no such trial. */
  findTrial(id: string): TrialLine | null {
    const row = this.#db.prepare(`SELECT ${COLUMNS} FROM trials WHERE id = ?`).raw().get(id);
    return row === undefined ? null : this.#parseLine(row as unknown[]);
  }

  /** The trials that were shrunk from this one, oldest first. */
  listShrunkFrom({ id, number }: TrialLine): TrialLine[] {
    const sql = `SELECT ${COLUMNS} FROM trials WHERE ${ORIGINAL} = ? AND number > ? ORDER BY number`;
    const rows = this.#db.prepare(sql).raw().all(id, number);
    return rows.map((row) => this.#parseLine(row as unknown[]));
  }

  /** What the index lacks. This reads the trial's row, so ask only for the trials on a page. */
  readSetup({ number }: TrialLine): TrialSetup {
    const sql = `SELECT json_extract(spec, '$.faults', '$.nodes', '$.options', '$.history'),
                        CASE WHEN json_valid(provenance) THEN provenance END FROM trials WHERE number = ?`;
    const [fields, provenance] = (this.#db.prepare(sql).raw().get(number) ?? []) as (string | null)[];
    const [faults, nodes, options, file] = JSON.parse(fields ?? '[]') as Json[];
    return {
      file: typeof file === 'string' ? file : null,
      faults: Array.isArray(faults) ? faults.map(String) : null,
      nodes: typeof nodes === 'number' ? nodes : null,
      options: Object(options),
      provenance: Object(JSON.parse(provenance ?? '{}')),
    };
  }

  /** The different titles of violations, sorted. */
  listAnomalies(): string[] {
    const sql = `SELECT DISTINCT anomaly ${FROM_INDEX} WHERE anomaly IS NOT NULL ORDER BY 1`;
    return this.#db.prepare(sql).pluck().all() as string[];
  }

  /** The different systems, each with every name that it has declared. */
  listSystems(): Pick<TrialLine, 'system' | 'systemName'>[] {
    const sql = `SELECT DISTINCT system, ${SYSTEM_NAME} AS systemName ${FROM_INDEX} WHERE system IS NOT NULL ORDER BY 1`;
    return this.#db.prepare(sql).all() as Pick<TrialLine, 'system' | 'systemName'>[];
  }

  /** The name that a user-defined system declared in its newest trial. */
  nameOfSystem(system: string | null): string | null {
    return this.#selectLines({ sql: 'WHERE system = ?', values: [system] }, 1)[0]?.systemName ?? null;
  }

  /** The file of the system with this name. Anything else is returned as it is. */
  resolveSystemName(name: string | undefined): string | undefined {
    if (name === undefined) return undefined;
    const sql = `SELECT system ${FROM_INDEX} WHERE @name IN (system, ${SYSTEM_NAME}) ORDER BY system <> @name, number DESC LIMIT 1`;
    return (this.#db.prepare(sql).pluck().get({ name }) as string | undefined) ?? name;
  }

  /** A number that changes whenever another connection has written to the database. */
  readDataVersion(): number {
    return this.#db.pragma('data_version', { simple: true }) as number;
  }

  /** How many trials there are of each outcome; those without a verdict count as "none". */
  countByOutcome(): ReadonlyMap<TrialOutcome | 'none', number> {
    const rows = this.#db
      .prepare("SELECT coalesce(outcome, 'none'), count(*) FROM trials GROUP BY outcome")
      .raw()
      .all();
    return new Map(rows as [TrialOutcome | 'none', number][]);
  }

  /**
   * Each system's judged trial that started last, latest first. Only trials that Ordeal ran itself, without planted
   * bugs, count.
   */
  latestJudged(): TrialLine[] {
    const isRunWithoutBugs = `system IS NOT NULL AND coalesce(${BUGS}, '[]') = '[]'`;
    const byTime = 'ORDER BY started_at DESC, number DESC';
    const ranked = `SELECT number, row_number() OVER (PARTITION BY system ${byTime}) AS position ${FROM_INDEX}
                    WHERE outcome IS NOT NULL AND ${isRunWithoutBugs}`;
    const latest = `SELECT number FROM (${ranked}) WHERE position = 1`;
    const rows = this.#db.prepare(`SELECT ${COLUMNS} FROM trials WHERE number IN (${latest}) ${byTime}`);
    return rows
      .raw()
      .all()
      .map((row) => this.#parseLine(row as unknown[]));
  }

  /**
   * Finds the id of the newest trial whose `provenance.job` is `jobTag`, or null. Ignores trials that started before
   * `since`.
   */
  findTrialOfJob(jobTag: string, since: number): string | null {
    const id = this.#db
      .prepare(`SELECT id FROM trials WHERE started_at >= ? AND json_extract(provenance, '$.job') = ?
                ORDER BY number DESC LIMIT 1`)
      .pluck()
      .get(since, jobTag);
    return (id as string | undefined) ?? null;
  }

  /**
   * A trial's operations after a position, filtered by key, function, process and invocation time (nanoseconds). The
   * scan is bounded, so `next` may be set even if fewer than `limit` operations were found.
   */
  operations(
    id: string,
    filter: {
      readonly key?: string | undefined;
      readonly f?: string | undefined;
      readonly process?: number | undefined;
      readonly from?: number | undefined;
      readonly to?: number | undefined;
    },
    limit: number,
    after: number,
  ): { readonly operations: Operation[]; readonly next: number | null } {
    const number = this.#db.prepare('SELECT number FROM trials WHERE id = ?').pluck().get(id);
    const until = after + SCAN_MAX;
    let where: Condition = {
      sql: 'WHERE trial = ? AND position > ? AND position <= ?',
      values: [number, after, until],
    };
    if (filter.key !== undefined) where = and(where, 'key = ?', filter.key);
    if (filter.f !== undefined) where = and(where, 'f = ?', filter.f);
    if (filter.process !== undefined) where = and(where, 'process = ?', filter.process);
    if (filter.from !== undefined) where = and(where, 'invoked_at >= ?', filter.from);
    if (filter.to !== undefined) where = and(where, 'invoked_at <= ?', filter.to);
    const rows = this.#db
      .prepare(
        `SELECT position, process, f, key, value, outcome, result, error, invoked_at, completed_at, node
         FROM operations ${where.sql} ORDER BY position LIMIT ?`,
      )
      .raw()
      .all(...where.values, limit) as unknown[][];
    const operations = rows.map(parseOperationRow);
    const lastScanned = operations.length === limit ? (operations.at(-1)?.index ?? after) : until;
    const more = this.#db
      .prepare('SELECT 1 FROM operations WHERE trial = ? AND position > ? LIMIT 1')
      .get(number, lastScanned);
    return { operations, next: more === undefined ? null : lastScanned };
  }

  /** Newest first. A negative `limit` means no limit. */
  #selectLines(where: Condition, limit: number): TrialLine[] {
    return this.#db
      .prepare(`SELECT ${COLUMNS} ${FROM_INDEX} ${where.sql} ORDER BY number DESC LIMIT ?`)
      .raw()
      .all(...where.values, limit)
      .map((row) => this.#parseLine(row as unknown[]));
  }

  #count(where: Condition): number {
    return this.#db
      .prepare(`SELECT count(*) ${FROM_INDEX} ${where.sql}`)
      .pluck()
      .get(...where.values) as number;
  }

  /** Parses a raw row of COLUMNS. */
  #parseLine(row: readonly unknown[]): TrialLine {
    const state = row[2] as TrialState;
    const bugs = row[10] === null ? [] : (JSON.parse(row[10] as string) as unknown);
    return {
      number: row[0] as number,
      id: row[1] as string,
      state: state === 'running' ? this.#liveState(row[0] as number) : state,
      outcome: row[3] as TrialOutcome | null,
      system: row[4] as string | null,
      world: row[5] as string | null,
      workload: row[6] as string | null,
      seed: row[7] as number | null,
      startedAt: row[8] as number,
      durationNs: row[9] as number | null,
      bugs: Array.isArray(bugs) ? bugs.map(String) : [],
      anomaly: row[11] as string | null,
      shrunkFrom: typeof row[12] === 'string' ? row[12] : null,
      systemName: typeof row[13] === 'string' ? row[13] : null,
      failure: typeof row[14] === 'string' ? row[14] : null,
    };
  }

  /** Whether the process that records a trial is still there. */
  #liveState(number: number): TrialState {
    return resolveRunningState(
      this.#db.prepare(`SELECT ${WRITER_COLUMNS} FROM trials WHERE number = ?`).get(number) as SqliteRow,
    );
  }
}

/** Paginates a list that is already in memory. */
function paginate(all: readonly TrialLine[], limit: number, before: number | null): TrialPage {
  const from = before === null ? 0 : all.filter(({ number }) => number >= before).length;
  const trials = all.slice(from, from + limit);
  const next = from + limit < all.length ? (trials.at(-1)?.number ?? null) : null;
  return { trials, total: all.length, newer: from, next, previous: all[from - limit - 1]?.number ?? null };
}

interface Condition {
  readonly sql: string;
  readonly values: readonly unknown[];
}

function and(condition: Condition, sql: string, ...values: readonly unknown[]): Condition {
  return {
    sql: condition.sql === '' ? `WHERE ${sql}` : `${condition.sql} AND ${sql}`,
    values: [...condition.values, ...values],
  };
}

/** SQLite knows the case of ASCII letters only. Both conversions are needed for ẞ, ß and SS to be equal. */
const foldCase = (text: string): string => text.normalize('NFKC').toLowerCase().toUpperCase();

function buildCondition(filter: TrialFilter): Condition {
  let where: Condition = { sql: '', values: [] };
  if (filter.outcome !== undefined) where = and(where, 'outcome = ?', filter.outcome);
  // A trial marked as running may have died. Its real state is resolved later, by checking its writer process.
  if (filter.state === 'finished') where = and(where, "state = 'finished'");
  else if (filter.state !== undefined) where = and(where, "state IN ('running', 'unfinished')");
  if (filter.anomaly !== undefined) where = and(where, 'anomaly = ? COLLATE NOCASE', filter.anomaly);
  if (filter.system !== undefined) where = and(where, `? IN (system, ${SYSTEM_NAME})`, filter.system);
  if (filter.world !== undefined) where = and(where, 'world = ?', filter.world);
  if (filter.workload !== undefined) where = and(where, 'workload = ?', filter.workload);
  if (filter.bug === 'none') where = and(where, `coalesce(${BUGS}, '[]') = '[]'`);
  else if (filter.bug === 'any') where = and(where, `coalesce(${BUGS}, '[]') <> '[]'`);
  else if (filter.bug !== undefined) where = and(where, `instr(${BUGS}, ?) > 0`, JSON.stringify(filter.bug));
  if (filter.name !== undefined) {
    // Ids are ASCII, so only the rows of imported histories need the slower function.
    const sql = `(instr(upper(id), ?) > 0 OR (${FILE} IS NOT NULL AND instr(fold_case(${FILE}), ?) > 0))`;
    where = and(where, sql, foldCase(filter.name), foldCase(filter.name));
  }
  if (filter.from !== undefined) where = and(where, 'started_at >= ?', filter.from);
  if (filter.to !== undefined) where = and(where, 'started_at <= ?', filter.to);
  if (filter.omitsShrunkCopies !== true) return where;
  // Inside the subquery, the same conditions apply to the original.
  const original = and(where, `id = ${ORIGINAL_OF} AND number < trials.number`);
  const isListed = `EXISTS (SELECT 1 FROM trials AS original ${original.sql})`;
  return and(where, `(${ORIGINAL} IS NULL OR NOT ${isListed})`, ...original.values);
}
