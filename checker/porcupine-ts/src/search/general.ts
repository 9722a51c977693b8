/**
 * The search for any model: just-in-time linearization (Wing and Gong 1993; Lowe, "Testing for linearizability", 2017) with memoization.
 *
 * Walk the events in order. A call opens an operation. No decision is needed until an operation returns that has not been linearized. Then
 * some sequence of open operations, ending with that one, takes effect. This loses no linearization: each operation can be delayed until
 * just before the first return that forces it, either its own or that of a later operation in the order. A configuration is therefore an
 * event, a state, and one bit per slot for whether its open operation is linearized. Failed configurations are never retried.
 *
 * Greedy observers: an open operation that never changes the state is linearized as soon as the state allows it. In any linearization that
 * has it later, it can be moved here without affecting the others.
 *
 * Same effect, earliest deadline: among open operations that are interchangeable in every state, only the one that returns first is tried.
 * If a linearization has another one first, the two can be swapped. Operations that never return come last, in call order, so that they are
 * used only when needed.
 *
 * No idle steps: an operation that never returns is not tried where it would leave the state as it is. Leaving it open allows all the same.
 */

import type { Model } from '../model.ts';
import type { Timeline } from '../timeline.ts';
import {
  type DeadEndCheck,
  FINE,
  lostBy,
  type OpenSlots,
  type Relaxation,
  type Search,
  type SearchStatus,
} from './search.ts';
import { ConfigurationSet } from './seen.ts';
import { ILLEGAL, StepTable } from './steps.ts';

export const GENERAL_METHOD = 'just-in-time search';

/** Layout of a choice point in `frames`: these words, then the saved `done`. */
const POSITION = 0;
const STATE = 1;
const TRAIL = 2;
/** The next candidate: SKIP, 0 for the returning operation, then slot + 1. A second round covers those that lead to the lost state. */
const CURSOR = 3;
const HEADER = 4;
/** Cursor of a choice point at which the returning operation may be left out. */
const SKIP = -1;

const POLL_EVERY_COMPARISONS = 10_000;

const UNKNOWN = 0;
const NO_EFFECT = -1;

export const generalSearch = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  relaxation: Relaxation<S> = {},
  deadEnds: DeadEndCheck<S> | null = null,
  method = GENERAL_METHOD,
): Search => new GeneralSearch(model, timeline, relaxation, deadEnds, method);

class GeneralSearch<S, I, O> implements Search, OpenSlots {
  readonly method: string;
  steps = 0;
  furthestEvent = 0;
  /** The operation in each slot, -1 for none. */
  readonly occupants: Int32Array;
  private readonly model: Model<S, I, O>;
  private readonly timeline: Timeline<I, O>;
  private readonly deadEnds: DeadEndCheck<S> | null;
  private readonly optional: Uint8Array | null;
  private readonly table: StepTable<S, I, O>;
  private readonly isObserver: readonly (boolean | undefined)[];
  /** Each operation's effect id; UNKNOWN until first needed. */
  private readonly effects: Int32Array;
  private readonly effectIds = new Map<string, number>();

  // The current configuration, and the operations linearized to reach it.
  private position = 0;
  private state: number;
  private readonly done: Int32Array;
  private readonly words: number;
  private readonly trail: number[] = [];

  /** Choice points: configurations on the way here whose other candidates are still to be tried. */
  private readonly frames: number[] = [];
  private frameCount = 0;
  private readonly frameWords: number;
  /** Configurations that failed, as records of a position, a state and the words of `done`. */
  private readonly failed: ConfigurationSet;
  private readonly record: Int32Array;
  private status: SearchStatus = 'more';
  /** Whether the search was interrupted partway through the latest choice point. */
  private isPaused = false;
  private untilPoll = POLL_EVERY_COMPARISONS;

  constructor(
    model: Model<S, I, O>,
    timeline: Timeline<I, O>,
    relaxation: Relaxation<S>,
    deadEnds: DeadEndCheck<S> | null,
    method: string,
  ) {
    const { operations, slotCount } = timeline;
    this.method = method;
    this.model = model;
    this.timeline = timeline;
    this.deadEnds = deadEnds;
    this.optional = relaxation.optional ?? null;
    this.table = new StepTable(model, timeline);
    this.isObserver = operations.map(({ input, output }) => model.observes?.(input, output));
    this.effects = new Int32Array(model.effect === undefined ? 0 : operations.length);
    this.words = (slotCount + 31) >>> 5;
    this.state = this.table.numberOf(relaxation.initial === undefined ? model.init() : relaxation.initial);
    this.done = new Int32Array(this.words);
    this.occupants = new Int32Array(slotCount).fill(-1);
    this.frameWords = HEADER + this.words;
    this.record = new Int32Array(2 + this.words);
    this.failed = new ConfigurationSet(this.record.length);
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    this.table.begin(interrupted);
    for (let spent = 0; this.status === 'more' && spent < budget && !this.table.mustStop; spent++) {
      this.steps++;
      if (!this.isPaused && !this.moveToForcedReturn()) this.status = 'pass';
      else {
        if (this.position > this.furthestEvent) this.furthestEvent = this.position;
        if (!this.isPaused && !this.failed.has(this.currentRecord())) this.pushFrame();
        if (!this.chooseNext()) this.status = 'violation';
      }
    }
    return this.status;
  }

  linearization(): readonly number[] {
    return this.trail;
  }

  get memoryBytes(): number {
    return this.failed.memoryBytes + this.table.memoryBytes + 8 * (this.frames.length + this.trail.length);
  }

  isOwed(slot: number): boolean {
    return (this.done[slot >>> 5]! & (1 << (slot & 31))) === 0;
  }

  private linearize(index: number): void {
    const slot = this.timeline.slots[index]!;
    this.done[slot >>> 5]! |= 1 << (slot & 31);
    this.trail.push(index);
  }

  private observeIfAllowed(index: number): void {
    if (this.isObserver[index] && this.table.step(this.state, index) !== ILLEGAL) this.linearize(index);
  }

  /** Moves on to the next return that forces a decision; false at the end of the history. */
  private moveToForcedReturn(): boolean {
    const { events, slots } = this.timeline;
    const { occupants, done } = this;
    for (; this.position < events.length; this.position++) {
      const event = events[this.position]!;
      if (event >= 0) {
        occupants[slots[event]!] = event;
        this.observeIfAllowed(event);
        continue;
      }
      const slot = slots[~event]!;
      if (this.isOwed(slot)) return true;
      done[slot >>> 5]! &= ~(1 << (slot & 31));
      occupants[slot] = -1;
    }
    return false;
  }

  private pushFrame(): void {
    const { frameWords, words, done } = this;
    let offset = this.frameCount++ * frameWords;
    const { frames } = this;
    const forced = ~this.timeline.events[this.position]!;
    frames[offset + POSITION] = this.position;
    frames[offset + STATE] = this.state;
    frames[offset + TRAIL] = this.trail.length;
    frames[offset + CURSOR] = this.optional !== null && this.optional[forced] === 1 ? SKIP : 0;
    offset += HEADER;
    for (let word = 0; word < words; word++) frames[offset++] = done[word]!;
  }

  /** Tries the next candidate of the latest choice point, backtracking as needed. May pause. False if no candidate is left. */
  private chooseNext(): boolean {
    while (this.frameCount > 0) {
      this.restoreTopFrame();
      this.isPaused = false;
      if (this.tryNextCandidate() || this.isPaused) return true;
      this.failed.add(this.currentRecord());
      this.frameCount--;
    }
    return false;
  }

  private restoreTopFrame(): void {
    const { frames, occupants, done, words } = this;
    const { events, slots } = this.timeline;
    let offset = (this.frameCount - 1) * this.frameWords;
    const target = frames[offset + POSITION]!;
    while (this.position > target) {
      const event = events[--this.position]!;
      if (event >= 0) occupants[slots[event]!] = -1;
      else occupants[slots[~event]!] = ~event;
    }
    this.state = frames[offset + STATE]!;
    this.trail.length = frames[offset + TRAIL]!;
    offset += HEADER;
    for (let word = 0; word < words; word++) done[word] = frames[offset++]!;
  }

  private currentRecord(): Int32Array {
    const { record, done, words } = this;
    record[0] = this.position;
    record[1] = this.state;
    for (let word = 0; word < words; word++) record[2 + word] = done[word]!;
    return record;
  }

  /** Whether another open operation has the same effect and returns earlier. If neither returns, the earlier call wins. */
  private hasBetterTwin(index: number): boolean {
    const { effects, occupants, optional } = this;
    const { returns, slotCount } = this.timeline;
    if (effects.length === 0) return false;
    for (let slot = 0; slot < slotCount; slot++) {
      const other = occupants[slot]!;
      if (other < 0 || other === index || !this.isOwed(slot)) continue;
      const isEarlier = returns[other]! < returns[index]! || (returns[other] === returns[index] && other < index);
      if (!isEarlier || (optional !== null && optional[other] !== optional[index])) continue;
      const effect = this.effectOf(index);
      if (effect === NO_EFFECT) return false;
      if (this.effectOf(other) === effect) return true;
    }
    return false;
  }

  private effectOf(index: number): number {
    const { effects, effectIds } = this;
    if (effects[index] === UNKNOWN) {
      const { input, output } = this.timeline.operations[index]!;
      const effect = this.model.effect!(input, output);
      if (effect !== undefined && !effectIds.has(effect)) effectIds.set(effect, effectIds.size + 1);
      effects[index] = effect === undefined ? NO_EFFECT : effectIds.get(effect)!;
    }
    return effects[index]!;
  }

  /**
   * Linearizes the next candidate of the latest choice point. False if none is left or the search was interrupted between candidates.
   * Candidates that lead to the lost state (see DeadEndCheck) come last.
   */
  private tryNextCandidate(): boolean {
    const { slotCount, slots, events } = this.timeline;
    const { frames, occupants, done } = this;
    const at = (this.frameCount - 1) * this.frameWords + CURSOR;
    const forced = ~events[this.position]!;
    if (frames[at] === SKIP) {
      frames[at] = 0;
      done[slots[forced]! >>> 5]! |= 1 << (slots[forced]! & 31);
      return true;
    }
    const perRound = slotCount + 1;
    const end = this.deadEnds?.lost === undefined ? perRound : 2 * perRound;
    while (frames[at]! < end) {
      // Each candidate is compared with all open operations, so a single choice can be slow enough to need polling.
      this.untilPoll -= slotCount;
      if (this.untilPoll < 0) {
        this.untilPoll = POLL_EVERY_COMPARISONS;
        if (this.table.poll()) {
          this.isPaused = true;
          return false;
        }
      }
      const cursor = frames[at]!++;
      const isLastRound = cursor >= perRound;
      const turn = isLastRound ? cursor - perRound : cursor;
      const slot = turn === 0 ? slots[forced]! : turn - 1;
      const index = occupants[slot]!;
      if (index < 0 || !this.isOwed(slot) || (index === forced && turn > 0)) continue;
      // An observer that is not linearized yet is not allowed in this state.
      if (this.isObserver[index]) continue;
      const next = this.table.step(this.state, index);
      if (next === this.state && this.neverReturns(index)) continue;
      if (next !== ILLEGAL && this.take(index, slot, next, isLastRound)) return true;
    }
    return false;
  }

  /** Linearizes the operation, unless it leads to a dead end, has a better equivalent, or belongs to the other round. */
  private take(index: number, slot: number, next: number, isLastRound: boolean): boolean {
    const { deadEnds, table } = this;
    this.linearize(index);
    const obstacle = deadEnds === null ? FINE : deadEnds.of(table.stateOf(next), this.position, this);
    const loses = obstacle < FINE && deadEnds?.lost !== undefined;
    const isWasted = loses && this.neverReturns(index) && deadEnds.canStandInForLost?.(table.stateOf(this.state));
    if (loses && isLastRound) this.furthestEvent = Math.max(this.furthestEvent, lostBy(obstacle));
    if (obstacle > FINE || loses !== isLastRound || isWasted || this.hasBetterTwin(index)) {
      if (obstacle > this.furthestEvent) this.furthestEvent = obstacle;
      this.trail.pop();
      this.done[slot >>> 5]! &= ~(1 << (slot & 31));
      return false;
    }
    this.moveTo(loses ? table.numberOf(deadEnds!.lost!) : next);
    return true;
  }

  private neverReturns(index: number): boolean {
    return this.timeline.returns[index] === this.timeline.events.length;
  }

  /** Changes the state and linearizes the observers that the new state allows. */
  private moveTo(state: number): void {
    if (state === this.state) return;
    const { occupants } = this;
    this.state = state;
    for (let slot = 0; slot < occupants.length; slot++)
      if (occupants[slot]! >= 0 && this.isOwed(slot)) this.observeIfAllowed(occupants[slot]!);
  }
}
