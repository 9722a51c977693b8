/** Maps a key and value to the step that wrote it. A hash table in typed arrays, since there may be millions of writes. */

import { FAIL, HistoryRefused, type TransactionHistory, WRITE } from './history.ts';

export class Writes {
  /** Maps each step to its transaction. */
  readonly owner: Int32Array;
  /** The hash table of steps, hashed by key and value. -1 marks an empty slot. */
  private readonly slots: Int32Array;
  private readonly mask: number;
  private readonly history: TransactionHistory;

  /** Throws HistoryRefused if a value was written twice to a key, because reads of it would be ambiguous. */
  constructor(history: TransactionHistory) {
    const { size, stepsFrom, stepsTo, stepKind } = history;
    this.history = history;
    this.owner = new Int32Array(stepKind.length);
    let writes = 0;
    for (let transaction = 0; transaction < size; transaction++)
      for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
        this.owner[step] = transaction;
        writes += stepKind[step] === WRITE ? 1 : 0;
      }
    let capacity = 16;
    while (capacity < 2 * writes) capacity *= 2;
    this.slots = new Int32Array(capacity).fill(-1);
    this.mask = capacity - 1;
    for (let step = 0; step < stepKind.length; step++) if (stepKind[step] === WRITE) this.add(step);
  }

  /** The step that wrote the value; -1 if nobody did. */
  find(key: number, value: number): number {
    return this.slots[this.slotOf(key, value)]!;
  }

  private add(step: number): void {
    const { history, owner } = this;
    const key = history.stepKey[step]!;
    const value = history.stepValue[step]!;
    const slot = this.slotOf(key, value);
    const other = this.slots[slot]!;
    if (other < 0 || history.outcome[owner[other]!] === FAIL) this.slots[slot] = step;
    else if (history.outcome[owner[step]!] !== FAIL) {
      const [first, second] = [owner[other]!, owner[step]!].sort((a, b) => a - b) as [number, number];
      const what = `${JSON.stringify(history.values[value])} to ${JSON.stringify(history.keys[key])}`;
      const who = first === second ? `transaction ${first} twice` : `transactions ${first} and ${second}`;
      throw new HistoryRefused(
        `${what} was written by ${who}; each value may be written once to a key, else nobody can tell whose write was read`,
        [first, second],
      );
    }
  }

  private slotOf(key: number, value: number): number {
    const { stepKey, stepValue } = this.history;
    let slot = (Math.imul(key, 0x9e3779b1) ^ Math.imul(value, 0x85ebca6b)) >>> 0;
    slot = (slot ^ (slot >>> 15)) & this.mask;
    for (let step = this.slots[slot]!; step >= 0; step = this.slots[slot]!) {
      if (stepKey[step] === key && stepValue[step] === value) return slot;
      slot = (slot + 1) & this.mask;
    }
    return slot;
  }
}
