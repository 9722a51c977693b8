/**
 * Tells that a real file is unchanged, without reading it. A seal is a random modification time, long ago, which any
 * write replaces. Real times could not tell, because they advance only with the kernel's tick. Programs see virtual
 * times, so seals are hidden from them.
 *
 * A write through a mapping leaves a seal intact. `ServerDisk.trustsSeals` says whether a node may have made one.
 */

import { randomInt } from 'node:crypto';
import fs from 'node:fs';

const SECONDS_MAX = 2 ** 30;
/** Tells a seal from an old time that a program has set, or that marks a configuration file. */
const SEAL_MS = 375;

/** Returns the file's seal, which is a new one if the file has changed. A file with another old time gets none. */
export function ensureSeal(file: fs.PathLike, mtimeMs: number): number | undefined {
  if (mtimeMs >= SECONDS_MAX * 1000) return setSeal(file, randomInt(SECONDS_MAX) * 1000 + SEAL_MS);
  return mtimeMs % 1000 === SEAL_MS ? mtimeMs : undefined;
}

export function setSeal(file: fs.PathLike, sealMs: number): number {
  fs.utimesSync(file, sealMs / 1000, sealMs / 1000);
  return sealMs;
}
