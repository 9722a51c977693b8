/**
 * Maps a key and value to the step (Elle's micro-operation, by its index in the history) that wrote it. It is a hash
 * table in typed arrays, since there may be millions of writes.
 */

import { FAIL, HistoryRefused, type TransactionHistory, WRITE } from './history.ts';

export class WriteIndex {
  /** Maps each step to its transaction. */
  readonly transactionOf: Int32Array;
  /**
   * First a slot for each value, which belongs to the first key that got it: many tests write a value to one key only.
   * Then a hash table of steps for each key, so that work on one key stays in the cache. -1 marks an empty slot.
   */
  private readonly slots: Int32Array;
  /** Where the table of each key begins. An extra last entry marks the end. */
  private readonly tableOffsets: Int32Array;
  private readonly history: TransactionHistory;

  /** Throws HistoryRefused if a value was written twice to a key, because reads of it would be ambiguous. */
  constructor(history: TransactionHistory) {
    const { size, stepsFrom, stepsTo, stepKind, stepKey, keys, values } = history;
    this.history = history;
    this.transactionOf = new Int32Array(stepKind.length);
    const tableOffsets = new Int32Array(keys.length + 1);
    tableOffsets[0] = values.length;
    for (let transaction = 0; transaction < size; transaction++)
      for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
        this.transactionOf[step] = transaction;
        // Two slots for each write, and one more for each key below, keep a table less than half full.
        if (stepKind[step] === WRITE) tableOffsets[stepKey[step]! + 1]! += 2;
      }
    for (let key = 0; key < keys.length; key++) tableOffsets[key + 1]! += tableOffsets[key]! + 1;
    this.tableOffsets = tableOffsets;
    this.slots = new Int32Array(tableOffsets[keys.length]!).fill(-1);
    for (let step = 0; step < stepKind.length; step++) if (stepKind[step] === WRITE) this.add(step);
  }

  /** The step that wrote the value; -1 if nobody did, or if the value is -1. */
  find(key: number, value: number): number {
    return value < 0 ? -1 : this.slots[this.slotOf(key, value)]!;
  }

  private add(step: number): void {
    const { history, transactionOf } = this;
    const key = history.stepKey[step]!;
    const value = history.stepValue[step]!;
    const slot = this.slotOf(key, value);
    const other = this.slots[slot]!;
    // A failed transaction's value may be written again. The write that did not fail then gets the slot.
    if (other < 0 || history.outcome[transactionOf[other]!] === FAIL) this.slots[slot] = step;
    else if (history.outcome[transactionOf[step]!] !== FAIL) {
      const [first, second] = [transactionOf[other]!, transactionOf[step]!].sort((a, b) => a - b) as [number, number];
      const writeText = `${JSON.stringify(history.values[value])} to ${JSON.stringify(history.keys[key])}`;
      const writersText = first === second ? `transaction ${first} twice` : `transactions ${first} and ${second}`;
      throw new HistoryRefused(
        `${writeText} was written by ${writersText}; each value may be written once to a key, or the writer of a read value is ambiguous`,
        [first, second],
      );
    }
  }

  /** Finds the value's slot, or the empty one where it belongs, by linear probing. */
  private slotOf(key: number, value: number): number {
    const { stepKey, stepValue } = this.history;
    const firstWrite = this.slots[value]!;
    if (firstWrite < 0 || stepKey[firstWrite] === key) return value;
    const start = this.tableOffsets[key]!;
    const end = this.tableOffsets[key + 1]!;
    let slot = start + ((Math.imul(value, 0x9e3779b1) >>> 1) % (end - start));
    for (let step = this.slots[slot]!; step >= 0 && stepValue[step] !== value; step = this.slots[slot]!)
      slot = slot + 1 === end ? start : slot + 1;
    return slot;
  }
}
