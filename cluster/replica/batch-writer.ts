/**
 * Encodes log batches (log-format.ts) into one reused buffer. Encoded entries are cached, because the same entry is
 * written repeatedly: when a new segment starts, and by each node of a simulated cluster in one process.
 */

import type { Entry } from '../raft/ready.ts';
import { entryRecord, HEADER_BYTES, writeHeader } from './log-format.ts';

const BUFFER_BYTES = 1 << 16;
/** The buffer is released if a large batch has grown it beyond this size. */
const BUFFER_KEPT_BYTES = 1 << 22;

const encoder = new TextEncoder();
let buffer = new Uint8Array(BUFFER_BYTES);
let end = HEADER_BYTES;

/** Starts an empty batch, invalidating the bytes of the previous one. */
export function beginBatch(): void {
  if (buffer.length > BUFFER_KEPT_BYTES) buffer = new Uint8Array(BUFFER_BYTES);
  end = HEADER_BYTES;
}

/** Adds records in their text form. */
export function addRecords(records: string): void {
  if (!addAscii(records)) {
    room(records.length * 3);
    end += encoder.encodeInto(records, buffer.subarray(end)).written;
  }
}

/** Adds an entry's record. */
export function addEntry(entry: Entry): void {
  const slot = entry.index & (KEPT_ENTRIES - 1);
  if (keptEntries[slot] === entry) {
    const from = keptFrom[slot] as number;
    const to = keptTo[slot] as number;
    // Still cached unless the ring has wrapped past it.
    if (ringWritten - from <= RING_BYTES) {
      copyFromRing(from & (RING_BYTES - 1), to - from);
      return;
    }
  }
  const start = end;
  addRecords(entryRecord(entry));
  keep(slot, entry, start);
}

/** Frames the added records as batch `number`. The bytes are valid until the next `beginBatch`. */
export function finishBatch(number: number): Uint8Array {
  writeHeader(buffer, number, end);
  return buffer.subarray(0, end);
}

/** Fast path for short ASCII text, which covers most records: faster than TextEncoder. */
function addAscii(text: string): boolean {
  const { length } = text;
  if (length > 1024) return false;
  room(length);
  const bytes = buffer;
  let at = end;
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i);
    if (code > 127) return false;
    bytes[at++] = code;
  }
  end = at;
  return true;
}

function room(bytes: number): void {
  if (end + bytes <= buffer.length) return;
  const larger = new Uint8Array((end + bytes) * 2);
  larger.set(buffer.subarray(0, end));
  buffer = larger;
}

// ── Recent entries are cached in a ring buffer. Entries are immutable, so a lookup by index only has to compare
// identity. ──

const KEPT_ENTRIES = 256;
const RING_BYTES = 1 << 17;
/** Larger entries are not worth caching. */
const KEPT_BYTES_MAX = 512;

const ring = new Uint8Array(RING_BYTES);
/** Total bytes written to the ring. No entry wraps around its end. */
let ringWritten = 0;
const keptEntries: (Entry | undefined)[] = new Array(KEPT_ENTRIES).fill(undefined);
const keptFrom = new Float64Array(KEPT_ENTRIES);
const keptTo = new Float64Array(KEPT_ENTRIES);

function keep(slot: number, entry: Entry, start: number): void {
  const length = end - start;
  if (length > KEPT_BYTES_MAX) return;
  const left = RING_BYTES - (ringWritten % RING_BYTES);
  if (left < length) ringWritten += left;
  const at = ringWritten % RING_BYTES;
  for (let i = 0; i < length; i++) ring[at + i] = buffer[start + i] as number;
  keptEntries[slot] = entry;
  keptFrom[slot] = ringWritten;
  ringWritten += length;
  keptTo[slot] = ringWritten;
}

function copyFromRing(from: number, length: number): void {
  room(length);
  const bytes = buffer;
  for (let i = 0; i < length; i++) bytes[end + i] = ring[from + i] as number;
  end += length;
}
