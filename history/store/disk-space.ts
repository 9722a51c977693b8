/**
 * Says when the disk of a results folder is full, and keeps a reserve for that case. SQLite needs room even to open a
 * database or to delete rows, so the service sets some aside in a file, which is emptied for the duration of such work.
 */

import { appendFileSync, statfsSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

const RESERVE_FILE = 'reserved-space';
const RESERVE_BYTES_MAX = 8 * 2 ** 20;
/** With less than this left, a node's large write may fail although the disk never shows zero. */
const MARGIN_BYTES_MAX = 64 * 2 ** 20;

interface DiskSpace {
  readonly freeBytes: number;
  /** The size of a complete reserve. It is smaller on a tiny disk, and so is the margin. */
  readonly reserveBytes: number;
  readonly marginBytes: number;
}

/** A file system that does not tell its size counts as endless. */
export function measureDisk(directory: string): DiskSpace {
  try {
    const { blocks, bavail, bsize, files, ffree } = statfsSync(directory);
    const lacksInodes = files > 0 && ffree === 0;
    if (blocks > 0)
      return {
        freeBytes: lacksInodes ? 0 : bavail * bsize,
        reserveBytes: Math.min(RESERVE_BYTES_MAX, (blocks * bsize) / 8),
        marginBytes: Math.min(MARGIN_BYTES_MAX, (blocks * bsize) / 32),
      };
  } catch {
    // Whoever uses the folder reports what is wrong with it.
  }
  return { freeBytes: Number.POSITIVE_INFINITY, reserveBytes: RESERVE_BYTES_MAX, marginBytes: 0 };
}

/** The bytes that new work may use, without the margin and the reserve. Negative if the disk is full. */
export function measureRoom(directory: string): number {
  const { freeBytes, reserveBytes, marginBytes } = measureDisk(directory);
  return freeBytes - marginBytes - measureBorrowedBytes(directory, reserveBytes);
}

export const isDiskFull = (directory: string): boolean => measureRoom(directory) < 0;

/** Zero for a folder that has no reserve. */
function measureBorrowedBytes(directory: string, reserveBytes: number): number {
  try {
    return Math.max(0, reserveBytes - statSync(join(directory, RESERVE_FILE)).size);
  } catch {
    return 0;
  }
}

/** Creates or completes the reserve, as far as there is room. */
export function fillReserve(directory: string): void {
  const file = join(directory, RESERVE_FILE);
  try {
    appendFileSync(file, '');
    // A file system may compress zeros to nothing.
    appendFileSync(
      file,
      process
        .getBuiltinModule('node:crypto')
        .randomBytes(measureBorrowedBytes(directory, measureDisk(directory).reserveBytes)),
    );
  } catch {
    // A later call adds the rest.
  }
}

/** Empties the reserve if there is one and space is short. Returns the function that fills it again. */
export function borrowReserve(directory: string): () => void {
  const { freeBytes, reserveBytes } = measureDisk(directory);
  if (freeBytes >= reserveBytes) return () => {};
  try {
    truncateSync(join(directory, RESERVE_FILE));
    return () => fillReserve(directory);
  } catch {
    return () => {};
  }
}

export function withReserve<T>(directory: string, work: () => T): T {
  const refill = borrowReserve(directory);
  try {
    return work();
  } finally {
    refill();
  }
}
