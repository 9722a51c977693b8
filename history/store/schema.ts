/**
 * The tables of the results database, and their version. Rows of a trial carry its number; times are integer
 * nanoseconds since the start of the trial, values are JSON text (numbers as numbers). Tables are kept WITHOUT ROWID on
 * (trial, position), so that a trial's rows lie together and are read in order without sorting.
 */

import type { Database } from 'better-sqlite3';
import { enableIncrementalVacuum } from './free-space.ts';
import { StoreError } from './store-error.ts';

/**
 * One migration per version after the first. They only add tables and columns, so an older database can be upgraded in
 * place.
 */
const MIGRATIONS: readonly string[] = [
  // Version 2 adds the history of nightly runs.
  `CREATE TABLE nights (
     number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE, started_at INTEGER NOT NULL, record TEXT NOT NULL);
   CREATE INDEX nights_by_start ON nights (started_at);`,
  // Version 3 adds counts of how often a failure reproduced.
  `CREATE TABLE repro_counts (
     trial INTEGER NOT NULL, position INTEGER NOT NULL, at INTEGER NOT NULL, code TEXT, oracle TEXT,
     tries INTEGER NOT NULL, same INTEGER NOT NULL, other INTEGER NOT NULL,
     PRIMARY KEY (trial, position)) WITHOUT ROWID;`,
  // Version 4 adds a digest of each history, taken when recording ends.
  'ALTER TABLE trials ADD COLUMN history_digest TEXT;',
  // Version 5 adds the title of a violation's report, and the lines on which an imported history's operations begin.
  `ALTER TABLE trials ADD COLUMN anomaly TEXT;
   CREATE TABLE source_lines (trial INTEGER PRIMARY KEY, lines TEXT NOT NULL);`,
  // Version 6 adds the seed at which the hunts of each target continue.
  'CREATE TABLE IF NOT EXISTS hunts (target TEXT PRIMARY KEY, next_seed INTEGER NOT NULL) WITHOUT ROWID;',
  // Version 7 adds the I/O events of simulated servers (io-record.ts).
  'CREATE TABLE IF NOT EXISTS io_records (trial INTEGER PRIMARY KEY, listing BLOB NOT NULL, payloads BLOB NOT NULL);',
  // Version 8 adds the list of failures (failure-table.ts). It begins with the open failures of earlier nightly runs,
  // and without earlier trials. A nightly run names its process, as a trial does.
  `CREATE TABLE failures (
     scope TEXT NOT NULL, id TEXT NOT NULL, record TEXT NOT NULL, spec TEXT NOT NULL, PRIMARY KEY (scope, id));
   ALTER TABLE trials ADD COLUMN failure TEXT;
   ALTER TABLE trials ADD COLUMN is_listed INTEGER NOT NULL DEFAULT 1;
   ALTER TABLE nights ADD COLUMN is_listed INTEGER NOT NULL DEFAULT 0;
   ALTER TABLE nights ADD COLUMN writer_host TEXT;
   ALTER TABLE nights ADD COLUMN writer_pid INTEGER;
   ALTER TABLE nights ADD COLUMN writer_born TEXT;
   ALTER TABLE nights ADD COLUMN heartbeat_at INTEGER;`,
];
/** Incremented on every schema change. Stored in `PRAGMA user_version`. */
export const SCHEMA_VERSION = 1 + MIGRATIONS.length;
/** "ORDL": distinguishes our files from other programs' SQLite files. */
const APPLICATION_ID = 0x4f52444c;

/**
 * The schema of version 1. In `trials`, the `writer_` columns identify the recording process (writer-identity.ts). In
 * `faults`, `asked` holds the requested parameters, and `bit` is 1 if the fault took effect.
 */
const INITIAL_TABLES = `
CREATE TABLE trials (
  number INTEGER PRIMARY KEY, id TEXT NOT NULL UNIQUE,
  spec TEXT NOT NULL, seed INTEGER, system TEXT, world TEXT, workload TEXT, nodes TEXT NOT NULL,
  started_at INTEGER NOT NULL, duration_ns INTEGER, state TEXT NOT NULL, outcome TEXT, verdict TEXT,
  provenance TEXT NOT NULL, marks TEXT NOT NULL DEFAULT '{}', trace_hash TEXT, report_path TEXT,
  writer_host TEXT, writer_pid INTEGER, writer_born TEXT, heartbeat_at INTEGER);
CREATE TABLE operations (
  trial INTEGER NOT NULL, position INTEGER NOT NULL, process INTEGER NOT NULL, f TEXT NOT NULL, key TEXT, value,
  outcome TEXT NOT NULL, result, error TEXT, invoked_at INTEGER NOT NULL, completed_at INTEGER, node TEXT,
  PRIMARY KEY (trial, position)) WITHOUT ROWID;
CREATE TABLE faults (
  trial INTEGER NOT NULL, position INTEGER NOT NULL, kind TEXT NOT NULL, targets TEXT NOT NULL,
  started_at INTEGER NOT NULL, ended_at INTEGER, asked TEXT NOT NULL, effect TEXT NOT NULL, bit INTEGER NOT NULL,
  PRIMARY KEY (trial, position)) WITHOUT ROWID;
CREATE TABLE node_events (
  trial INTEGER NOT NULL, position INTEGER NOT NULL, at INTEGER NOT NULL, node TEXT NOT NULL, kind TEXT NOT NULL,
  role TEXT, term INTEGER, commit_index INTEGER, applied_index INTEGER, detail TEXT NOT NULL,
  PRIMARY KEY (trial, position)) WITHOUT ROWID;
CREATE TABLE log_lines (
  trial INTEGER NOT NULL, position INTEGER NOT NULL, at INTEGER NOT NULL, node TEXT NOT NULL, level TEXT NOT NULL,
  text TEXT NOT NULL, PRIMARY KEY (trial, position)) WITHOUT ROWID;
CREATE TABLE messages (
  trial INTEGER NOT NULL, position INTEGER NOT NULL, id INTEGER NOT NULL, source TEXT NOT NULL, target TEXT NOT NULL,
  type TEXT NOT NULL, term INTEGER NOT NULL, sent_at INTEGER NOT NULL, arrived_at INTEGER, detail TEXT NOT NULL,
  PRIMARY KEY (trial, position)) WITHOUT ROWID;
`;

/** Tables whose rows belong to a trial and are deleted with it. */
export const PER_TRIAL_TABLES = [
  'operations',
  'faults',
  'node_events',
  'log_lines',
  'messages',
  'repro_counts',
  'source_lines',
  'io_records',
] as const;

/** Creates the tables in an empty database. Safe when several processes do it at once. */
export function createSchema(db: Database): void {
  enableIncrementalVacuum(db);
  db.transaction(() => {
    if (versionOf(db) !== 0 || hasTables(db)) return;
    db.exec(INITIAL_TABLES);
    for (const migration of MIGRATIONS) db.exec(migration);
    db.pragma(`application_id = ${APPLICATION_ID}`);
    db.pragma(`user_version = ${SCHEMA_VERSION}`);
  }).immediate();
}

/**
 * Upgrades an older results database to the current version and leaves other programs' databases alone. Safe to run
 * from several processes at once.
 */
export function upgradeSchema(db: Database): void {
  if (!needsUpgrade(db)) return;
  db.transaction(() => {
    for (const migration of MIGRATIONS.slice(versionOf(db) - 1)) db.exec(migration);
    db.pragma(`user_version = ${SCHEMA_VERSION}`);
  }).immediate();
}

export const needsUpgrade = (db: Database): boolean => isResultsDatabase(db) && versionOf(db) < SCHEMA_VERSION;

/** Throws StoreError unless this is a results database that we can read or upgrade. */
export function verifySchema(db: Database, file: string): void {
  const version = versionOf(db);
  if (!isResultsDatabase(db))
    throw new StoreError(
      'not-a-store',
      `${file} is a SQLite database, but not one of Ordeal's: give another directory`,
    );
  if (version > SCHEMA_VERSION)
    throw new StoreError(
      'version',
      `${file} is a database of version ${version}, this Ordeal reads version ${SCHEMA_VERSION}: use the newer Ordeal ` +
        'that wrote it, or give another directory with --store',
    );
}

function isResultsDatabase(db: Database): boolean {
  return db.pragma('application_id', { simple: true }) === APPLICATION_ID;
}

/** True for a database that nothing was ever written to. */
export function isEmpty(db: Database): boolean {
  return versionOf(db) === 0 && !hasTables(db);
}

function versionOf(db: Database): number {
  return db.pragma('user_version', { simple: true }) as number;
}

function hasTables(db: Database): boolean {
  return db.prepare('SELECT 1 FROM sqlite_master LIMIT 1').get() !== undefined;
}
