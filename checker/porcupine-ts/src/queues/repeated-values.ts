/**
 * FIFO queues with repeated values, searched in queue order instead of time order. In time order, two misordered puts
 * are detected only when their values come out, after everything in between has been tried. This search builds an order
 * value by value, choosing the i-th put together with the takes and peeks ("readers") that see its value. Sound and
 * complete, even with unknown outputs.
 *
 * Time is counted in gaps, as in spans.ts: an operation called at event c that returns at event r takes effect in one
 * of the gaps c + 1 … r. Let each take effect as early as possible. The i-th put then takes effect at P, the maximum c
 * + 1 of the puts so far. A reader of its value takes effect at S, the maximum of P and the c + 1 of the readers so
 * far. A reader that found nothing takes effect between two values, at S, and the next put no earlier. The order is
 * valid if no required operation misses its return: P must not pass the first return of a remaining put, and S must not
 * pass the first return of a remaining reader. So a put is a candidate only if it was called before the former return,
 * and a reader only if it was called before the latter.
 *
 * Of two equivalent candidates, only the one that returns first is tried, unless its later call would delay something.
 * Proof: swap the two in an order that has the other first; nothing then takes effect later than before.
 *
 * A failed configuration is memoized as those two returns, P, S, the front value, and one bit per operation that took
 * effect and is still open at P (puts) or S (readers). This determines the rest. Operations called later have not taken
 * effect, because P and S are no earlier than any that has. Operations that returned earlier either have taken effect
 * or no longer can.
 *
 * An `optional` operation may take effect until P or S passes its return. It cannot replace a required one.
 */

import type { Value } from '../model.ts';
import { ConfigurationSet } from '../search/configuration-set.ts';
import { findCallPositions } from '../search/decide.ts';
import { EventList } from '../search/event-list.ts';
import type { Search, SearchStatus } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import {
  type ContainerInput,
  insertPlacements,
  mergeByGap,
  NONE,
  NOTHING,
  numberValues,
  type Placement,
  UNKNOWN,
} from './spans.ts';

/** A put (or NONE), and the take or peek that sees the front value or finds nothing. */
interface Move {
  readonly put: number;
  readonly reader: number;
}

/** A choice point: its candidate moves, and the state to restore when a move is undone. */
interface Frame {
  readonly moves: readonly Move[];
  next: number;
  readonly putMoment: number;
  readonly seenMoment: number;
  readonly front: number;
}

const FRAME_BYTES = 200;

/**
 * @param optional flags the operations that may take effect within their interval, with their recorded output, or not
 * at all
 */
export const createRepeatedQueueSearch = (
  timeline: Timeline<ContainerInput, Value>,
  optional: Uint8Array | null = null,
): Search | null => new RepeatedQueueSearch(timeline, optional);

class RepeatedQueueSearch implements Search {
  readonly method = 'search in the order of the queue';
  steps = 0;
  furthestEvent = 0;
  private readonly timeline: Timeline<ContainerInput, Value>;
  private readonly calls: Int32Array;
  /** Each operation's value number, as assigned by `numberValues`. */
  private readonly values: Int32Array;
  /** Flags of operations that may be left out; null if there are none. */
  private readonly optional: Uint8Array | null;
  private readonly end: number;
  /** Tracks the operations that have not taken effect: all their calls, and the returns of those that are required. */
  private readonly putCalls: EventList;
  private readonly putReturns: EventList;
  private readonly readerCalls: EventList;
  private readonly readerReturns: EventList;
  /** P and S in the comment at the top. */
  private putMoment = 0;
  private seenMoment = 0;
  /** The value at the front, put but not yet taken; NONE if there is none. */
  private front = NONE;
  private readonly frames: Frame[] = [];
  private readonly failed: ConfigurationSet;
  private readonly record: Int32Array;
  private readonly words: number;
  /**
   * For each slot (a number that no two concurrent operations share), the latest put and the latest reader that took
   * effect. `latestBefore` keeps the entry that each operation replaced.
   */
  private readonly putsLatest: Int32Array;
  private readonly readersLatest: Int32Array;
  private readonly latestBefore: Int32Array;
  private status: SearchStatus = 'more';

  constructor(timeline: Timeline<ContainerInput, Value>, optional: Uint8Array | null) {
    const { events, operations, slotCount } = timeline;
    const end = events.length;
    this.timeline = timeline;
    this.values = numberValues(operations);
    this.optional = optional;
    this.end = end;
    this.calls = findCallPositions(timeline);
    this.putCalls = new EventList(end);
    this.putReturns = new EventList(end);
    this.readerCalls = new EventList(end);
    this.readerReturns = new EventList(end);
    for (let at = 0; at < end; at++) {
      // Event i is the call of operation i, and ~i is its return.
      const index = events[at]! < 0 ? ~events[at]! : events[at]!;
      const { f } = operations[index]!.input;
      // A peek with an unknown output fits anywhere.
      if (f === 'peek' && this.values[index] === UNKNOWN) continue;
      const [calls, returns] = f === 'put' ? [this.putCalls, this.putReturns] : [this.readerCalls, this.readerReturns];
      if (events[at]! >= 0) calls.append(at);
      else if (!this.isOptional(index)) returns.append(at);
    }
    this.words = (slotCount + 31) >>> 5;
    this.putsLatest = new Int32Array(slotCount).fill(NONE);
    this.readersLatest = new Int32Array(slotCount).fill(NONE);
    this.latestBefore = new Int32Array(operations.length);
    this.record = new Int32Array(HEADER_WORDS + 2 * this.words);
    this.failed = new ConfigurationSet(this.record.length);
    this.frames.push(this.createFrame());
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    for (let spent = 0; this.status === 'more' && spent < budget; spent++) {
      if (interrupted()) break;
      if (this.readerReturns.first() === this.end) this.status = 'pass';
      else this.step();
    }
    return this.status;
  }

  private step(): void {
    const frame = this.frames[this.frames.length - 1]!;
    const move = frame.moves[frame.next++];
    if (move !== undefined) {
      this.steps++;
      this.applyMove(move);
      if (this.isHopeless(move)) this.undo(move, frame);
      else this.frames.push(this.createFrame());
      return;
    }
    this.fillRecord();
    this.failed.add(this.record);
    this.frames.pop();
    const before = this.frames[this.frames.length - 1];
    if (before === undefined) this.status = 'violation';
    else this.undo(before.moves[before.next - 1]!, before);
  }

  private createFrame(): Frame {
    const { putMoment, seenMoment, front } = this;
    const blocked = Math.max(this.firstReturn(this.putReturns), this.firstReturn(this.readerReturns));
    if (blocked > this.furthestEvent) this.furthestEvent = blocked;
    return { moves: this.listMoves(), next: 0, putMoment, seenMoment, front };
  }

  private firstReturn(returns: EventList): number {
    return returns.first() === this.end ? 0 : returns.first();
  }

  /** Whether the move made an operation miss its return, or reached a configuration that has already failed. */
  private isHopeless({ put, reader }: Move): boolean {
    const { putMoment, seenMoment } = this;
    const { returns } = this.timeline;
    if (putMoment > this.putReturns.first() || seenMoment > this.readerReturns.first()) return true;
    if (seenMoment > returns[reader]! || (put !== NONE && putMoment > returns[put]!)) return true;
    this.fillRecord();
    return this.failed.has(this.record);
  }

  private applyMove({ put, reader }: Move): void {
    const { calls, values, timeline } = this;
    if (put !== NONE) {
      this.putMoment = Math.max(this.putMoment, calls[put]! + 1);
      this.front = values[put]!;
      this.markLinearized(put, this.putCalls, this.putReturns, this.putsLatest);
    }
    this.seenMoment = Math.max(this.seenMoment, calls[reader]! + 1);
    if (this.front === NONE) this.putMoment = Math.max(this.putMoment, this.seenMoment);
    else this.seenMoment = Math.max(this.seenMoment, this.putMoment);
    if (timeline.operations[reader]!.input.f === 'take') this.front = NONE;
    this.markLinearized(reader, this.readerCalls, this.readerReturns, this.readersLatest);
  }

  private undo({ put, reader }: Move, before: Frame): void {
    this.unmarkLinearized(reader, this.readerCalls, this.readerReturns, this.readersLatest);
    if (put !== NONE) this.unmarkLinearized(put, this.putCalls, this.putReturns, this.putsLatest);
    this.putMoment = before.putMoment;
    this.seenMoment = before.seenMoment;
    this.front = before.front;
  }

  private markLinearized(index: number, calls: EventList, returns: EventList, latest: Int32Array): void {
    calls.remove(this.calls[index]!);
    if (!this.isOptional(index)) returns.remove(this.timeline.returns[index]!);
    const slot = this.timeline.slots[index]!;
    this.latestBefore[index] = latest[slot]!;
    latest[slot] = index;
  }

  private unmarkLinearized(index: number, calls: EventList, returns: EventList, latest: Int32Array): void {
    latest[this.timeline.slots[index]!] = this.latestBefore[index]!;
    if (!this.isOptional(index)) returns.restore(this.timeline.returns[index]!);
    calls.restore(this.calls[index]!);
  }

  private isOptional(index: number): boolean {
    return this.optional !== null && this.optional[index] === 1;
  }

  /** Sets a bit for each operation that has taken effect and is still open at `moment`. */
  private fillOpen(latest: Int32Array, moment: number, word: number): void {
    const { record, words } = this;
    const { returns } = this.timeline;
    record.fill(0, HEADER_WORDS + word, HEADER_WORDS + word + words);
    for (let slot = 0; slot < latest.length; slot++)
      if (latest[slot] !== NONE && returns[latest[slot]!]! >= moment)
        record[HEADER_WORDS + word + (slot >>> 5)]! |= 1 << (slot & 31);
  }

  private fillRecord(): void {
    const { record } = this;
    this.fillOpen(this.putsLatest, this.putMoment, 0);
    this.fillOpen(this.readersLatest, this.seenMoment, this.words);
    record[0] = this.putReturns.first();
    record[1] = this.readerReturns.first();
    record[2] = this.putMoment;
    record[3] = this.seenMoment;
    record[4] = this.front;
  }

  /**
   * The possible next moves: a reader of the front value, a reader that found nothing, or a new put with a reader of
   * its value.
   */
  private listMoves(): readonly Move[] {
    const { values, front, calls } = this;
    const { returns } = this.timeline;
    const before = this.readerReturns.first();
    const readers = this.listCandidates(this.readerCalls, before, this.seenMoment);
    const moves: Move[] = [];
    if (front !== NONE) {
      for (const reader of readers)
        if (values[reader] === front || values[reader] === UNKNOWN) moves.push({ put: NONE, reader });
    } else {
      // An unreturned take is never tried on an empty queue, since it can simply be left out.
      for (const reader of readers)
        if (values[reader] === NOTHING || (values[reader] === UNKNOWN && returns[reader]! < this.end))
          moves.push({ put: NONE, reader });
      // Skip puts called after the first return of a remaining reader: their values would be seen too late.
      for (const put of this.listCandidates(this.putCalls, Math.min(this.putReturns.first(), before), this.putMoment)) {
        const seen = Math.max(this.seenMoment, this.putMoment, calls[put]! + 1);
        // An optional reader may return too early to see this value, and must not then prune the other readers.
        const inTime = this.optional === null ? readers : this.listCandidates(this.readerCalls, before, seen);
        for (const reader of inTime)
          if (values[reader] === values[put] || values[reader] === UNKNOWN) moves.push({ put, reader });
      }
    }
    return moves.length < 2 ? moves : moves.sort((a, b) => this.sortKeyOf(a) - this.sortKeyOf(b));
  }

  /**
   * Sort key: known outputs, then unknown outputs, then unreturned readers; within each group, earliest return first.
   */
  private sortKeyOf({ put, reader }: Move): number {
    const { returns } = this.timeline;
    const first = Math.min(returns[reader]!, put === NONE ? this.end : returns[put]!);
    if (this.values[reader] !== UNKNOWN) return first;
    return first + (returns[reader]! < this.end ? 1 : 2) * (this.end + 1);
  }

  /** Lists the operations called before event `before`, in call order. Skips any that another operation can replace. */
  private listCandidates(calls: EventList, before: number, moment: number): readonly number[] {
    const { events, returns } = this.timeline;
    const found: number[] = [];
    for (let at = calls.first(); at < before; at = calls.next[at]!) {
      const index = events[at]!;
      if (returns[index]! < moment || found.some((other) => this.canReplace(other, index))) continue;
      // This operation was called later, which does not matter if the call precedes `moment`.
      const other = found.findIndex((candidate) => this.canReplace(index, candidate));
      if (other >= 0 && at < moment) found[other] = index;
      else found.push(index);
    }
    return found;
  }

  /** Whether `candidate` has the same effect as `other`, returns no later, and is required if `other` is. */
  private canReplace(candidate: number, other: number): boolean {
    const { operations, returns } = this.timeline;
    if (this.values[candidate] !== this.values[other] || operations[candidate]!.input.f !== operations[other]!.input.f)
      return false;
    return returns[candidate]! <= returns[other]! && (!this.isOptional(candidate) || this.isOptional(other));
  }

  linearization(): readonly number[] {
    const { calls, timeline } = this;
    const puts: Placement[] = [];
    const readers: Placement[] = [];
    /** Increases after each empty result, so that a later put in the same gap cannot be ordered before it. */
    let base = 0;
    for (let at = 0; at + 1 < this.frames.length; at++) {
      const { moves, next, front } = this.frames[at]!;
      const { put, reader } = moves[next - 1]!;
      const after = this.frames[at + 1]!;
      if (put !== NONE) puts.push({ index: put, gap: base + after.putMoment });
      readers.push({ index: reader, gap: base + after.seenMoment });
      if (put === NONE && front === NONE) base += this.end + 1;
    }
    const mustReturn = (index: number): boolean => timeline.returns[index]! < this.end && !this.isOptional(index);
    // Puts of values that nobody saw come last.
    for (let at = this.putCalls.first(), moment = this.putMoment; at < this.end; at = this.putCalls.next[at]!) {
      const index = timeline.events[at]!;
      moment = Math.max(moment, calls[index]! + 1);
      if (mustReturn(index)) puts.push({ index, gap: base + moment });
    }
    const unknownPeeks: Placement[] = [];
    for (const [index, { input }] of timeline.operations.entries())
      if (input.f === 'peek' && this.values[index] === UNKNOWN && mustReturn(index))
        unknownPeeks.push({ index, gap: calls[index]! + 1 });
    return insertPlacements(calls, mergeByGap(puts, readers), unknownPeeks);
  }

  get memoryBytes(): number {
    return this.failed.memoryBytes + this.frames.length * FRAME_BYTES;
  }
}

/** Number of words in a record before the slot bits. */
const HEADER_WORDS = 5;
