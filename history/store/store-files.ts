/** A store's files on disk: the database, and each trial's report and node files. */

import { rmSync } from 'node:fs';
import { lstat, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeFilesOf } from './node-files.ts';
import { STORE_FILE, type Store } from './store.ts';

/** Deletes trials with their reports and node files. Returns the names of those that were in the store. */
export function discardTrials(store: Store, ids: readonly string[]): string[] {
  const deleted = store.deleteTrials(ids);
  for (const id of deleted) {
    rmSync(join(store.directory, 'reports', `${id}.html`), { force: true });
    rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
  }
  return deleted;
}

export type StoreBytes = { readonly [part in 'database' | 'reports' | 'nodes']: number };

/** Leaves out the node files of the `running` trials, whose disks a fault may have stalled. */
export async function storeBytes(directory: string, running: readonly string[]): Promise<StoreBytes> {
  const reports = join(directory, 'reports');
  const nodes = join(directory, 'nodes');
  const ended = (await namesIn(nodes)).filter((id) => !running.includes(id));
  return {
    database: await bytesOf(directory, [STORE_FILE, `${STORE_FILE}-wal`]),
    reports: await bytesOf(reports, await namesIn(reports)),
    nodes: await bytesOf(nodes, ended),
  };
}

/** Files may vanish while they are counted. */
export async function bytesOf(folder: string, names: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const name of names) {
    const path = join(folder, name);
    const entry = await lstat(path).catch(() => null);
    bytes += entry?.isDirectory() ? await bytesOf(path, await namesIn(path)) : (entry?.size ?? 0);
  }
  return bytes;
}

const namesIn = (folder: string): Promise<string[]> => readdir(folder).catch(() => []);
