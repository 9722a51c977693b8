/**
 * A configuration of the just-in-time search (Lowe, 2017): an event, a model state, and which of the open operations
 * are linearized. Each open operation occupies a slot, and is "owed" until it is linearized. Operations that never
 * return have no slot; the `Supply` counts them. This file makes the moves that need no choice.
 *
 * Greedy observers: an open operation that never changes the state is linearized as soon as the state allows it. In any
 * linearization that has it later, it can be moved here without affecting the others.
 *
 * Idle operations: a model need not name its observers. An open operation that would leave the current state as it is
 * gets added to the order here too. But it may be a write of the current value, so it stays open, as an optional one.
 * If it is linearized later, its first entry in the order is dropped, which affects no other operation.
 */

import type { Timeline } from '../timeline.ts';
import type { SearchProblem } from './problem.ts';
import type { OpenSlots } from './search.ts';
import { ILLEGAL } from './step-table.ts';
import type { Supply } from './unreturned/supply.ts';

/** The words of an encoded configuration before its bits: the position and the state. */
const HEADER_WORDS = 2;

export class Configuration<S, I, O> implements OpenSlots {
  /** An index into the timeline's events, in which i is the call of operation i and ~i its return. */
  position = 0;
  state: number;
  /** The operation in each slot, or -1. The slot numbers of unreturned operations lie beyond this array. */
  readonly occupants: Int32Array;
  /** The operations linearized so far. */
  readonly trail: number[] = [];
  /** A bit for each slot whose operation is linearized. Then, from word `idleFrom`, one for each that was idle. */
  private readonly bits: Int32Array;
  private readonly idleFrom: number;
  private readonly words: Int32Array;
  private readonly problem: SearchProblem<S, I, O>;
  private readonly timeline: Timeline<I, O>;
  private readonly supply: Supply | null;

  constructor(problem: SearchProblem<S, I, O>, supply: Supply | null) {
    const { timeline, table, initial, findsIdle } = problem;
    this.problem = problem;
    this.timeline = timeline;
    this.supply = supply;
    this.state = table.numberOf(initial);
    this.occupants = new Int32Array(timeline.returningSlots).fill(-1);
    this.idleFrom = (timeline.returningSlots + 31) >>> 5;
    this.bits = new Int32Array(this.idleFrom * (findsIdle ? 2 : 1));
    this.words = new Int32Array(HEADER_WORDS + this.bits.length);
  }

  /** Encodes the configuration as position, state and bits. The array is reused. */
  encode(): Int32Array {
    const { words, bits } = this;
    words[0] = this.position;
    words[1] = this.state;
    for (let word = 0; word < bits.length; word++) words[HEADER_WORDS + word] = bits[word]!;
    return words;
  }

  /** Whether `seen` has this configuration, or a better one that has not yet used one of the optional operations. */
  isCoveredBy(seen: { has(record: Int32Array): boolean }): boolean {
    const { occupants } = this;
    const { optional } = this.problem;
    const record = this.encode();
    if (seen.has(record)) return true;
    for (let slot = 0; optional !== undefined && slot < occupants.length; slot++) {
      if (this.isOwed(slot) || optional[occupants[slot]!] !== 1) continue;
      record[HEADER_WORDS + (slot >>> 5)]! ^= 1 << (slot & 31);
      if (seen.has(record)) return true;
      record[HEADER_WORDS + (slot >>> 5)]! ^= 1 << (slot & 31);
    }
    return false;
  }

  /** Goes back to an earlier configuration, whose record begins at `offset`. */
  restore(records: readonly number[], offset: number, trailLength: number): void {
    const { occupants, bits, trail } = this;
    const { events, slots } = this.timeline;
    while (this.position > records[offset]!) {
      const event = events[--this.position]!;
      if (event < 0) occupants[slots[~event]!] = ~event;
      else if (slots[event]! < occupants.length) occupants[slots[event]!] = -1;
    }
    this.state = records[offset + 1]!;
    for (let word = 0; word < bits.length; word++) bits[word] = records[offset + HEADER_WORDS + word]!;
    while (trail.length > trailLength) trail.pop();
  }

  /** The trail, keeping only the last entry of an operation that was first idle and then linearized. */
  order(): readonly number[] {
    const { trail, occupants, timeline } = this;
    if (!this.problem.findsIdle) return trail;
    const lastEntry = new Int32Array(timeline.operations.length);
    for (const [at, index] of trail.entries()) lastEntry[index] = at;
    return trail.filter((index, at) => lastEntry[index] === at || timeline.slots[index]! >= occupants.length);
  }

  isOwed(slot: number): boolean {
    return (this.bits[slot >>> 5]! & (1 << (slot & 31))) === 0;
  }

  canSpend(index: number, event: number): boolean {
    return this.supply?.canSpendKindOf(index, event) === true;
  }

  /** Whether the operation in a slot may return without being linearized. */
  isOptional(slot: number): boolean {
    const { optional, findsIdle } = this.problem;
    if (optional !== undefined && optional[this.occupants[slot]!] === 1) return true;
    return findsIdle && (this.bits[this.idleFrom + (slot >>> 5)]! & (1 << (slot & 31))) !== 0;
  }

  setOwed(slot: number, isOwed: boolean): void {
    if (isOwed) this.bits[slot >>> 5]! &= ~(1 << (slot & 31));
    else this.bits[slot >>> 5]! |= 1 << (slot & 31);
  }

  /** Lets the operation in a slot return. */
  settle(slot: number): void {
    this.setOwed(slot, false);
    if (this.problem.findsIdle) this.bits[this.idleFrom + (slot >>> 5)]! &= ~(1 << (slot & 31));
  }

  /** Adds an operation to the trail, with the observers that the state after it allows. True if there were any. */
  apply(index: number, state: number): boolean {
    const { occupants, trail } = this;
    const length = trail.push(index);
    if (state === this.state) return false;
    this.state = state;
    for (let slot = 0; slot < occupants.length; slot++)
      if (occupants[slot]! >= 0 && this.isOwed(slot)) this.tryAsObserver(occupants[slot]!, slot);
    return trail.length > length;
  }

  /** Moves on to the next return that forces a decision; false at the end of the history. */
  moveToForcedReturn(): boolean {
    const { events, slots } = this.timeline;
    const { occupants } = this;
    for (; this.position < events.length; this.position++) {
      const event = events[this.position]!;
      const slot = slots[event < 0 ? ~event : event]!;
      if (event < 0) {
        if (this.isOwed(slot)) return true;
        this.setOwed(slot, true);
        occupants[slot] = -1;
      } else if (slot < occupants.length) {
        occupants[slot] = event;
        this.tryAsObserver(event, slot);
      }
    }
    return false;
  }

  private tryAsObserver(index: number, slot: number): void {
    const { isObserver, findsIdle, table } = this.problem;
    if (isObserver[index] && table.step(this.state, index) !== ILLEGAL) this.setOwed(slot, false);
    else if (findsIdle && !this.isOptional(slot) && table.step(this.state, index) === this.state)
      this.bits[this.idleFrom + (slot >>> 5)]! |= 1 << (slot & 31);
    else return;
    this.trail.push(index);
  }
}
