/**
 * A simulated node's durable state, for the invariants. It is parsed from the bytes on disk as they become durable,
 * independently of the replica's bookkeeping.
 *
 * It reads the batches of cluster/replica/log-format.ts without verifying checksums; only whole batches count. A batch
 * has a header that begins with its length in hex, and then one record per line: a letter and a JSON object.
 */

import type { SimulatedFiles } from '../../world/simulator/disk.ts';
import type { RaftNodeId } from '../raft/types.ts';
import { HEADER_BYTES, segmentNumber } from '../replica/log-format.ts';
import { SNAPSHOT_FILE } from '../replica/snapshot-file.ts';

const LINE_END = 10;
const QUOTE = 0x22;
const DIGIT_0 = 0x30;
const DIGIT_9 = 0x39;
const LETTER_A = 0x61;
const LENGTH_HEX_DIGITS = 8;

// The letters that begin records: E, H and S.
const ENTRY_RECORD = 0x45;
const HARD_STATE_RECORD = 0x48;
const SEGMENT_START_RECORD = 0x53;

export class DurableState {
  term = 0;
  vote: RaftNodeId | null = null;
  /** The log's base, and the terms of its entries from baseIndex + 1. */
  baseIndex = 0;
  baseTerm = 0;
  readonly terms: number[] = [];
  /** The last entry that the snapshot file covers; index 0 if there is none. */
  snapshotIndex = 0;

  private segment = 0;
  private segmentName = '';
  /** Bytes of the current segment that were read. */
  private readTo = 0;

  get lastIndex(): number {
    return this.baseIndex + this.terms.length;
  }

  /** Term of the entry at an index on disk; null if the disk does not hold it. */
  termAt(index: number): number | null {
    if (index === this.baseIndex) return this.baseTerm;
    return this.terms[index - this.baseIndex - 1] ?? null;
  }

  /** Whether the disk holds the entry of this index and term, in the log or covered by the snapshot. */
  holds(index: number, term: number | null): boolean {
    if (index <= this.snapshotIndex) return true;
    // A log is useless if the snapshot that it follows is missing.
    if (this.baseIndex > this.snapshotIndex) return false;
    const termOnDisk = this.termAt(index);
    return termOnDisk !== null && (term === null || termOnDisk === term);
  }

  /** Rereads the whole disk. Called after a start, once recovery has truncated torn writes. */
  reload(files: SimulatedFiles): void {
    this.term = 0;
    this.vote = null;
    this.baseIndex = 0;
    this.baseTerm = 0;
    this.terms.length = 0;
    this.snapshotIndex = 0;
    this.segment = 0;
    this.segmentName = '';
    this.readTo = 0;
    for (const name of files.list()) this.update(files, name);
  }

  /** Reads a file's newly durable bytes. Returns whether the file is the snapshot or the current segment. */
  update(files: SimulatedFiles, name: string): boolean {
    if (name === SNAPSHOT_FILE) {
      this.readSnapshot(files.bytesOf(name), files.durableLength(name));
      return true;
    }
    const segment = name === this.segmentName ? this.segment : segmentNumber(name);
    if (segment === null || segment < this.segment) return false;
    const bytes = files.bytesOf(name);
    const durableBytes = files.durableLength(name);
    if (segment > this.segment) {
      // A segment is valid only once its first batch is complete.
      if (endOfBatch(bytes, 0, durableBytes) < 0) return false;
      this.segment = segment;
      this.segmentName = name;
      this.readTo = 0;
    }
    for (;;) {
      const end = endOfBatch(bytes, this.readTo, durableBytes);
      if (end < 0) return true;
      this.readRecords(bytes, this.readTo + HEADER_BYTES, end);
      this.readTo = end;
    }
  }

  private readSnapshot(bytes: Uint8Array, end: number): void {
    const indexOffset = offsetAfter(bytes, '"index":', HEADER_BYTES, end);
    this.snapshotIndex = parseNumberAt(bytes, indexOffset);
  }

  private readRecords(bytes: Uint8Array, from: number, end: number): void {
    for (let lineStart = from; lineStart < end;) {
      const lineEnd = bytes.indexOf(LINE_END, lineStart);
      const nextLineStart = lineEnd < 0 ? end : Math.min(lineEnd + 1, end);
      switch (bytes[lineStart]) {
        case ENTRY_RECORD:
          this.readEntry(bytes, lineStart);
          break;
        case HARD_STATE_RECORD:
          this.readHardState(bytes, lineStart);
          break;
        case SEGMENT_START_RECORD: {
          const indexOffset = offsetAfter(bytes, '"index":', lineStart, nextLineStart);
          if (indexOffset === nextLineStart) break;
          this.baseIndex = parseNumberAt(bytes, indexOffset);
          this.baseTerm = parseNumberAt(bytes, offsetAfter(bytes, '"term":', indexOffset, nextLineStart));
          this.terms.length = 0;
        }
      }
      lineStart = nextLineStart;
    }
  }

  /** Most records are entries, so parse only their index and term, without decoding the rest. */
  private readEntry(bytes: Uint8Array, lineStart: number): void {
    const index = parseNumberAt(bytes, lineStart + 'E{"index":'.length);
    const termOffset = offsetAfter(bytes, ':', lineStart + 'E{"index":'.length, bytes.length);
    const position = index - this.baseIndex - 1;
    if (position < 0 || position > this.terms.length) return;
    if (position < this.terms.length) this.terms.length = position;
    this.terms.push(parseNumberAt(bytes, termOffset));
  }

  private readHardState(bytes: Uint8Array, lineStart: number): void {
    const termOffset = lineStart + 'H{"term":'.length;
    this.term = parseNumberAt(bytes, termOffset);
    let offset = offsetAfter(bytes, ':', termOffset, bytes.length);
    this.vote = null;
    if (bytes[offset] !== QUOTE) return;
    // Node names contain no JSON escapes.
    let vote = '';
    while (bytes[++offset] !== QUOTE && offset < bytes.length) vote += String.fromCharCode(bytes[offset] as number);
    this.vote = vote;
  }
}

/** Returns where the batch at this offset ends, or -1 if it extends past `limit`. */
function endOfBatch(bytes: Uint8Array, offset: number, limit: number): number {
  if (offset + HEADER_BYTES > limit || bytes[offset + HEADER_BYTES - 1] !== LINE_END) return -1;
  let length = 0;
  for (let digit = 0; digit < LENGTH_HEX_DIGITS; digit++) {
    const code = bytes[offset + digit] as number;
    length = length * 16 + (code <= DIGIT_9 ? code - DIGIT_0 : code - LETTER_A + 10);
  }
  const end = offset + HEADER_BYTES + length;
  return length >= 0 && end <= limit ? end : -1;
}

function parseNumberAt(bytes: Uint8Array, offset: number): number {
  let value = 0;
  for (let i = offset; ; i++) {
    const digit = (bytes[i] as number) - DIGIT_0;
    if (!(digit >= 0 && digit <= 9)) return value;
    value = value * 10 + digit;
  }
}

/** The offset just past the first occurrence of an ASCII text in from..end; `end` if there is none. */
function offsetAfter(bytes: Uint8Array, text: string, from: number, end: number): number {
  const first = text.charCodeAt(0);
  for (let offset = from; offset + text.length <= end; offset++) {
    if (bytes[offset] !== first) continue;
    let matched = 1;
    while (matched < text.length && bytes[offset + matched] === text.charCodeAt(matched)) matched++;
    if (matched === text.length) return offset + matched;
  }
  return end;
}
