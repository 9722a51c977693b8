/**
 * Encodes log batches (log-format.ts) into one reused buffer. Encoded entries are cached, because the same entry is
 * written repeatedly: when a new segment starts, and by each node of a simulated cluster in one process.
 */

import type { Entry } from '../raft/ready.ts';
import { formatEntryRecord, HEADER_BYTES, writeHeader } from './log-format.ts';

const BUFFER_BYTES = 1 << 16;
/** The buffer is released if a large batch has grown it beyond this size. */
const BUFFER_KEPT_BYTES = 1 << 22;
/** Up to this length, a loop is faster than a call of native code. */
const SHORT_BYTES_MAX = 64;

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
  if (!tryAddAscii(records)) {
    // One UTF-16 code unit takes at most three bytes of UTF-8.
    ensureCapacity(records.length * 3);
    end += encoder.encodeInto(records, buffer.subarray(end)).written;
  }
}

/** Adds an entry's record. */
export function addEntry(entry: Entry): void {
  const slot = entry.index & (CACHE_SLOTS - 1);
  if (cachedEntries[slot] === entry) {
    const from = cachedFrom[slot] as number;
    const to = cachedTo[slot] as number;
    // Still cached unless the ring has wrapped past it.
    if (ringWritten - from <= RING_BYTES) {
      copyFromRing(from & (RING_BYTES - 1), to - from);
      return;
    }
  }
  const start = end;
  addRecords(formatEntryRecord(entry));
  cacheEntry(slot, entry, start);
}

/** Frames the added records as batch `number`. The bytes are valid until the next `beginBatch`. */
export function finishBatch(number: number): Uint8Array {
  writeHeader(buffer, number, end);
  return buffer.subarray(0, end);
}

/** Fast path for short ASCII text: faster than TextEncoder. */
function tryAddAscii(text: string): boolean {
  const { length } = text;
  if (length > SHORT_BYTES_MAX) return false;
  ensureCapacity(length);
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

function ensureCapacity(bytes: number): void {
  if (end + bytes <= buffer.length) return;
  const larger = new Uint8Array((end + bytes) * 2);
  larger.set(buffer.subarray(0, end));
  buffer = larger;
}

// Recent entries are cached in a ring buffer. Entries are immutable, so a lookup by index only has to compare identity.

const CACHE_SLOTS = 256;
const RING_BYTES = 1 << 19;
/** A larger entry would displace too many others. */
const CACHED_ENTRY_BYTES_MAX = RING_BYTES / 4;

const ring = new Uint8Array(RING_BYTES);
/** Total bytes written to the ring. No entry wraps around its end. */
let ringWritten = 0;
const cachedEntries: (Entry | undefined)[] = new Array(CACHE_SLOTS).fill(undefined);
/** For each slot, where its entry's bytes begin and end, as values of `ringWritten`. */
const cachedFrom = new Float64Array(CACHE_SLOTS);
const cachedTo = new Float64Array(CACHE_SLOTS);

function cacheEntry(slot: number, entry: Entry, start: number): void {
  const length = end - start;
  if (length > CACHED_ENTRY_BYTES_MAX) return;
  const bytesUntilWrap = RING_BYTES - (ringWritten % RING_BYTES);
  if (bytesUntilWrap < length) ringWritten += bytesUntilWrap;
  const at = ringWritten % RING_BYTES;
  ring.set(buffer.subarray(start, end), at);
  cachedEntries[slot] = entry;
  cachedFrom[slot] = ringWritten;
  ringWritten += length;
  cachedTo[slot] = ringWritten;
}

function copyFromRing(from: number, length: number): void {
  ensureCapacity(length);
  buffer.set(ring.subarray(from, from + length), end);
  end += length;
}
