/**
 * Validates the results database inside a bundle (one trial in a portable file). Bundles are untrusted, and SQLite
 * allows text in an integer column or a view in place of a table. Every record is checked up front, so that the rest
 * of Ordeal can trust what it reads.
 */

import { dirname } from 'node:path';
import type { Database } from 'better-sqlite3';
import { z } from 'zod';
import { ioListingSchema } from '../schemas/io-events.ts';
import { faultSchema, logLineSchema, messageSchema, nodeEventSchema, operationSchema } from '../schemas/records.ts';
import { reproCountSchema, trialRowSchema } from '../schemas/trial.ts';
import { unpackColumn } from '../store/io-record.ts';
import { readReproCounts } from '../store/repro-counts.ts';
import { openConnection, openResultsDatabase } from '../store/results-database.ts';
import type { PER_TRIAL_TABLES } from '../store/schema.ts';
import { asStoreError, StoreError } from '../store/store-error.ts';
import { toStoredFault } from '../trial-records.ts';

type TableCheck = readonly [schema: z.ZodType, read: () => Iterable<unknown>];

const jsonText = z.string().refine((text) => {
  try {
    return JSON.parse(text) !== undefined;
  } catch {
    return false;
  }
});

/** The columns that the readers rely on, but that no record shows. */
const trialKeysSchema = z.object({ number: z.int(), writer_pid: z.int().nullable(), failure: jsonText.nullable() });

const compressed = (isValid: (unpacked: Buffer) => boolean) =>
  z.instanceof(Buffer).refine((column) => {
    try {
      return isValid(unpackColumn(column));
    } catch {
      return false;
    }
  });

/** Checked while packed, because unpacking trusts the listing's counts. */
const ioRowSchema = z.object({
  listing: compressed((json) => ioListingSchema.safeParse(JSON.parse(String(json))).success),
  payloads: compressed(() => true),
});

/**
 * Validates the database that was unpacked to `path`. Throws StoreError unless it has our tables, exactly one trial and
 * only valid rows.
 */
export function verifyBundledDatabase(path: string, bundle: string): void {
  const db = openConnection(path, 'read');
  try {
    db.pragma('trusted_schema = OFF');
    requireOnlyPlainTables(db, bundle);
    const trials = db.prepare('SELECT count(*) FROM trials').pluck().get();
    if (trials !== 1) throw createInvalidBundleError(bundle, `${trials} trials instead of one`);
    verifyRecords(db, dirname(path), bundle);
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

/** Reads the records as the rest of Ordeal will. */
function verifyRecords(db: Database, directory: string, bundle: string): void {
  const readRows = (table: string): unknown[] => db.prepare(`SELECT * FROM ${table}`).all();
  using bundled = openResultsDatabase(directory, 'read');
  verifyTable('trials', [trialKeysSchema, () => readRows('trials')], bundle);
  verifyTable('trials', [trialRowSchema, () => bundled.listTrials()], bundle);
  const { id } = bundled.getTrial('latest');
  const checks: Record<(typeof PER_TRIAL_TABLES)[number], TableCheck> = {
    operations: [operationSchema, () => bundled.readOperations(id)],
    faults: [faultSchema, () => bundled.readFaults(id).map(toStoredFault)],
    node_events: [nodeEventSchema, () => bundled.readNodeEvents(id)],
    log_lines: [logLineSchema, () => bundled.streamLogLines(id)],
    messages: [messageSchema, () => bundled.streamMessages(id)],
    repro_counts: [reproCountSchema, () => readReproCounts(directory, id)],
    source_lines: [z.array(z.number().min(0).nullable()).nullable(), () => [bundled.readSourceLines(id)]],
    io_records: [ioRowSchema, () => readRows('io_records')],
  };
  for (const [table, check] of Object.entries(checks)) verifyTable(table, check, bundle);
}

function verifyTable(table: string, check: TableCheck, bundle: string): void {
  const problem = findInvalidRecord(check);
  if (problem !== null) throw createInvalidBundleError(bundle, `a row of ${table} ${problem}`);
}

function findInvalidRecord([schema, read]: TableCheck): string | null {
  try {
    for (const record of read()) {
      const issue = schema.safeParse(record).error?.issues[0];
      if (issue !== undefined) return `whose ${issue.path.join('.') || 'value'} is invalid`;
    }
    return null;
  } catch (error) {
    return `that cannot be read (${(error as Error).message})`;
  }
}

function createInvalidBundleError(bundle: string, what: string): StoreError {
  return new StoreError('not-a-store', `${bundle} is not a valid bundle: it contains ${what}`);
}
