/**
 * Holds the node files of failures that ran in a scratch store, until a series has chosen which failures to keep. The
 * files are too large for a bundle.
 */

import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { moveNodeFiles } from '../history/store/node-files.ts';
import { sumFileBytes } from '../history/store/results-folder.ts';
import { BUNDLES_PER_SHAPE_MAX } from './tally.ts';

interface Held {
  readonly owner: object;
  readonly folder: string;
  readonly shape: string;
  readonly bytes: number;
  /** A hunt keeps the first failures of each shape. Shrinking keeps a late one. */
  readonly isEarly: boolean;
}

const BYTES_MAX = 4 * 2 ** 30;
/** Running trials need the disk more. */
const SHARE_OF_FREE_SPACE = 0.25;
const PREFIX = 'ordeal-failure-';

/** By the digest of the failure's bundle, oldest first. */
const held = new Map<string, Held>();
const keyOf = (bundle: string): string => createHash('sha256').update(bundle).digest('hex');

export async function holdFiles(owner: object, from: string, bundle: string, shape: string): Promise<void> {
  const bytes = await sumFileBytes(from, ['.']);
  if (held.size === 0) removeOrphans();
  const folder = join(mkdtempSync(join(tmpdir(), `${PREFIX}${process.pid}-`)), 'files');
  const isEarly = [...held.values()].filter((one) => one.shape === shape).length < BUNDLES_PER_SHAPE_MAX;
  held.set(keyOf(bundle), { owner, folder, shape, bytes, isEarly });
  moveNodeFiles(from, folder);
  makeRoom();
}

/** Does nothing if the failure ran on another machine, or if there was no room for its files. */
export function takeFiles(bundle: string, to: string): void {
  const key = keyOf(bundle);
  const files = held.get(key);
  if (files === undefined) return;
  try {
    moveNodeFiles(files.folder, to);
  } catch {
    // The failure's record is stored, and must be reported even if the disk has no room for more.
  }
  drop(key, files);
}

export function dropFilesOf(owner: object): void {
  for (const [key, files] of held) if (files.owner === owner) drop(key, files);
}

function makeRoom(): void {
  const { bavail, bsize } = statfsSync(tmpdir());
  const all = [...held];
  let total = all.reduce((sum, [, { bytes }]) => sum + bytes, 0);
  const room = Math.min(BYTES_MAX, (bavail * bsize + total) * SHARE_OF_FREE_SPACE);
  const late = all.filter(([, { isEarly }]) => !isEarly);
  const early = all.filter(([, { isEarly }]) => isEarly);
  for (const [key, files] of [...late, ...early.slice(1).reverse()]) {
    if (total <= room) return;
    total -= files.bytes;
    drop(key, files);
  }
}

function drop(key: string, { folder }: Held): void {
  held.delete(key);
  remove(dirname(folder));
}

/** Removes what a killed command has left. */
function removeOrphans(): void {
  for (const name of readdirSync(tmpdir()).filter((one) => one.startsWith(PREFIX))) {
    try {
      process.kill(Number.parseInt(name.slice(PREFIX.length), 10), 0);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ESRCH') remove(join(tmpdir(), name));
    }
  }
}

function remove(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch {
    // The files belong to another user.
  }
}
