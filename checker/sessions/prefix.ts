/**
 * The mutable state of the searches in search.ts and beam.ts: a prefix of an order of steps (register reads and writes,
 * see steps.ts), which they extend and truncate, and the pruning rules for what may come next.
 *
 * The prefix is always legal: each step follows its predecessors, and each read finds its key's current value. A step
 * is done if it is in the prefix, and ready if all its predecessors are. A read is eager if placing it cannot block
 * another step; it is then appended as soon as it is possible, without a choice. Keys and values are small integers,
 * and all counters and the hash are updated incrementally.
 */

import { type EncodedHistory, hasBegunFor, isRequired, NO_VALUE, type OrderStep } from './steps.ts';

/** States are told apart by a hash of this many 32-bit words. */
export const HASH_WORDS = 4;

export class OrderPrefix {
  readonly order: OrderStep[] = [];
  /** A Zobrist hash of the steps that are done, and of the current values that still have a reader. */
  readonly hash = new Int32Array(HASH_WORDS);
  /** The ready steps among which the search chooses. Eager reads are left out. */
  readonly ready = new Set<OrderStep>();
  /**
   * The id of the first required (acknowledged) step that is not done. Required steps have the lowest ids, so this
   * equals `requiredCount` once the order is complete.
   */
  firstPendingId = 0;
  readonly requiredCount: number;
  readonly #isExact: boolean;
  readonly #hasClock: boolean;
  readonly #steps: readonly OrderStep[];
  readonly #initial: readonly number[];
  /** The step that wrote each key's current value; null for the initial one. */
  readonly #lastWrites: (OrderStep | null)[];
  /** For undoing: the key's last write before the step at each position of the order. */
  readonly #previousWrites: (OrderStep | null)[] = [];
  /** This and the next three arrays are indexed by step id. */
  readonly #isDone: Uint8Array;
  /**
   * 1 if a spare write must precede the step. A spare write stands for writes outside the subhistory being searched,
   * and may occur any number of times until then.
   */
  readonly #endsSpares: Uint8Array;
  readonly #pendingPredecessors: Uint8Array;
  readonly #successors: OrderStep[][];
  /** For each value, how many of the steps that are not done read it, are required and read it, and write it. */
  readonly #readers: Int32Array;
  readonly #requiredReaders: Int32Array;
  readonly #writers: Int32Array;
  readonly #readyReaders: (Set<OrderStep> | undefined)[];

  /**
   * Unless `isExact`, states that differ only in the optional steps that they used, or in who wrote a value, have one
   * hash. That can hide a solution.
   */
  constructor(steps: readonly OrderStep[], { initial, valueCount, hasClock }: EncodedHistory, isExact: boolean) {
    this.#isExact = isExact;
    this.#steps = steps;
    this.requiredCount = steps.filter(isRequired).length;
    this.#hasClock = hasClock;
    this.#initial = initial;
    this.#lastWrites = initial.map(() => null);
    this.#isDone = new Uint8Array(steps.length);
    this.#endsSpares = new Uint8Array(steps.length);
    this.#pendingPredecessors = Uint8Array.from(steps, ({ predecessors }) => predecessors.length);
    this.#successors = steps.map(() => []);
    this.#readers = new Int32Array(valueCount);
    this.#requiredReaders = new Int32Array(valueCount);
    this.#writers = new Int32Array(valueCount);
    this.#readyReaders = new Array(valueCount);
    for (const step of steps) {
      for (const { id } of step.predecessors) this.#successors[id]!.push(step);
      if (step.mustPrecede !== null) this.#endsSpares[step.mustPrecede.id] = 1;
      this.#adjustCounts(step, 1);
    }
    for (const step of steps) if (step.predecessors.length === 0) this.#setReady(step, true);
    for (const step of steps) if (this.#canAppendEagerly(step)) this.extend(step);
  }

  /** A write that has begun by this time can explain any read that is left. */
  get deadline(): number {
    return this.#steps[this.firstPendingId]?.deadline ?? Infinity;
  }

  /**
   * Adds the step, and every read that then finds its value: a read changes nothing, so it gains nothing by waiting.
   */
  extend(chosen: OrderStep): void {
    const queue = [chosen];
    for (const step of queue) {
      if (this.#isDone[step.id] === 1) continue;
      this.order.push(step);
      const lastWrite = this.#lastWrites[step.key] ?? null;
      this.#previousWrites.push(lastWrite);
      this.#setDone(step, true, step.writes === NO_VALUE ? lastWrite : step);
      for (const next of this.#successors[step.id]!) if (this.#canAppendEagerly(next)) queue.push(next);
      if (step.writes !== NO_VALUE)
        for (const read of this.#readyReaders[step.writes] ?? []) if (this.#canAppendEagerly(read)) queue.push(read);
    }
    while (this.firstPendingId < this.requiredCount && this.#isDone[this.firstPendingId] === 1) this.firstPendingId++;
  }

  truncate(length: number): void {
    while (this.order.length > length) {
      const step = this.order.pop()!;
      this.#setDone(step, false, this.#previousWrites.pop() ?? null);
      this.firstPendingId = Math.min(this.firstPendingId, step.id);
    }
  }

  /** Whether a ready step is possible, and worth trying. */
  allows(step: OrderStep): boolean {
    const { reads, writes, mustPrecede } = step;
    const value = this.#valueOf(step.key);
    if (reads !== NO_VALUE && !this.#findsValue(step)) return false;
    if (writes !== NO_VALUE && writes !== value && this.#wouldStrandRead(value, step)) return false;
    if (isRequired(step)) return true;
    // Writing the same value again helps only a read that ended before the last write began.
    const writtenAt = this.#lastWrites[step.key]?.operation.invokedAt ?? -Infinity;
    if (writes === value && writtenAt <= Math.max(this.deadline, step.operation.invokedAt)) return false;
    // An optional write is put off until a read of its value is ready, unless it has to precede some step.
    if (mustPrecede === null) return (this.#readyReaders[writes]?.size ?? 0) > 0;
    return this.#isDone[mustPrecede.id] === 0 && this.#readers[writes]! > 0;
  }

  /** Whether taking this allowed step next preserves a solution, if there is one. The search then tries no other. */
  isSafe(step: OrderStep): boolean {
    if (!isRequired(step) || this.#endsSpares[step.id] === 1) return false;
    const value = this.#valueOf(step.key);
    // A compare-and-set is safe if it is the last reader of a value that nobody writes again.
    if (step.reads !== NO_VALUE) return this.#readers[value] === 1 && this.#writers[value] === 0;
    // A write is safe if nobody needs the old value, and all readers of the new one can follow at once.
    const waiting = this.#readyReaders[step.writes];
    if (this.#readers[value] !== 0 || this.#readers[step.writes] !== (waiting?.size ?? 0)) return false;
    return [...(waiting ?? [])].every((read) => this.#isEagerRead(read) && hasBegunFor(step, read));
  }

  /** Whether the step must read a value that its key does not hold, and that no step is left to write. */
  lacksWriter(step: OrderStep): boolean {
    return isRequired(step) && this.#writers[step.reads] === 0 && this.#valueOf(step.key) !== step.reads;
  }

  #valueOf(key: number): number {
    return this.#lastWrites[key]?.writes ?? this.#initial[key]!;
  }

  #findsValue(read: OrderStep): boolean {
    return this.#valueOf(read.key) === read.reads && hasBegunFor(this.#lastWrites[read.key] ?? null, read);
  }

  /** Whether replacing the value would leave a read of it that nothing can explain. */
  #wouldStrandRead(value: number, step: OrderStep): boolean {
    const ownReads = step.reads === value && isRequired(step) ? 1 : 0;
    return this.#writers[value] === 0 && this.#requiredReaders[value]! > ownReads;
  }

  #isEagerRead(step: OrderStep): boolean {
    return step.writes === NO_VALUE && this.#endsSpares[step.id] === 0;
  }

  #canAppendEagerly(step: OrderStep): boolean {
    return this.#isEagerRead(step) && this.#pendingPredecessors[step.id] === 0 && this.#findsValue(step);
  }

  /** Applies or undoes a step, and sets its key's last write. */
  #setDone(step: OrderStep, isDone: boolean, lastWrite: OrderStep | null): void {
    this.#toggleValueInHash(step.key);
    this.#lastWrites[step.key] = lastWrite;
    if (step.occurs !== 'any number of times') {
      this.#isDone[step.id] = Number(isDone);
      if (this.#isExact || isRequired(step)) this.#toggleInHash(step.id);
      this.#adjustCounts(step, isDone ? -1 : 1);
      this.#setReady(step, !isDone);
      for (const next of this.#successors[step.id]!) {
        const othersPending = isDone ? --this.#pendingPredecessors[next.id]! : this.#pendingPredecessors[next.id]!++;
        if (othersPending === 0) this.#setReady(next, isDone);
      }
    }
    this.#toggleValueInHash(step.key);
  }

  #adjustCounts(step: OrderStep, delta: number): void {
    if (step.writes !== NO_VALUE) this.#writers[step.writes]! += delta;
    if (step.reads === NO_VALUE) return;
    this.#readers[step.reads]! += delta;
    if (isRequired(step)) this.#requiredReaders[step.reads]! += delta;
  }

  #setReady(step: OrderStep, isReady: boolean): void {
    const method = isReady ? 'add' : 'delete';
    if (!this.#isEagerRead(step)) this.ready[method](step);
    if (step.reads === NO_VALUE) return;
    this.#readyReaders[step.reads] ??= new Set();
    this.#readyReaders[step.reads]![method](step);
  }

  /** All values that nobody reads any more count as the same. */
  #toggleValueInHash(key: number): void {
    const value = this.#valueOf(key);
    if (this.#readers[value] === 0) return;
    const write = this.#isExact && this.#hasClock ? this.#lastWrites[key] : null;
    this.#toggleInHash(this.#steps.length + (write ? this.#readers.length + write.id : value));
  }

  /** XORs an item's pseudo-random bits, mixed by MurmurHash3's finalizer, into the hash. A second call undoes it. */
  #toggleInHash(item: number): void {
    for (let word = 0; word < HASH_WORDS; word++) {
      let bits = Math.imul(item * HASH_WORDS + word + 1, 0x9e3779b1);
      bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
      bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
      this.hash[word]! ^= bits ^ (bits >>> 16);
    }
  }
}
