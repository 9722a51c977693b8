/**
 * Validates the results database inside a bundle (one trial in a portable file). Bundles are untrusted, and SQLite
 * allows text in an integer column or a view in place of a table. Every row is checked up front, so that the rest of
 * Ordeal can trust what it reads.
 */

import type { Database } from 'better-sqlite3';
import { z } from 'zod';
import { openConnection } from '../store/results-database.ts';
import { asStoreError, StoreError } from '../store/store-error.ts';
import { OUTCOMES } from '../trial-records.ts';
import { ioRecordRowSchema } from './io-record-schema.ts';

const integer = z.number().int();
const nonNegative = integer.min(0);
const text = z.string();
const name = z.string().max(200);
/** JSON text. */
const json = text.refine((source) => {
  try {
    JSON.parse(source);
    return true;
  } catch {
    return false;
  }
});
/** A cell holds null, a plain number, or any other value as JSON text. */
const jsonCell = z.union([z.null(), z.number(), json]);
const jsonOf = (schema: z.ZodType) => json.refine((source) => schema.safeParse(JSON.parse(source)).success);
const outcome = z.enum(OUTCOMES);

const ROW_SCHEMAS: { readonly [table: string]: z.ZodType } = {
  trials: z.object({
    number: integer,
    id: z.string().regex(/^[\w.-]{1,120}$/),
    spec: json,
    seed: nonNegative.nullable(),
    system: name.nullable(),
    world: name.nullable(),
    workload: name.nullable(),
    nodes: jsonOf(z.array(name).max(1000)),
    // The largest time that a Date can represent.
    started_at: nonNegative.max(8.64e15),
    duration_ns: nonNegative.nullable(),
    state: z.enum(['running', 'finished']),
    outcome: outcome.nullable(),
    verdict: json.nullable(),
    provenance: jsonOf(z.record(text, z.unknown())),
    marks: jsonOf(z.record(text, z.number())),
    trace_hash: name.nullable(),
    anomaly: name.nullish(),
    history_digest: z.hash('sha256').nullish(),
    writer_host: text.nullable(),
    writer_pid: integer.nullable(),
    writer_born: text.nullable(),
    heartbeat_at: integer.nullable(),
  }),
  operations: z.object({
    position: nonNegative,
    process: integer,
    f: text,
    key: text.nullable(),
    value: jsonCell,
    outcome: z.enum(['ok', 'fail', 'info']),
    result: jsonCell,
    error: text.nullable(),
    invoked_at: integer,
    completed_at: integer.nullable(),
    node: text.nullable(),
  }),
  faults: z.object({
    position: nonNegative,
    kind: text,
    targets: jsonOf(z.array(text)),
    started_at: integer,
    ended_at: integer.nullable(),
    // `asked` holds the fault's parameters, and `bit` is 1 if it took effect.
    asked: json,
    effect: json,
    bit: z.union([z.literal(0), z.literal(1)]),
  }),
  node_events: z.object({
    position: nonNegative,
    at: integer,
    node: text,
    kind: z.enum(['started', 'serving', 'exited', 'status', 'paused', 'resumed', 'clock']),
    role: text.nullable(),
    term: integer.nullable(),
    commit_index: integer.nullable(),
    applied_index: integer.nullable(),
    detail: json,
  }),
  log_lines: z.object({
    position: nonNegative,
    at: integer,
    node: text,
    level: z.enum(['debug', 'info', 'warn', 'error']),
    text,
  }),
  messages: z.object({
    position: nonNegative,
    id: integer,
    source: text,
    target: text,
    type: text,
    term: integer,
    sent_at: integer,
    arrived_at: integer.nullable(),
    detail: json,
  }),
};
/** Tables that a bundle of an earlier version lacks. */
const OPTIONAL_ROW_SCHEMAS: typeof ROW_SCHEMAS = {
  repro_counts: z
    .object({
      position: nonNegative,
      at: nonNegative.max(8.64e15),
      code: name.nullable(),
      oracle: name.nullable(),
      // Of `tries` reruns, `same` matched the recorded trial and `other` failed differently.
      tries: nonNegative.min(1),
      same: nonNegative,
      other: nonNegative,
    })
    .refine(({ tries, same, other }) => same + other <= tries),
  source_lines: z.object({ lines: jsonOf(z.array(nonNegative.nullable())) }),
  io_records: ioRecordRowSchema,
};

/**
 * Validates the database that was unpacked to `path`. Throws StoreError unless it has our tables, exactly one trial and
 * only valid rows.
 */
export function verifyBundledDatabase(path: string, bundle: string): void {
  const db = openConnection(path, 'read');
  try {
    db.pragma('trusted_schema = OFF');
    requireOnlyPlainTables(db, bundle);
    for (const [table, schema] of Object.entries(ROW_SCHEMAS)) verifyRows(db, table, schema, bundle);
    for (const [table, schema] of Object.entries(OPTIONAL_ROW_SCHEMAS))
      if (db.prepare('SELECT 1 FROM sqlite_master WHERE name = ?').get(table) !== undefined)
        verifyRows(db, table, schema, bundle);
    const trials = db.prepare('SELECT count(*) FROM trials').pluck().get();
    if (trials !== 1) throw createInvalidBundleError(bundle, `${trials} trials instead of one`);
  } catch (error) {
    throw asStoreError(error, bundle);
  } finally {
    db.close();
  }
}

/** Views and triggers run when rows are read or written. Ordeal never creates any. */
function requireOnlyPlainTables(db: Database, bundle: string): void {
  const foreign = db
    .prepare(
      "SELECT name FROM sqlite_master WHERE type NOT IN ('table', 'index') OR sql LIKE 'CREATE VIRTUAL%' LIMIT 1",
    )
    .pluck()
    .get();
  if (foreign !== undefined)
    throw createInvalidBundleError(bundle, `a view, a trigger or a virtual table (${JSON.stringify(foreign)})`);
}

function verifyRows(db: Database, table: string, schema: z.ZodType, bundle: string): void {
  for (const row of db.prepare(`SELECT * FROM ${table}`).iterate()) {
    const parsed = schema.safeParse(row);
    if (parsed.success) continue;
    const field = parsed.error.issues[0]?.path.join('.') ?? '';
    throw createInvalidBundleError(bundle, `a row of ${table} whose ${field} is invalid`);
  }
}

function createInvalidBundleError(bundle: string, what: string): StoreError {
  return new StoreError('not-a-store', `${bundle} is not a valid bundle: it contains ${what}`);
}
