/**
 * An incremental 64-bit hash of a set of records (AdHash; Bellare and Micciancio 1997). It sums the records' hashes in
 * two 32-bit lanes, so an update only touches the records that changed. A sum does not depend on order, so equal sets
 * always have equal hashes. It guards against mistakes, not against an adversary.
 */

import type { Json } from '../../history/operation.ts';
import { hashJson } from './json-value.ts';

const SEED_LOW = 0x1b873593;
const SEED_HIGH = 0x68e31da4;

/** Hash of one record. The caller keeps it, so that removal needs no rehashing. */
export interface RecordHash {
  readonly low: number;
  readonly high: number;
}

export class SetHash {
  #low = 0;
  #high = 0;

  add(record: Json): RecordHash {
    const hash = { low: hashJson(record, SEED_LOW), high: hashJson(record, SEED_HIGH) };
    this.#low = (this.#low + hash.low) | 0;
    this.#high = (this.#high + hash.high) | 0;
    return hash;
  }

  remove(hash: RecordHash): void {
    this.#low = (this.#low - hash.low) | 0;
    this.#high = (this.#high - hash.high) | 0;
  }

  /** 52 bits of the hash, so that the sum of two is exact. The simulator compares hashes too often to format them. */
  value(): number {
    return (this.#high >>> 12) * 2 ** 32 + (this.#low >>> 0);
  }
}
