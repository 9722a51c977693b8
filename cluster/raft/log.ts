/**
 * A node's in-memory log: a contiguous run of entries after a base that represents the compacted prefix (index 0 and
 * term 0 before the first compaction).
 */

import type { Json } from '../../history/operation.ts';
import type { Entry } from './ready.ts';

/**
 * Estimates a value's size as JSON: accurate enough to bound messages and memory, and much cheaper than serializing it.
 */
export function estimateJsonBytes(value: Json): number {
  if (typeof value === 'string') return value.length + 2;
  if (typeof value !== 'object' || value === null) return 8;
  let bytes = 2;
  if (Array.isArray(value)) {
    for (const element of value as readonly Json[]) bytes += estimateJsonBytes(element) + 1;
    return bytes;
  }
  const fields = value as { readonly [name: string]: Json };
  for (const name in fields) bytes += name.length + 4 + estimateJsonBytes(fields[name] as Json);
  return bytes;
}

const ENTRY_OVERHEAD_BYTES = 48;

function estimateEntryBytes(entry: Entry): number {
  return ENTRY_OVERHEAD_BYTES + (entry.kind === 'command' ? estimateJsonBytes(entry.data) : 0);
}

export class RaftLog {
  #entries: Entry[] = [];
  /** The estimated size of each of #entries. */
  #bytes: number[] = [];
  #baseIndex: number;
  #baseTerm: number;

  constructor(baseIndex: number, baseTerm: number, entries: readonly Entry[]) {
    this.#baseIndex = baseIndex;
    this.#baseTerm = baseTerm;
    this.append(entries);
  }

  /** Index of the entry before the first one held. */
  get baseIndex(): number {
    return this.#baseIndex;
  }

  get baseTerm(): number {
    return this.#baseTerm;
  }

  get lastIndex(): number {
    return this.#baseIndex + this.#entries.length;
  }

  get lastTerm(): number {
    const last = this.#entries.at(-1);
    return last === undefined ? this.#baseTerm : last.term;
  }

  /** The term at an index from baseIndex to lastIndex, or null beyond them. */
  termAt(index: number): number | null {
    if (index <= this.#baseIndex) return index === this.#baseIndex ? this.#baseTerm : null;
    const entry = this.#entries[index - this.#baseIndex - 1];
    return entry === undefined ? null : entry.term;
  }

  entryAt(index: number): Entry | null {
    return index > this.#baseIndex ? (this.#entries[index - this.#baseIndex - 1] ?? null) : null;
  }

  /** Adds entries at the end. Throws RangeError unless they continue the log without a gap. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index !== this.lastIndex + 1)
        throw new RangeError(`entry ${entry.index} does not continue a log that ends at ${this.lastIndex}`);
      this.#entries.push(entry);
      this.#bytes.push(estimateEntryBytes(entry));
    }
  }

  /**
   * Drops the entry at `index` and all after it. An index at or before the base (possible only with a planted bug)
   * moves the base down to just before it.
   */
  truncateFrom(index: number): void {
    const keep = index - this.#baseIndex - 1;
    if (keep < 0) {
      this.reset(index - 1, 0);
      return;
    }
    this.#entries.length = Math.min(this.#entries.length, keep);
    this.#bytes.length = this.#entries.length;
  }

  /** Discards all entries: the log now ends at a snapshot's (index, term). */
  reset(index: number, term: number): void {
    this.#entries = [];
    this.#bytes = [];
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  /** Drops the entries up to and including `index`, which must be held. */
  dropThrough(index: number): void {
    const term = this.termAt(index);
    if (term === null)
      throw new RangeError(`cannot compact to ${index}: the log holds ${this.#baseIndex}..${this.lastIndex}`);
    this.#entries.splice(0, index - this.#baseIndex);
    this.#bytes.splice(0, index - this.#baseIndex);
    this.#baseIndex = index;
    this.#baseTerm = term;
  }

  /** Entries from..to inclusive; the log must hold both. */
  slice(from: number, to: number): readonly Entry[] {
    return this.#entries.slice(from - this.#baseIndex - 1, to - this.#baseIndex);
  }

  /** Finds where the longest run from `from` within both limits ends. Returns from - 1 if it is empty. */
  lastWithin(from: number, countMax: number, bytesMax: number, atLeastOne = true): number {
    const end = Math.min(this.lastIndex, from + countMax - 1);
    let bytes = 0;
    let index = from - 1;
    while (index < end) {
      // The size of entry index + 1, since position 0 holds entry baseIndex + 1.
      bytes += this.#bytes[index - this.#baseIndex] ?? 0;
      if (bytes > bytesMax && (index >= from || !atLeastOne)) break;
      index++;
    }
    return index;
  }

  /**
   * Returns the first index of the longest run that ends at `to` within both limits. Returns to + 1 if no entry fits.
   */
  firstWithin(to: number, countMax: number, bytesMax: number): number {
    const start = Math.max(this.#baseIndex + 1, to - countMax + 1);
    let bytes = 0;
    let index = to + 1;
    while (index > start) {
      // The size of entry index - 1.
      bytes += this.#bytes[index - 2 - this.#baseIndex] ?? 0;
      if (bytes > bytesMax) break;
      index--;
    }
    return index;
  }

  /**
   * The highest index up to `index` whose term is at most `term`, for backtracking over conflicting terms. Compacted
   * entries count as matching because their terms are unknown, so the result is baseIndex - 1 if even the base's term
   * is too high.
   */
  lastIndexWithTermAtMost(index: number, term: number): number {
    let candidate = Math.min(index, this.lastIndex);
    while (candidate >= this.#baseIndex && (this.termAt(candidate) as number) > term) candidate--;
    return candidate;
  }
}
