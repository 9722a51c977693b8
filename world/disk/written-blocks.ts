/** Reads the parts of a real file that hold data. Logs are often preallocated, and almost all zeros. */

import fs from 'node:fs';
import { BLOCK_BYTES } from './blocks.ts';

const TMPFS_MAGIC = 0x01021994;
const SECTOR_BYTES = 512;
const ZEROS = Buffer.alloc(BLOCK_BYTES);
const chunk = Buffer.alloc(32 * BLOCK_BYTES);

/** `bytes` must not be longer than one block. */
export const isZeros = (bytes: Uint8Array): boolean => ZEROS.compare(bytes, 0, bytes.length, 0, bytes.length) === 0;

/** The blocks that are not all zeros. Their bytes are valid only until the next one is read. */
export function* readWrittenBlocks(
  file: fs.PathLike,
  end = Number.POSITIVE_INFINITY,
): Generator<{ start: number; bytes: Buffer }> {
  const descriptor = fs.openSync(file, 'r');
  try {
    const { size, blocks } = fs.fstatSync(descriptor);
    // On tmpfs, the scan can stop once it has found as much data as is allocated. Other file systems may hold more data
    // than they have allocated, for example by compressing it.
    let bytesLeft = size > chunk.length && fs.statfsSync(file).type === TMPFS_MAGIC ? blocks * SECTOR_BYTES : size;
    for (let from = 0; from < Math.min(size, end) && bytesLeft > 0; from += chunk.length) {
      const length = fs.readSync(descriptor, chunk, 0, chunk.length, from);
      for (let at = 0; at < length; at += BLOCK_BYTES) {
        const bytes = chunk.subarray(at, Math.min(at + BLOCK_BYTES, length));
        if (isZeros(bytes)) continue;
        bytesLeft -= BLOCK_BYTES;
        yield { start: from + at, bytes };
      }
    }
  } finally {
    fs.closeSync(descriptor);
  }
}
