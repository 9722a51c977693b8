/**
 * A node's durable state, parsed from the bytes on disk as they become durable, independently of the replica's
 * bookkeeping. It reads the batches of cluster/replica/log-format.ts without verifying checksums; only whole batches
 * count.
 */

import type { SimulatedFiles } from '../../world/simulator/disk.ts';
import type { NodeId } from '../raft/types.ts';
import { HEADER_BYTES, segmentNumber } from '../replica/log-format.ts';
import { SNAPSHOT_FILE } from '../replica/snapshot-file.ts';

const LINE_END = 10;
const QUOTE = 0x22;

export class DurableState {
  term = 0;
  vote: NodeId | null = null;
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
    const own = this.termAt(index);
    return own !== null && (term === null || own === term);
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
    const durable = files.durableLength(name);
    if (segment > this.segment) {
      // A segment is valid only once its first batch is complete.
      if (endOfBatch(bytes, 0, durable) < 0) return false;
      this.segment = segment;
      this.segmentName = name;
      this.readTo = 0;
    }
    for (;;) {
      const end = endOfBatch(bytes, this.readTo, durable);
      if (end < 0) return true;
      this.readRecords(bytes, this.readTo + HEADER_BYTES, end);
      this.readTo = end;
    }
  }

  private readSnapshot(bytes: Uint8Array, end: number): void {
    const index = after(bytes, '"index":', HEADER_BYTES, end);
    this.snapshotIndex = numberAt(bytes, index);
  }

  private readRecords(bytes: Uint8Array, from: number, end: number): void {
    for (let line = from; line < end; ) {
      const next = after(bytes, '\n', line, end);
      switch (bytes[line]) {
        case 0x45:
          this.readEntry(bytes, line);
          break;
        case 0x48:
          this.readHardState(bytes, line);
          break;
        case 0x53: {
          const index = after(bytes, '"index":', line, next);
          if (index === next) break;
          this.baseIndex = numberAt(bytes, index);
          this.baseTerm = numberAt(bytes, after(bytes, '"term":', index, next));
          this.terms.length = 0;
        }
      }
      line = next;
    }
  }

  /** Most records are entries, so parse only their index and term, without decoding the rest. */
  private readEntry(bytes: Uint8Array, line: number): void {
    const index = numberAt(bytes, line + 'E{"index":'.length);
    const termAt = after(bytes, ':', line + 'E{"index":'.length, bytes.length);
    const place = index - this.baseIndex - 1;
    if (place < 0 || place > this.terms.length) return;
    if (place < this.terms.length) this.terms.length = place;
    this.terms.push(numberAt(bytes, termAt));
  }

  private readHardState(bytes: Uint8Array, line: number): void {
    const termAt = line + 'H{"term":'.length;
    this.term = numberAt(bytes, termAt);
    let at = after(bytes, ':', termAt, bytes.length);
    this.vote = null;
    if (bytes[at] !== QUOTE) return;
    // Node names contain no JSON escapes.
    let vote = '';
    while (bytes[++at] !== QUOTE && at < bytes.length) vote += String.fromCharCode(bytes[at] as number);
    this.vote = vote;
  }
}

/** Returns where the batch at this offset ends, or -1 if it extends past `limit`. */
function endOfBatch(bytes: Uint8Array, at: number, limit: number): number {
  if (at + HEADER_BYTES > limit || bytes[at + HEADER_BYTES - 1] !== LINE_END) return -1;
  let length = 0;
  for (let digit = 0; digit < 8; digit++) {
    const code = bytes[at + digit] as number;
    length = length * 16 + (code <= 57 ? code - 48 : code - 87);
  }
  const end = at + HEADER_BYTES + length;
  return length >= 0 && end <= limit ? end : -1;
}

function numberAt(bytes: Uint8Array, at: number): number {
  let value = 0;
  for (let i = at; ; i++) {
    const digit = (bytes[i] as number) - 48;
    if (!(digit >= 0 && digit <= 9)) return value;
    value = value * 10 + digit;
  }
}

/** The offset just past the first occurrence of an ASCII text in from..end; `end` if there is none. */
function after(bytes: Uint8Array, text: string, from: number, end: number): number {
  const first = text.charCodeAt(0);
  for (let at = from; at + text.length <= end; at++) {
    if (bytes[at] !== first) continue;
    let same = 1;
    while (same < text.length && bytes[at + same] === text.charCodeAt(same)) same++;
    if (same === text.length) return at + same;
  }
  return end;
}
