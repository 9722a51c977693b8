/**
 * Stores the failed configurations of the register search, so that no worse one is tried. An open operation is owed (it
 * must still take effect), done, or free (it may, but need not). An observer is a read or a failed cas.
 *
 * A configuration is (event, state) and a record of words: `done` and `free` bits per slot, then a count per class of
 * operations that never return.
 *
 * Dominance. Given the same event and state, E is at least as good as C if three conditions hold. E has linearized
 * every observer that C has. Each open write or compare-and-set has the same status in both, or is free in E (usable
 * but not owed, which beats both done and owed). E has used no more operations of any class. Every continuation of C is
 * then a continuation of E, so if E failed, C fails.
 *
 * Equal records are found by hashing. Dominating ones are found by scanning the latest records for the same event and
 * state. The scan is bounded, so that long lists cost no more than they save.
 */

import { ConfigurationSet } from '../search/configuration-set.ts';

const SCAN_MAX = 48;
/** Number of words in a record before `done`. */
const HEADER_WORDS = 2;

/** The parts of a configuration that determine whether it fails. */
export interface ConfigurationKey {
  readonly position: number;
  readonly state: number;
  readonly done: Int32Array;
  readonly free: Int32Array;
  readonly used: Int32Array;
  /** The slots that hold an observer. */
  readonly observers: Int32Array;
}

export class DominanceStore {
  /** Each record holds the position, the state, the `done` words, the `free` words and the counts. */
  private readonly failed: ConfigurationSet;
  private readonly record: Int32Array;
  private readonly valueCount: number;
  /** Linked lists of records: the latest for each (event, state), and each record's predecessor. */
  private readonly latest = new Map<number, number>();
  private readonly previous: number[] = [];

  /** @param words in each bit set @param classes number of counts */
  constructor(words: number, classes: number, valueCount: number) {
    this.record = new Int32Array(HEADER_WORDS + 2 * words + classes);
    this.failed = new ConfigurationSet(this.record.length);
    this.valueCount = valueCount;
  }

  get memoryBytes(): number {
    return this.failed.memoryBytes + 8 * this.previous.length;
  }

  add(configuration: ConfigurationKey): void {
    if (!this.failed.add(this.recordOf(configuration))) return;
    const chain = this.chainOf(configuration);
    this.latest.set(chain, this.previous.push(this.latest.get(chain) ?? -1) - 1);
  }

  /** Whether a stored configuration is as good or better. */
  dominates(configuration: ConfigurationKey): boolean {
    const { done, free, used, observers } = configuration;
    const { records } = this.failed;
    const words = done.length;
    let entry = this.latest.get(this.chainOf(configuration)) ?? -1;
    for (let scanned = 0; entry >= 0; scanned++, entry = this.previous[entry]!) {
      // The chain is too long to scan, so fall back to an exact match.
      if (scanned === SCAN_MAX) return this.failed.has(this.recordOf(configuration));
      const offset = entry * this.record.length + HEADER_WORDS;
      let isStoredWorse = false;
      for (let w = 0; w < words && !isStoredWorse; w++) {
        const storedDone = records[offset + w]!;
        const storedFree = records[offset + words + w]!;
        const observer = observers[w]!;
        const missingObservers = observer & done[w]! & ~storedDone;
        const differingWriters = ~observer & ~storedFree & (free[w]! | (done[w]! ^ storedDone));
        isStoredWorse = missingObservers !== 0 || differingWriters !== 0;
      }
      for (let c = 0; c < used.length && !isStoredWorse; c++)
        isStoredWorse = records[offset + 2 * words + c]! > used[c]!;
      if (!isStoredWorse) return true;
    }
    return false;
  }

  private chainOf({ position, state }: ConfigurationKey): number {
    return position * this.valueCount + state;
  }

  private recordOf({ position, state, done, free, used }: ConfigurationKey): Int32Array {
    const { record } = this;
    record[0] = position;
    record[1] = state;
    // Copy with loops, because `set` is slower for so few words.
    let at = HEADER_WORDS;
    for (let word = 0; word < done.length; word++) record[at++] = done[word]!;
    for (let word = 0; word < free.length; word++) record[at++] = free[word]!;
    for (let id = 0; id < used.length; id++) record[at++] = used[id]!;
    return record;
  }
}
