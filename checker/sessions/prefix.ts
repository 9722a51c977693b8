/**
 * The beginning of an order of steps, which the search extends and takes back, and the rules for what may come next.
 */

import { isRequired, NONE, type Registers, type Step } from './steps.ts';

/** States are told apart by a hash of this many 32-bit words. */
export const HASH_WORDS = 4;

export class Prefix {
  readonly order: Step[] = [];
  /** Of the steps that are done, and the values that can still be read. */
  readonly hash = new Int32Array(HASH_WORDS);
  /** The steps that follow nothing undone, except for the reads that need no choice. */
  readonly ready = new Set<Step>();
  /** The id of the first required step that is not done, or `required`. */
  first = 0;
  readonly required: number;
  readonly #isExact: boolean;
  readonly #steps: readonly Step[];
  /** By key. */
  readonly #values: number[];
  /** By position in the order: the value that the step found. */
  readonly #found: number[] = [];
  /** By step. */
  readonly #isDone: Uint8Array;
  readonly #endsSpares: Uint8Array;
  readonly #waitsFor: Uint8Array;
  readonly #followers: Step[][];
  /**
   * By value, among the steps that are not done: those that read it, the required ones of them, and those that write
   * it.
   */
  readonly #readers: Int32Array;
  readonly #requiredReaders: Int32Array;
  readonly #writers: Int32Array;
  readonly #readyReaders: (Set<Step> | undefined)[];

  /**
   * Unless `isExact`, states that differ only in the optional steps that they used have one hash. That can hide a
   * solution.
   */
  constructor(steps: readonly Step[], { initial, valueCount }: Registers, isExact: boolean) {
    this.#isExact = isExact;
    this.#steps = steps;
    this.required = steps.filter(isRequired).length;
    this.#values = [...initial];
    this.#isDone = new Uint8Array(steps.length);
    this.#endsSpares = new Uint8Array(steps.length);
    this.#waitsFor = Uint8Array.from(steps, ({ after }) => after.length);
    this.#followers = steps.map(() => []);
    this.#readers = new Int32Array(valueCount);
    this.#requiredReaders = new Int32Array(valueCount);
    this.#writers = new Int32Array(valueCount);
    this.#readyReaders = new Array(valueCount);
    for (const step of steps) {
      for (const { id } of step.after) this.#followers[id]!.push(step);
      if (step.until !== null) this.#endsSpares[step.until.id] = 1;
      this.#count(step, 1);
    }
    for (const step of steps) if (step.after.length === 0) this.#setReady(step, true);
    for (const step of steps) if (this.#isDue(step)) this.extend(step);
  }

  /**
   * Adds the step, and every read that then finds its value: a read changes nothing, so it gains nothing by waiting.
   */
  extend(chosen: Step): void {
    const todo = [chosen];
    for (const step of todo) {
      if (this.#isDone[step.id] === 1) continue;
      this.order.push(step);
      this.#found.push(this.#values[step.key]!);
      this.#change(step, true, step.writes === NONE ? step.reads : step.writes);
      for (const next of this.#followers[step.id]!) if (this.#isDue(next)) todo.push(next);
      if (step.writes !== NONE)
        for (const read of this.#readyReaders[step.writes] ?? []) if (this.#isDue(read)) todo.push(read);
    }
    while (this.first < this.required && this.#isDone[this.first] === 1) this.first++;
  }

  cutTo(length: number): void {
    while (this.order.length > length) {
      const step = this.order.pop()!;
      this.#change(step, false, this.#found.pop()!);
      this.first = Math.min(this.first, step.id);
    }
  }

  /** Whether a ready step is possible, and worth trying. */
  allows(step: Step): boolean {
    const { reads, writes, until } = step;
    const value = this.#values[step.key]!;
    if (reads !== NONE && reads !== value) return false;
    if (writes !== NONE && writes !== value && this.#isLastChance(value, step)) return false;
    if (isRequired(step)) return true;
    if (writes === value) return false;
    // A write that need not occur can wait for its reader, unless its client moves on first.
    if (until === null) return (this.#readyReaders[writes]?.size ?? 0) > 0;
    return this.#isDone[until.id] === 0 && this.#readers[writes]! > 0;
  }

  /** Whether an allowed step can come next in some solution, if there is any. Then no other step needs to be tried. */
  isSafe(step: Step): boolean {
    if (!isRequired(step) || this.#endsSpares[step.id] === 1) return false;
    const value = this.#values[step.key]!;
    if (step.reads !== NONE) return this.#readers[value] === 1 && this.#writers[value] === 0;
    const waiting = this.#readyReaders[step.writes];
    if (this.#readers[value] !== 0 || this.#readers[step.writes] !== (waiting?.size ?? 0)) return false;
    return [...(waiting ?? [])].every((read) => this.#needsNoChoice(read));
  }

  /** Whether the step must read a value that its key does not hold, and that no step is left to write. */
  isUnwritten(step: Step): boolean {
    return isRequired(step) && this.#writers[step.reads] === 0 && this.#values[step.key] !== step.reads;
  }

  /** Whether replacing the value would leave a read of it that nothing can explain. */
  #isLastChance(value: number, step: Step): boolean {
    const own = step.reads === value && isRequired(step) ? 1 : 0;
    return this.#writers[value] === 0 && this.#requiredReaders[value]! > own;
  }

  #needsNoChoice(step: Step): boolean {
    return step.writes === NONE && this.#endsSpares[step.id] === 0;
  }

  #isDue(step: Step): boolean {
    return this.#needsNoChoice(step) && this.#waitsFor[step.id] === 0 && this.#values[step.key] === step.reads;
  }

  #change(step: Step, isDone: boolean, value: number): void {
    this.#toggleValue(step.key);
    this.#values[step.key] = value;
    if (step.occurs !== 'any number of times') {
      this.#isDone[step.id] = Number(isDone);
      if (this.#isExact || isRequired(step)) this.#toggle(step.id);
      this.#count(step, isDone ? -1 : 1);
      this.#setReady(step, !isDone);
      for (const next of this.#followers[step.id]!)
        if ((isDone ? --this.#waitsFor[next.id]! : this.#waitsFor[next.id]!++) === 0) this.#setReady(next, isDone);
    }
    this.#toggleValue(step.key);
  }

  #count(step: Step, change: number): void {
    if (step.writes !== NONE) this.#writers[step.writes]! += change;
    if (step.reads === NONE) return;
    this.#readers[step.reads]! += change;
    if (isRequired(step)) this.#requiredReaders[step.reads]! += change;
  }

  #setReady(step: Step, isReady: boolean): void {
    const change = isReady ? 'add' : 'delete';
    if (!this.#needsNoChoice(step)) this.ready[change](step);
    if (step.reads === NONE) return;
    this.#readyReaders[step.reads] ??= new Set();
    this.#readyReaders[step.reads]![change](step);
  }

  /** All values that nobody reads any more count as the same. */
  #toggleValue(key: number): void {
    const value = this.#values[key]!;
    if (this.#readers[value]! > 0) this.#toggle(this.#steps.length + value);
  }

  #toggle(item: number): void {
    for (let word = 0; word < HASH_WORDS; word++) {
      let bits = Math.imul(item * HASH_WORDS + word + 1, 0x9e3779b1);
      bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
      bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
      this.hash[word]! ^= bits ^ (bits >>> 16);
    }
  }
}
