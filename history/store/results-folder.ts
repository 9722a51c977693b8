/** Measures and prunes a results folder: the database, and each trial's report and node files. */

import { rmSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeFilesOf } from './node-files.ts';
import { DATABASE_FILE, type ResultsDatabase } from './results-database.ts';

/** Deletes trials with their reports and node files. Returns the ids of those that were in the database. */
export function discardTrials(database: ResultsDatabase, ids: readonly string[]): string[] {
  const deleted = database.deleteTrials(ids);
  for (const id of deleted) {
    rmSync(join(database.directory, 'reports', `${id}.html`), { force: true });
    rmSync(nodeFilesOf(database.directory, id), { recursive: true, force: true });
  }
  return deleted;
}

export type ResultsFolderBytes = { readonly [part in 'database' | 'reports' | 'nodes']: number };

/** Leaves out the node files of the `running` trials, whose disks a fault may have stalled. */
export async function measureResultsFolder(directory: string, running: readonly string[]): Promise<ResultsFolderBytes> {
  const reports = join(directory, 'reports');
  const nodes = join(directory, 'nodes');
  const ended = (await listFolder(nodes)).filter((id) => !running.includes(id));
  return {
    database: await measureDatabase(directory),
    reports: await sumFileBytes(reports, await listFolder(reports)),
    nodes: await sumFileBytes(nodes, ended),
  };
}

export const measureDatabase = (directory: string): Promise<number> =>
  sumFileBytes(directory, [DATABASE_FILE, `${DATABASE_FILE}-wal`]);

/** Includes subfolders. A file that vanishes meanwhile counts as empty. */
export async function sumFileBytes(folder: string, names: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const name of names) {
    const path = join(folder, name);
    const entry = await lstat(path).catch(() => null);
    bytes += entry?.isDirectory() ? await sumFileBytes(path, await listFolder(path)) : (entry?.size ?? 0);
  }
  return bytes;
}

const listFolder = (folder: string): Promise<string[]> => readdir(folder).catch(() => []);
