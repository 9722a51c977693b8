/**
 * A configuration of the register search: an event, a value, and the status of each open operation. An open operation
 * is "owed" (it must still take effect before it returns), "done" (it has taken effect), or "free" (it need not, but
 * still can). This file applies rules 1 and 2 of search.ts, which involve no choice.
 */

import { doubleCapacity } from '../memory.ts';
import { CAS_UNKNOWN, IGNORED, MISMATCH, READ, type RegisterHistory, WRITE } from './history.ts';
import type { UnreturnedClasses } from './unreturned.ts';

/** The order so far, with each entry's event: i if operation i took effect, ~i if it was left out at its return. */
class Trail {
  indexes: Int32Array;
  positions: Int32Array;
  length = 0;

  /** @param expected initial capacity */
  constructor(expected: number) {
    this.indexes = new Int32Array(expected);
    this.positions = new Int32Array(expected);
  }

  push(index: number, position: number): void {
    if (this.length === this.indexes.length) {
      this.indexes = doubleCapacity(this.indexes);
      this.positions = doubleCapacity(this.positions);
    }
    this.indexes[this.length] = index;
    this.positions[this.length++] = position;
  }
}

/** Each open operation occupies a slot. Sets of slots are bits in words: slot s is bit s & 31 of word s >>> 5. */
export class RegisterConfiguration {
  /** The search's current position in the event list. */
  position = 0;
  /** The register's value. */
  state: number;
  readonly done: Int32Array;
  readonly free: Int32Array;
  /** For each class of unreturned operations, how many have taken effect. */
  readonly used: Int32Array;
  readonly trail: Trail;

  // The operations open at `position`; these fields depend only on `position`.
  readonly words: number;
  /** The operation in each slot. */
  readonly occupants: Int32Array;
  readonly writes: Int32Array;
  /** Reads, and cas operations that did not match. They never change the value. */
  readonly observers: Int32Array;
  /** Cas operations that have a return. */
  readonly cas: Int32Array;
  /** Mismatches and cas operations with unknown outcomes: any value other than the expected one satisfies them. */
  readonly mismatchers: Int32Array;
  /**
   * Each value has two bit sets of `words` words: the reads and cas operations that need it, and the writes that
   * produce it.
   */
  readonly matchers: Int32Array;
  readonly writers: Int32Array;
  /** For each class of unreturned operations, how many have been called. */
  readonly called: Int32Array;

  readonly history: RegisterHistory;
  readonly classes: UnreturnedClasses;
  /** Event i is the call of operation i, and ~i is its return. */
  private readonly events: Int32Array;
  private readonly slots: Int32Array;
  private readonly kinds: Int32Array;
  /** For each operation, the value that it expects and the one that it writes. */
  private readonly from: Int32Array;
  private readonly to: Int32Array;

  constructor(history: RegisterHistory, classes: UnreturnedClasses) {
    const { timeline, valueCount, kinds } = history;
    const words = Math.max(1, (timeline.returningSlots + 31) >>> 5);
    this.history = history;
    this.classes = classes;
    this.events = timeline.events;
    this.slots = timeline.slots;
    this.kinds = kinds;
    this.from = history.from;
    this.to = history.to;
    this.state = history.initial;
    this.words = words;
    this.done = new Int32Array(words);
    this.free = new Int32Array(words);
    this.used = new Int32Array(classes.count);
    this.trail = new Trail(kinds.length + 1);
    this.occupants = new Int32Array(timeline.slotCount);
    this.writes = new Int32Array(words);
    this.observers = new Int32Array(words);
    this.cas = new Int32Array(words);
    this.mismatchers = new Int32Array(words);
    this.matchers = new Int32Array(words * valueCount);
    this.writers = new Int32Array(words * valueCount);
    this.called = new Int32Array(classes.count);
  }

  isFree(index: number): boolean {
    const slot = this.slots[index]!;
    return (this.free[slot >>> 5]! & (1 << (slot & 31))) !== 0;
  }

  /** The operation in the lowest of these slots. */
  lowestOf(word: number, slots: number): number {
    return this.occupants[(word << 5) | (31 - Math.clz32(slots & -slots))]!;
  }

  /** The operation whose return is the present event. */
  get returning(): number {
    return ~this.events[this.position]!;
  }

  /** Moves on to a return that needs a decision; false at the end of the history. */
  moveToForcedReturn(): boolean {
    const { events, slots, done } = this;
    const end = events.length;
    for (; this.position < end; this.position++) {
      const event = events[this.position]!;
      if (event >= 0) {
        this.handleCall(event);
        continue;
      }
      const slot = slots[~event]!;
      const bit = 1 << (slot & 31);
      if ((done[slot >>> 5]! & bit) === 0) return true;
      done[slot >>> 5]! &= ~bit;
      this.toggleOpen(~event);
    }
    return false;
  }

  /** Rewinds the open operations to event `target`. The caller must restore `done`, `free` and `state`. */
  moveBackTo(target: number): void {
    const { events } = this;
    while (this.position > target) {
      const event = events[--this.position]!;
      const index = event >= 0 ? event : ~event;
      if (event >= 0 && this.isNeverReturning(event)) this.called[this.classes.classOf[event]!]!--;
      else if (this.kinds[index] !== IGNORED) this.toggleOpen(index);
    }
  }

  /** Truncates the trail to `length` and makes the unreturned operations used since then available again. */
  undoTrail(length: number): void {
    const { trail, classes, used } = this;
    if (classes.count > 0 && !this.history.unlimited)
      for (let i = length; i < trail.length; i++) {
        const index = trail.indexes[i]!;
        if (index >= 0 && classes.classOf[index]! >= 0) used[classes.classOf[index]!]!--;
      }
    trail.length = length;
  }

  /** Linearizes the operation now and propagates the consequences. */
  takeEffect(index: number): void {
    const { done, free, writes, words, to } = this;
    this.trail.push(index, this.position);
    if (this.isNeverReturning(index)) {
      if (!this.history.unlimited) this.used[this.classes.classOf[index]!]!++;
    } else {
      const slot = this.slots[index]!;
      done[slot >>> 5]! |= 1 << (slot & 31);
      free[slot >>> 5]! &= ~(1 << (slot & 31));
    }
    if (this.kinds[index] === WRITE)
      for (let word = 0; word < words; word++) free[word]! |= writes[word]! & ~done[word]!;
    if (to[index] === this.state) return;
    this.state = to[index]!;
    this.propagateStateChange();
  }

  /** Leaves out the returning operation, which must be free. The search then continues as if it were done. */
  leaveOut(): void {
    const { returning } = this;
    const slot = this.slots[returning]!;
    this.free[slot >>> 5]! &= ~(1 << (slot & 31));
    this.done[slot >>> 5]! |= 1 << (slot & 31);
    this.trail.push(~returning, this.position);
  }

  isNeverReturning(index: number): boolean {
    return this.classes.count > 0 && this.classes.classOf[index]! >= 0;
  }

  /** Handles a call, marking the operation done or free at once if possible. */
  private handleCall(index: number): void {
    const { done, free, from, state } = this;
    const { timeline, optional } = this.history;
    if (this.isNeverReturning(index)) {
      this.called[this.classes.classOf[index]!]!++;
      return;
    }
    const kind = this.kinds[index]!;
    const slot = this.slots[index]!;
    const bit = 1 << (slot & 31);
    if (kind !== IGNORED) this.toggleOpen(index);
    else if (timeline.returns[index] === timeline.events.length) return;
    const matches = (kind === WRITE ? this.to : from)[index] === state;
    const isSatisfiedObserver = kind === (matches ? READ : MISMATCH);
    const wouldChangeNothing = kind === (matches ? WRITE : CAS_UNKNOWN);
    if (kind === IGNORED || isSatisfiedObserver) {
      done[slot >>> 5]! |= bit;
      this.trail.push(index, this.position);
    } else if (wouldChangeNothing || optional?.[index] === 1) free[slot >>> 5]! |= bit;
  }

  /** Adds the operation to the open sets, or removes it from them. */
  private toggleOpen(index: number): void {
    const kind = this.kinds[index];
    const slot = this.slots[index]!;
    const word = slot >>> 5;
    const bit = 1 << (slot & 31);
    this.occupants[slot] = index;
    if (kind === WRITE) {
      this.writes[word]! ^= bit;
      this.writers[this.to[index]! * this.words + word]! ^= bit;
    } else if (kind !== IGNORED) {
      (kind === READ || kind === MISMATCH ? this.observers : this.cas)[word]! ^= bit;
      if (kind !== MISMATCH) this.matchers[this.from[index]! * this.words + word]! ^= bit;
      if (kind === MISMATCH || kind === CAS_UNKNOWN) this.mismatchers[word]! ^= bit;
    }
  }

  /**
   * After a state change, marks matching observers done and writes of the new value free. Any mismatcher that is still
   * owed compared against the previous state, so it is now satisfied.
   */
  private propagateStateChange(): void {
    const { words, done, free } = this;
    const base = this.state * words;
    for (let word = 0; word < words; word++) {
      free[word]! |= this.writers[base + word]! & ~done[word]!;
      const owedMismatchers = this.mismatchers[word]! & ~done[word]! & ~free[word]!;
      const mismatches = owedMismatchers & this.observers[word]!;
      free[word]! |= owedMismatchers & ~mismatches;
      let agreeing = (this.matchers[base + word]! & this.observers[word]! & ~done[word]!) | mismatches;
      done[word]! |= agreeing;
      for (; agreeing !== 0; agreeing &= agreeing - 1) this.trail.push(this.lowestOf(word, agreeing), this.position);
    }
  }
}
