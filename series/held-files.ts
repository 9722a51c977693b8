/**
 * Holds the nodes' data files of failed trials in a temporary folder, until the series has chosen which failures to
 * store. Such a trial returns from its child process as a bundle (its record in one file), but the data files are too
 * large for that. If they take too much disk space, the least useful ones are evicted.
 */

import { createHash } from 'node:crypto';
import { rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { moveNodeFiles } from '../history/store/node-files.ts';
import { sumFileBytes } from '../history/store/results-folder.ts';
import { createTemporaryFolder } from '../runtime/temporary-folder.ts';
import { BUNDLES_PER_SHAPE_MAX } from './tally.ts';

interface HeldFiles {
  /** The process pool that ran the trial. It drops its files when it closes. */
  readonly owner: object;
  readonly folder: string;
  readonly shape: string;
  readonly bytes: number;
  /**
   * Whether it is among the first failures of its shape (kind of anomaly). A hunt stores those, whereas shrinking
   * stores a recent one.
   */
  readonly isEarly: boolean;
}

const BYTES_MAX = 4 * 2 ** 30;
/** Most of the free space is left to running trials. */
const SHARE_OF_FREE_SPACE = 0.25;

/** By the digest of the failure's bundle, oldest first. */
const held = new Map<string, HeldFiles>();
const keyOf = (bundle: string): string => createHash('sha256').update(bundle).digest('hex');

export async function holdFiles(owner: object, from: string, bundle: string, shape: string): Promise<void> {
  const bytes = await sumFileBytes(from, ['.']);
  const folder = join(createTemporaryFolder().path, 'files');
  const isEarly = [...held.values()].filter((entry) => entry.shape === shape).length < BUNDLES_PER_SHAPE_MAX;
  held.set(keyOf(bundle), { owner, folder, shape, bytes, isEarly });
  moveNodeFiles(from, folder);
  evictOverLimit();
}

/** Moves a bundle's files to `to`. Does nothing if the trial ran on another machine, or if its files were evicted. */
export function takeFiles(bundle: string, to: string): void {
  const key = keyOf(bundle);
  const files = held.get(key);
  if (files === undefined) return;
  try {
    moveNodeFiles(files.folder, to);
  } catch (error) {
    // The failure's record is stored, and must be reported even if the disk has no room for more.
    warnOfLostFiles(error);
  }
  dropFiles(key, files);
}

export function warnOfLostFiles(error: unknown): void {
  console.warn(`ordeal: the nodes' files of a failed trial could not be kept: ${(error as Error).message}`);
}

export function dropFilesOf(owner: object): void {
  for (const [key, files] of held) if (files.owner === owner) dropFiles(key, files);
}

/**
 * Evicts later failures from the oldest on, then early ones from the newest on. The very first failure always stays.
 */
function evictOverLimit(): void {
  const { bavail, bsize } = statfsSync(tmpdir());
  const all = [...held];
  let totalBytes = all.reduce((sum, [, { bytes }]) => sum + bytes, 0);
  const limitBytes = Math.min(BYTES_MAX, (bavail * bsize + totalBytes) * SHARE_OF_FREE_SPACE);
  const late = all.filter(([, { isEarly }]) => !isEarly);
  const early = all.filter(([, { isEarly }]) => isEarly);
  for (const [key, files] of [...late, ...early.slice(1).reverse()]) {
    if (totalBytes <= limitBytes) return;
    totalBytes -= files.bytes;
    dropFiles(key, files);
  }
}

function dropFiles(key: string, { folder }: HeldFiles): void {
  held.delete(key);
  removeFolder(dirname(folder));
}

function removeFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    // The files belong to another user.
  }
}
