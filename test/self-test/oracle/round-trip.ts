/**
 * Exports each stored trial as a bundle, imports it, and compares the two databases. It asks SQLite for the tables and
 * columns, so it also notices one that the bundle's code has never heard of.
 */

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { packBundle, readBundle } from '../../../history/bundle/bundle.ts';
import { unpackColumn } from '../../../history/store/io-record.ts';
import { nightlyRunSchema } from '../../../history/store/nightly-run.ts';
import { DATABASE_FILE, openResultsDatabase } from '../../../history/store/results-database.ts';
import type { SqliteRow } from '../../../history/store/stored-rows.ts';
import { withConnection } from '../../../history/store/with-connection.ts';
import { requireValidVerdict } from '../../../trial/stored.ts';

/** These describe one database or the process that wrote it. */
const LOCAL_COLUMN = /^(trial|number|state|is_listed|report_path|writer_\w+|heartbeat_at)$/;

/** Returns what was lost or refused, or null. `folder` holds a project. */
export function findRoundTripLoss(folder: string): string | null {
  const directory = join(folder, 'ordeal-data');
  if (!existsSync(join(directory, DATABASE_FILE))) return null;
  const original = openResultsDatabase(directory, 'read');
  const copy = openResultsDatabase(mkdtempSync(join(folder, 'imported-')), 'write');
  try {
    for (const { id } of original.listTrials().filter(({ state }) => state === 'finished')) {
      const copyId = readBundle({ name: id, bytes: packBundle(original, id) }, copy, requireValidVerdict);
      const imported = readColumns(copy.directory, copyId);
      for (const [column, cells] of readColumns(directory, id))
        if (!isDeepStrictEqual(cells, imported.get(column))) return `the bundle of ${id} changes ${column}`;
    }
    const nights = withConnection(directory, 'read', (db) => db.prepare('SELECT record FROM nights').pluck().all());
    for (const night of nights) nightlyRunSchema.parse(JSON.parse(String(night)));
    return null;
  } catch (error) {
    return String(error);
  } finally {
    original.close();
    copy.close();
    rmSync(copy.directory, { recursive: true });
  }
}

/** A trial's cells, by "table.column". */
function readColumns(directory: string, id: string): Map<string, unknown[]> {
  return withConnection(directory, 'read', (db) => {
    const number = db.prepare('SELECT number FROM trials WHERE id = ?').pluck().get(id);
    const tables = db
      .prepare("SELECT t.name FROM sqlite_master t, pragma_table_info(t.name) c WHERE c.name = 'trial'")
      .pluck()
      .all();
    const columns = new Map<string, unknown[]>();
    for (const table of ['trials', ...tables]) {
      const key = table === 'trials' ? 'number' : 'trial';
      const rows = db.prepare<unknown[], SqliteRow>(`SELECT * FROM ${table} WHERE ${key} = ?`).all(number);
      for (const column of Object.keys(rows[0] ?? {}).filter((name) => !LOCAL_COLUMN.test(name)))
        columns.set(
          `${table}.${column}`,
          rows.map((row) => decodeCell(column, row[column])),
        );
    }
    return columns;
  });
}

/** The order of fields may change, and a bundle leaves out whatever has the paths of the user's files. */
function decodeCell(column: string, cell: unknown): unknown {
  if (column === 'listing') return JSON.parse(String(unpackColumn(cell as Buffer)));
  if (column === 'asked') return JSON.parse(String(cell));
  if (column !== 'provenance') return cell;
  const { owner: _, huntArgs: __, ...provenance } = JSON.parse(String(cell));
  for (const file of provenance.files ?? []) delete file.path;
  return provenance;
}
