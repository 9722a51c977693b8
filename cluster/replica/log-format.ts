/**
 * The write-ahead log's on-disk format. A segment (a file `log-NNNNNNNN`) is a sequence of batches. A batch is what one
 * sync made durable: a header line, then records, one JSON text per line, each prefixed by a letter.
 *
 *     4 x 8 hex digits: length of the records, batch number, CRC-32C of the records, CRC-32C of the header so far
 *     S{"format":…,"node":…,"segment":…,"base":{"index":…,"term":…,"membership":…}}    begins each segment
 *     H{"term":…,"vote":…,"commit":…}                                                 hard state
 *     E{"index":…,"term":…,"kind":…,…}       an entry: it replaces the one at its index and all after it
 *
 * A segment is self-contained: it begins with all live data from older segments, so those can be deleted.
 *
 * A batch is atomic. It contains no zero byte (JSON escapes control characters), so bytes lost in a crash, which read
 * as zeros, can be distinguished from bytes corrupted later: see judgeBatch.
 */

import zlib from 'node:zlib';
import type { Entry, HardState, SnapshotMeta } from '../raft/ready.ts';
import type { RaftNodeId } from '../raft/types.ts';

export const LOG_FORMAT = 'ordeal-log-1';
export const HEADER_BYTES = 33;
/** A disk writes sector by sector; a crash keeps a prefix of each unsynced sector (Disk in world/host.ts). */
export const SECTOR_BYTES = 512;

/** The first record of a segment. */
export interface SegmentStart {
  readonly format: typeof LOG_FORMAT;
  readonly node: RaftNodeId;
  readonly segment: number;
  /** The snapshot that this segment's entries follow; index 0 and term 0 before the first compaction. */
  readonly base: SnapshotMeta;
}

export function segmentName(segment: number): string {
  return `log-${String(segment).padStart(8, '0')}`;
}

/** Parses the number in a segment's file name. Returns null if the file is not a segment. */
export function segmentNumber(name: string): number | null {
  return /^log-\d{8,}$/.test(name) ? Number(name.slice(4)) : null;
}

export function formatStartRecord(start: SegmentStart): string {
  return `S${JSON.stringify(start)}\n`;
}

export function formatHardStateRecord(state: HardState): string {
  return `H{"term":${state.term},"vote":${JSON.stringify(state.vote)},"commit":${state.commit}}\n`;
}

export function formatEntryRecord(entry: Entry): string {
  const head = `E{"index":${entry.index},"term":${entry.term},"kind":"${entry.kind}"`;
  switch (entry.kind) {
    case 'noop':
      return `${head}}\n`;
    case 'command':
      return `${head},"data":${JSON.stringify(entry.data)}}\n`;
    case 'membership':
      return `${head},"membership":${JSON.stringify(entry.membership)}}\n`;
  }
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Frames records as batch `number`. */
export function encodeBatch(number: number, records: string): Uint8Array {
  const batch = encoder.encode(' '.repeat(HEADER_BYTES) + records);
  writeHeader(batch, number, batch.length);
  return batch;
}

/** Writes the header of a batch whose records lie from HEADER_BYTES to `end`. */
export function writeHeader(batch: Uint8Array, number: number, end: number): void {
  writeHex(batch, 0, end - HEADER_BYTES);
  writeHex(batch, 8, number);
  writeHex(batch, 16, zlib.crc32c(batch.subarray(HEADER_BYTES, end)));
  writeHex(batch, 24, zlib.crc32c(batch.subarray(0, 24)));
  batch[32] = 10;
}

function writeHex(bytes: Uint8Array, at: number, word: number): void {
  for (let digit = 7; digit >= 0; digit--) {
    const nibble = word & 15;
    bytes[at + digit] = nibble < 10 ? 48 + nibble : 87 + nibble;
    word >>>= 4;
  }
}

function readHex(bytes: Uint8Array, at: number): number {
  let word = 0;
  for (let digit = 0; digit < 8; digit++) {
    const code = bytes[at + digit] as number;
    const nibble = code >= 48 && code <= 57 ? code - 48 : code >= 97 && code <= 102 ? code - 87 : -1;
    if (nibble < 0) return -1;
    word = word * 16 + nibble;
  }
  return word;
}

interface Header {
  readonly length: number;
  readonly number: number;
  readonly crc: number;
}

/** The header at an offset, or null if it is incomplete or invalid. */
function readHeader(bytes: Uint8Array, at: number): Header | null {
  if (at + HEADER_BYTES > bytes.length || bytes[at + 32] !== 10) return null;
  const length = readHex(bytes, at);
  const number = readHex(bytes, at + 8);
  const crc = readHex(bytes, at + 16);
  if (length < 0 || number < 0 || crc < 0 || readHex(bytes, at + 24) !== zlib.crc32c(bytes.subarray(at, at + 24)))
    return null;
  return { length, number, crc };
}

/**
 * Classifies the bytes at a segment offset. `torn`: a crash interrupted the write, so it was never synced or
 * acknowledged and may be truncated. `corrupt`: durable bytes have changed.
 */
export type BatchJudgement =
  | { readonly kind: 'batch'; readonly number: number; readonly records: string; readonly end: number }
  | { readonly kind: 'end' }
  | { readonly kind: 'torn'; readonly reason: string }
  | { readonly kind: 'corrupt'; readonly reason: string };

/**
 * Classifies the batch at `at`. A batch is written by one append and synced before the next is appended, so only the
 * last one of a file can be torn, and a torn one has visible gaps: the file ends too early, or a sector ends in zeros,
 * a byte that no batch contains. All else is corruption:
 *   - a header without a zero byte whose checksum fails: no prefix of sectors looks like that, and no single flipped
 *     bit makes a hex digit zero;
 *   - records whose checksum fails, with more bytes after them: the next append came after their sync;
 *   - records whose checksum fails although every sector of them was kept to its end;
 *   - any damage that is followed by a valid batch.
 * The ambiguous case (a single zero at a sector's end that a flipped bit could also explain) counts as corruption.
 */
export function judgeBatch(bytes: Uint8Array, at: number, expected: number | null): BatchJudgement {
  if (at === bytes.length) return { kind: 'end' };
  const header = readHeader(bytes, at);
  if (header === null) return judgeBadHeader(bytes, at);
  if (expected !== null && header.number !== expected) {
    return { kind: 'corrupt', reason: `batch ${header.number} stands where batch ${expected} should` };
  }
  const from = at + HEADER_BYTES;
  const end = from + header.length;
  if (end > bytes.length) return { kind: 'torn', reason: `batch ${header.number} is cut short` };
  if (zlib.crc32c(bytes.subarray(from, end)) === header.crc) {
    return { kind: 'batch', number: header.number, records: decoder.decode(bytes.subarray(from, end)), end };
  }
  if (end < bytes.length) {
    return { kind: 'corrupt', reason: `batch ${header.number} fails its checksum, and a later one follows` };
  }
  if (showsMissingSector(bytes, from, end, header.crc)) {
    return { kind: 'torn', reason: `sectors of batch ${header.number} are missing` };
  }
  return { kind: 'corrupt', reason: `batch ${header.number} is complete but fails its checksum` };
}

function judgeBadHeader(bytes: Uint8Array, at: number): BatchJudgement {
  if (at + HEADER_BYTES <= bytes.length && !bytes.subarray(at, at + HEADER_BYTES).includes(0)) {
    return { kind: 'corrupt', reason: 'the header of a batch fails its checksum' };
  }
  const later = findBatchAfter(bytes, at + 1);
  if (later !== null) {
    return { kind: 'corrupt', reason: `a header is unreadable, and a good batch follows at offset ${later}` };
  }
  return { kind: 'torn', reason: 'the header of a batch is incomplete' };
}

/** Offset of the first complete, valid batch at or after `from`, or null. */
function findBatchAfter(bytes: Uint8Array, from: number): number | null {
  for (let at = from; at + HEADER_BYTES <= bytes.length; at++) {
    if (bytes[at + 32] !== 10) continue;
    const header = readHeader(bytes, at);
    if (header === null) continue;
    const end = at + HEADER_BYTES + header.length;
    if (end <= bytes.length && zlib.crc32c(bytes.subarray(at + HEADER_BYTES, end)) === header.crc) return at;
  }
  return null;
}

function showsMissingSector(bytes: Uint8Array, from: number, end: number, crc: number): boolean {
  let gaps = 0;
  let gapAt = -1;
  let sectorEnd = (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES;
  for (; ; sectorEnd += SECTOR_BYTES) {
    const last = Math.min(sectorEnd, end) - 1;
    if (bytes[last] === 0) {
      gaps++;
      gapAt = last;
    }
    if (sectorEnd >= end) break;
  }
  if (gaps !== 1 || bytes[gapAt - 1] === 0) return gaps > 0;
  // Exactly one byte is zero. Of the bytes a batch can contain, only a space and an "@" are one bit flip away from
  // zero.
  const changed = bytes.slice(from, end);
  return [0x20, 0x40].every((byte) => {
    changed[gapAt - from] = byte;
    return zlib.crc32c(changed) !== crc;
  });
}
