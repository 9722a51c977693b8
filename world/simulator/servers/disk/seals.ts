/**
 * Tells that a real file is unchanged, without reading it. A seal is a random modification time, long ago, which any
 * write replaces. Real times could not tell, because they advance only with the kernel's tick. Programs see and set
 * virtual times, so seals are hidden from them.
 *
 * A write through a mapping leaves a seal intact. `ServerDisk.trustsSeals` says whether a node may have made one.
 */

import { randomInt } from 'node:crypto';
import fs from 'node:fs';

/** In seconds. */
const SEAL_MAX = 2 ** 30;

/** Returns the file's seal, which is a new one if the file has changed. */
export function ensureSeal(file: fs.PathLike, mtimeMs: number): number {
  return mtimeMs < SEAL_MAX * 1000 ? mtimeMs / 1000 : setSeal(file, randomInt(SEAL_MAX));
}

export function setSeal(file: fs.PathLike, seal: number): number {
  fs.utimesSync(file, seal, seal);
  return seal;
}
