/**
 * Just-in-time linearization (Wing and Gong 1993; Lowe, "Testing for linearizability", 2017) with memoization.
 *
 * Walk the events in order. A call opens an operation. No decision is needed until an operation returns that has not
 * been linearized. Then some sequence of open operations, ending with that one, takes effect. This loses no
 * linearization: each operation can be delayed until just before the first return that forces it, either its own or
 * that of a later operation in the order. Failed configurations are never retried.
 *
 * Same effect, earliest deadline: among open operations that are interchangeable in every state, only the one that
 * returns first is tried. If a linearization has another one first, the two can be swapped.
 *
 * Operations that never return are tried only after the others have failed. A sequence of them that precedes the next
 * returning operation is a "detour" (`unreturned/detours.ts`), and the `Supply` counts how many of each kind are left.
 *
 * A model may add a lookahead (`DeadEndCheck`). It prunes states that cannot get past a later return, and merges all
 * states that are overwritten before anyone reads them into one "lost" state.
 */

import { Configuration } from './configuration.ts';
import { ConfigurationSet } from './configuration-set.ts';
import type { SearchProblem } from './problem.ts';
import { lostBy, NO_DEAD_END, type Search, type SearchStatus } from './search.ts';
import { ILLEGAL } from './step-table.ts';
import { appendDetour, canPostponeLast, createEmptyDetour, DETOUR_BYTES, type Detour } from './unreturned/detours.ts';
import type { Supply } from './unreturned/supply.ts';
import { Visits } from './unreturned/visits.ts';

/** Layout of a choice point in `frames`: these words, then the configuration's record. */
const TRAIL = 0;
/** The next candidate: SKIP, 0 for the returning operation, then slot + 1, then the kinds of unreturned operations. */
const CURSOR = 1;
const ROUND = 2;
/** Positions in `detours`: the choice point's empty detour, and the one that the candidates follow now. */
const FIRST_DETOUR = 3;
const DETOUR = 4;
const HEADER = 5;
/** Cursor of a choice point at which the returning operation may be left out. */
const SKIP = -1;
/** Values of ROUND. Returning operations that lead to the lost state are put off to a second round. */
const ONLY_ROUND = 0;
const FIRST_ROUND = 1;
const LOST_ROUND = 2;

const POLL_EVERY_COMPARISONS = 10_000;

export class JustInTimeSearch<S, I, O> implements Search {
  readonly method: string;
  steps = 0;
  furthestEvent = 0;
  longestDetour = 0;
  private readonly problem: SearchProblem<S, I, O>;
  private readonly supply: Supply | null;
  private readonly current: Configuration<S, I, O>;

  /** Choice points: configurations on the way here whose other candidates are still to be tried. */
  private readonly frames: number[] = [];
  private readonly frameWords: number;
  /** The offset of the latest choice point; negative if there is none. */
  private top: number;
  /** The detours of all choice points, those of the latest last. */
  private readonly detours: Detour[] = [];
  /** Configurations that failed, or that a waiting detour leads to. */
  private readonly seen: ConfigurationSet | Visits;
  private status: SearchStatus = 'more';
  /** Whether the last step ended partway through the latest choice point. */
  private isPaused = false;
  private untilPoll = POLL_EVERY_COMPARISONS;

  /** @param supply null if no unreturned operation matters */
  constructor(problem: SearchProblem<S, I, O>, supply: Supply | null, visitsMax = Number.POSITIVE_INFINITY) {
    this.method = problem.method;
    this.problem = problem;
    this.supply = supply;
    this.current = new Configuration(problem, supply);
    const words = this.current.encode().length;
    this.frameWords = HEADER + words;
    this.top = -this.frameWords;
    this.seen = supply === null ? new ConfigurationSet(words) : new Visits(words, supply, visitsMax);
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    const { current } = this;
    const { table } = this.problem;
    table.begin(interrupted);
    for (let spent = 0; this.status === 'more' && spent < budget && !table.mustStop; spent++) {
      this.steps++;
      if (!this.isPaused && !current.moveToForcedReturn()) this.status = 'pass';
      else {
        this.recordProgress(current.position);
        if (!this.isPaused && !current.isCoveredBy(this.seen)) this.pushFrame();
        if (!this.chooseNext()) this.status = 'violation';
      }
    }
    return this.status;
  }

  linearization(): readonly number[] {
    return this.current.order();
  }

  get isExhaustive(): boolean {
    return !(this.seen instanceof Visits) || this.seen.isExhaustive;
  }

  get memoryBytes(): number {
    return this.ownBytes + this.problem.table.memoryBytes;
  }

  get ownBytes(): number {
    const { seen, frames, current, detours } = this;
    return seen.memoryBytes + 8 * (frames.length + current.trail.length) + DETOUR_BYTES * detours.length;
  }

  private recordProgress(event: number): void {
    if (event > this.furthestEvent) this.furthestEvent = event;
  }

  /**
   * The slot of the operation that returns now. Each open operation occupies one, and is "owed" until it is linearized.
   */
  private forcedSlot(): number {
    const { slots, events } = this.problem.timeline;
    return slots[~events[this.current.position]!]!;
  }

  private pushFrame(): void {
    this.top += this.frameWords;
    const { frames, top, current, detours, supply } = this;
    const record = current.encode();
    frames[top + TRAIL] = current.trail.length;
    frames[top + CURSOR] = current.isOptional(this.forcedSlot()) ? SKIP : 0;
    frames[top + ROUND] = ONLY_ROUND;
    frames[top + FIRST_DETOUR] = detours.length;
    frames[top + DETOUR] = detours.length;
    for (let word = 0; word < record.length; word++) frames[top + HEADER + word] = record[word]!;
    if (supply === null) return;
    detours.push(createEmptyDetour(current.state, supply.spent));
    // A detour may lead back here, so this cannot wait until the configuration has failed.
    this.seen.add(record);
  }

  /** Tries the next candidate of the latest choice point, backtracking as needed. May pause. False if none is left. */
  private chooseNext(): boolean {
    const { frames, detours } = this;
    this.isPaused = false;
    while (this.top >= 0) {
      const { top } = this;
      if (this.tryNextCandidate(this.restoreTopFrame())) return true;
      frames[top + CURSOR] = 0;
      if (++frames[top + DETOUR]! < detours.length) continue;
      frames[top + DETOUR] = frames[top + FIRST_DETOUR]!;
      if (++frames[top + ROUND]! === LOST_ROUND) continue;
      if (this.supply === null) this.seen.add(this.current.encode());
      while (detours.length > frames[top + FIRST_DETOUR]!) detours.pop();
      this.top -= this.frameWords;
    }
    return false;
  }

  /** Goes to the end of the latest choice point's current detour, and returns that detour. */
  private restoreTopFrame(): Detour | null {
    const { frames, top, current, supply } = this;
    current.restore(frames, top + HEADER, frames[top + TRAIL]!);
    if (supply === null) return null;
    const detour = this.detours[frames[top + DETOUR]!]!;
    current.state = detour.state;
    appendDetour(current.trail, detour);
    supply.restore(detour.spent);
    return detour;
  }

  /** Takes a candidate or pauses. False if this round has none left after this detour. */
  private tryNextCandidate(detour: Detour | null): boolean {
    const { frames, top, current } = this;
    const forced = this.forcedSlot();
    if (frames[top + CURSOR] === SKIP) {
      frames[top + CURSOR] = 0;
      current.settle(forced);
      return true;
    }
    const isLostRound = frames[top + ROUND] === LOST_ROUND;
    const firstKind = current.occupants.length + 1;
    const end = firstKind + (isLostRound ? 0 : (this.supply?.kinds.length ?? 0));
    while (frames[top + CURSOR]! < end) {
      // Each candidate is compared with all open operations, so a single choice can be slow enough to need polling.
      this.untilPoll -= firstKind;
      if (this.untilPoll < 0) {
        this.untilPoll = POLL_EVERY_COMPARISONS;
        this.problem.table.poll();
      }
      const cursor = frames[top + CURSOR]!++;
      if (cursor === forced + 1) continue;
      const isTaken =
        cursor < firstKind
          ? this.takeReturning(cursor === 0 ? forced : cursor - 1, detour, isLostRound)
          : this.takeUnreturned(cursor - firstKind, detour!);
      if (isTaken) return true;
      this.isPaused = this.problem.table.mustStop;
      if (this.isPaused) return true;
    }
    return false;
  }

  /** Linearizes an operation, unless it leads to a dead end, has a better equivalent, or belongs to the other round. */
  private takeReturning(slot: number, detour: Detour | null, isLostRound: boolean): boolean {
    const { current } = this;
    const { table, deadEnds, isObserver } = this.problem;
    const index = current.occupants[slot]!;
    // Observers (read-only operations) are linearized as soon as they are legal, so one that is still owed is illegal
    // here.
    if (index < 0 || !current.isOwed(slot) || isObserver[index]) return false;
    const next = table.step(current.state, index);
    if (next === ILLEGAL) return false;
    const isOptional = current.isOptional(slot);
    if (isOptional && next === current.state) return false;
    if (detour !== null && canPostponeLast(table, detour, index, next)) return false;
    current.setOwed(slot, false);
    const lookahead = this.lookAhead(next);
    current.setOwed(slot, true);
    const leadsToLost = lookahead < NO_DEAD_END;
    if (leadsToLost && !isLostRound) this.frames[this.top + ROUND] = FIRST_ROUND;
    if (lookahead > NO_DEAD_END || leadsToLost !== isLostRound) return false;
    if (leadsToLost) this.recordProgress(lostBy(lookahead));
    const gainsNothing = leadsToLost && isOptional && this.isAsGoodAsLost();
    if (gainsNothing || this.hasEarlierEquivalent(index, isOptional)) return false;
    current.settle(slot);
    current.apply(index, leadsToLost ? table.numberOf(deadEnds!.lost!) : next);
    return true;
  }

  /** Extends the detour. If an observer can follow, the search goes on from there; otherwise the new detour waits. */
  private takeUnreturned(kind: number, detour: Detour): boolean {
    const { current, seen } = this;
    const { table, deadEnds } = this.problem;
    const supply = this.supply!;
    if (!supply.canSpend(kind, current.position)) return false;
    const index = supply.kinds[kind]!.members[0]!;
    let next = table.step(current.state, index);
    if (next === ILLEGAL || next === current.state) return false;
    // The shorter detour has already been extended to the same state.
    if (detour.prefix !== null && table.step(detour.prefix.state, index) === next) return false;
    const lookahead = this.lookAhead(next);
    if (lookahead < NO_DEAD_END) {
      this.recordProgress(lostBy(lookahead));
      if (this.isAsGoodAsLost()) return false;
      next = table.numberOf(deadEnds!.lost!);
    }
    if (lookahead > NO_DEAD_END || this.hasEarlierEquivalent(index, false)) return false;
    supply.spend(kind);
    if (current.apply(index, next)) return true;
    if (current.isCoveredBy(seen)) {
      current.trail.pop();
      current.state = detour.state;
      supply.restore(detour.spent);
      return false;
    }
    seen.add(current.encode());
    this.detours.push({ state: next, spent: supply.spent, length: detour.length + 1, last: index, prefix: detour });
    this.longestDetour = Math.max(this.longestDetour, detour.length + 1);
    this.isPaused = true;
    return true;
  }

  /**
   * Returns NO_DEAD_END, a greater number (the event that cannot be passed) for a dead end, or a smaller one if the
   * state is lost. `lostBy` decodes the latter to the event that shows the loss.
   */
  private lookAhead(state: number): number {
    const { deadEnds, table } = this.problem;
    const lookahead =
      deadEnds === null ? NO_DEAD_END : deadEnds.lookAhead(table.stateOf(state), this.current.position, this.current);
    this.recordProgress(lookahead);
    return lookahead;
  }

  /**
   * Whether the current state allows all that the lost state does. If so, no optional operation is spent on reaching
   * that.
   */
  private isAsGoodAsLost(): boolean {
    const { current } = this;
    const { deadEnds, table } = this.problem;
    return deadEnds?.canStandInForLost?.(table.stateOf(current.state), current.position, current) === true;
  }

  /** Whether another open operation has the same effect and returns earlier. */
  private hasEarlierEquivalent(index: number, isOptional: boolean): boolean {
    const { current } = this;
    const { effects, timeline } = this.problem;
    if (!effects.areKnown) return false;
    for (let slot = 0; slot < current.occupants.length; slot++) {
      const other = current.occupants[slot]!;
      if (other < 0 || !current.isOwed(slot) || timeline.returns[other]! >= timeline.returns[index]!) continue;
      if (current.isOptional(slot) === isOptional && effects.idOf(other) === effects.idOf(index)) return true;
    }
    return false;
  }
}
