/** Reads the parts of a real file that hold data. Logs are often preallocated, and almost all zeros. */

import { spawnSync } from 'node:child_process';
import fs from 'node:fs';

export const BLOCK_BYTES = 4096;
const TMPFS_MAGIC = 0x01021994;
const SECTOR_BYTES = 512;
const ZEROS = Buffer.alloc(BLOCK_BYTES);
const chunk = Buffer.alloc(32 * BLOCK_BYTES);

/** Holes up to this size are read, which is cheaper than starting a process to find them. */
const READ_HOLE_BYTES_MAX = 128 * 1024 * 1024;
/** Node has no lseek. On Linux, 3 is SEEK_DATA and 4 is SEEK_HOLE. */
const PRINT_EXTENTS = `
  while ($start = sysseek STDIN, $end, 3) { $end = sysseek STDIN, $start, 4 or die; printf "%d %d\\n", $start, $end }
  $!{ENXIO} or die`;

/** `bytes` must not be longer than one block. */
export const isZeros = (bytes: Uint8Array): boolean =>
  !bytes[0] && ZEROS.compare(bytes, 0, bytes.length, 0, bytes.length) === 0;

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
    for (const from of listChunkStarts(descriptor, size, size - blocks * SECTOR_BYTES)) {
      if (from >= end || bytesLeft <= 0) break;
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

/** The offsets of the chunks that may hold data. A mapped file can have terabytes of holes. */
function* listChunkStarts(descriptor: number, size: number, holeBytes: number): Generator<number> {
  const extents = holeBytes > READ_HOLE_BYTES_MAX ? findExtents(descriptor) : null;
  let from = 0;
  for (const { start, end } of extents ?? [{ start: 0, end: size }])
    for (from = Math.max(from, start - (start % chunk.length)); from < end; from += chunk.length) yield from;
}

/** The ranges between a file's holes, or null if this machine cannot tell. */
function findExtents(descriptor: number): { start: number; end: number }[] | null {
  if (process.platform !== 'linux') return null;
  const { status, stdout } = spawnSync('perl', ['-e', PRINT_EXTENTS], { stdio: [descriptor, 'pipe', 'ignore'] });
  if (status !== 0) return null;
  return [...String(stdout).matchAll(/(\d+) (\d+)/g)].map(([, start, end]) => ({
    start: Number(start),
    end: Number(end),
  }));
}
