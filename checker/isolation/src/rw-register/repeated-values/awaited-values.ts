/**
 * Lookahead for the search for a serial order (search.ts), which places one transaction after another. A branch is
 * hopeless once it overwrites a register value that an unplaced transaction read, unless another writer can restore the
 * value before that reader ends. Transactions are identified by their index in `effects`.
 */

import { type Effect, NEVER_ENDED } from './effects.ts';

/** Tracks the remaining readers of each value, and the writers that could restore it in time. */
export class AwaitedValues {
  /** By register and value: readers sorted by end time, writers by start time. */
  private readonly readers: QueuesByValue = new Map();
  private readonly writers: QueuesByValue = new Map();
  private readonly isPlaced: Uint8Array;
  private readonly effects: readonly Effect[];

  constructor(effects: readonly Effect[]) {
    this.effects = effects;
    this.isPlaced = new Uint8Array(effects.length);
    const sortIndicesBy = (time: 'begin' | 'end'): number[] =>
      [...effects.keys()].sort((a, b) => effects[a]![time] - effects[b]![time]);
    for (const index of sortIndicesBy('end'))
      if (effects[index]!.end !== NEVER_ENDED) enqueue(this.readers, effects[index]!.reads, index);
    for (const index of sortIndicesBy('begin')) enqueue(this.writers, effects[index]!.writes, index);
  }

  place(index: number): void {
    this.isPlaced[index] = 1;
  }

  unplace(index: number): void {
    this.isPlaced[index] = 0;
    const { reads, writes, end } = this.effects[index]!;
    if (end !== NEVER_ENDED) this.rewindQueues(this.readers, reads, index, 'end');
    this.rewindQueues(this.writers, writes, index, 'begin');
  }

  /**
   * Whether `overwriter` would replace a value that another transaction has yet to read, with no writer able to restore
   * it in time.
   * @param after the time that the search has reached
   */
  wouldLoseValue(
    key: number,
    value: number,
    overwriter: number,
    newValue: number,
    omitted: OmittedWriters,
    after: number,
  ): boolean {
    if (value === newValue) return false;
    const reader = this.findFirstUnplaced(this.readers.get(key)?.get(value), overwriter);
    if (reader === undefined) return false;
    const { end } = this.effects[reader]!;
    const writer = this.findFirstUnplaced(this.writers.get(key)?.get(value), overwriter);
    return (writer === undefined || this.effects[writer]!.begin > end) && !omitted.canWrite(key, value, after, end);
  }

  /** Moves the cursors of an unplaced transaction's queues back to it. `pairs` alternates keys and values. */
  private rewindQueues(queues: QueuesByValue, pairs: readonly number[], index: number, time: 'begin' | 'end'): void {
    for (let pair = 0; pair < pairs.length; pair += 2) {
      const queue = queues.get(pairs[pair]!)!.get(pairs[pair + 1]!)!;
      const first = queue.transactions[queue.cursor];
      if (first === undefined || this.effects[index]![time] < this.effects[first]![time])
        queue.cursor = queue.transactions.lastIndexOf(index, queue.cursor);
    }
  }

  private findFirstUnplaced(queue: TransactionQueue | undefined, except: number): number | undefined {
    if (queue === undefined) return undefined;
    const { transactions } = queue;
    while (queue.cursor < transactions.length && this.isPlaced[transactions[queue.cursor]!] === 1) queue.cursor++;
    let index = queue.cursor;
    while (index < transactions.length && (transactions[index] === except || this.isPlaced[transactions[index]!] === 1))
      index++;
    return transactions[index];
  }
}

/** By key and then by value, the transactions that read or wrote it. */
type QueuesByValue = Map<number, Map<number, TransactionQueue>>;

interface TransactionQueue {
  readonly transactions: number[];
  /** All entries before this index have been placed. */
  cursor: number;
}

const enqueue = (queues: QueuesByValue, pairs: readonly number[], index: number): void => {
  for (let pair = 0; pair < pairs.length; pair += 2) {
    const key = pairs[pair]!;
    const value = pairs[pair + 1]!;
    let byValue = queues.get(key);
    if (byValue === undefined) {
      byValue = new Map();
      queues.set(key, byValue);
    }
    const queue = byValue.get(value);
    if (queue === undefined) byValue.set(value, { transactions: [index], cursor: 0 });
    else queue.transactions.push(index);
  }
};

/**
 * The transactions that were left out of a search while it minimises a violation. Their reads are ignored, and each of
 * their writes may take effect at any time while they ran. So a violation among the rest holds whatever they did.
 */
export class OmittedWriters {
  private readonly writers = new Map<number, Map<number, Effect[]>>();

  constructor(effects: readonly Effect[]) {
    for (const effect of effects)
      for (let index = 0; index < effect.writes.length; index += 2) {
        const key = effect.writes[index]!;
        const value = effect.writes[index + 1]!;
        const byValue = this.writers.getOrInsertComputed(key, () => new Map());
        byValue.getOrInsert(value, []).push(effect);
      }
  }

  canWrite(key: number, value: number, after: number, before: number): boolean {
    return (
      this.writers
        .get(key)
        ?.get(value)
        ?.some(({ begin, end }) => end > after && begin < before) ?? false
    );
  }
}
