/**
 * The search for histories of one register: reads, blind writes and compare-and-set, over few or many values.
 *
 * It is the just-in-time search of search/just-in-time.ts with register-specific pruning. An open operation is "owed"
 * (it must still take effect before it returns), "done" (it has taken effect), or "free" (it need not take effect, but
 * still can).
 *
 * 1. Observers (a read, a cas that did not match) are done as soon as the state agrees with them. They change nothing,
 *    so they can be moved to any position where it agrees.
 * 2. Overwritten writes. When a blind write takes effect, every other open blind write could have happened just before
 *    it, unseen. A write could also happen unseen while the register holds its value. Instead of branching, the search
 *    marks these writes free. A returned cas with an unknown outcome also becomes free when the state would not have
 *    matched. A free write that is used later becomes done. Only total operations (legal in every state) can be free,
 *    never a successful cas.
 * 3. Useless writes. Before its return, a write is tried only if an open, owed operation needs its value. Otherwise
 *    another write would follow it in the sequence that ends with the returning operation, and by 2 it is not needed.
 *    (Even a write of the current value may be needed, because it frees the others.) When a free write returns, the
 *    search first tries leaving it out, unless an open operation may need its value.
 * 4. Same effect, earliest deadline. Among open writes of one value (or cas operations with the same values), only the
 *    one that returns first is tried. Using it frees the others (2), whose deadlines are later, so it is better in
 *    every respect. Operations that never return come last, in call order, so a count per effect describes them.
 * 5. Dominance (dominance.ts). A configuration is skipped if it is no better than one that failed.
 * 6. Reachability (reach.ts). If an operation needs a value that no chain of open operations can produce, the
 *    configuration fails. So does every choice made since the last moment at which that value could have been kept
 *    reachable.
 * 7. Sparing. If many operations never returned, the search at first limits how many of them it uses: see below.
 *
 * Rule 1 is from Lowe, "Testing for linearizability" (2017). Dominance is in the spirit of Horn and Kroening's
 * P-partitions (FORTE 2015). The rest is justified here. state.ts tracks the open operations (1, 2), candidates.ts
 * chooses which to try (3, 4, 6), this file handles choice points and backtracking, and order.ts completes the
 * resulting order.
 */

import { doubleCapacity } from '../memory.ts';
import type { Search, SearchStatus } from '../search/search.ts';
import { NONE, RegisterCandidates, SKIP } from './candidates.ts';
import { DominanceStore } from './dominance.ts';
import type { RegisterHistory } from './history.ts';
import { completeLinearization } from './order.ts';
import { OUT_OF_REACH } from './reach.ts';
import { RegisterConfiguration } from './state.ts';
import { classifyUnreturned } from './unreturned.ts';

export const REGISTER_METHOD = 'register search';

const POLL_EVERY_STEPS = 256;
const INITIAL_FRAMES = 128;

export const createRegisterSearch = (history: RegisterHistory): Search => new RegisterSearch(history);

/** Layout of a choice point in `frames`: these words, then the saved `done` and `free`. */
const POSITION = 0;
const STATE = 1;
const TRAIL = 2;
/** Height of the candidate stack below this choice point's candidates. */
const CANDIDATES = 3;
/** The candidate that was tried before the others were generated; NONE once all have been generated. */
const TRIED = 4;
const HEADER = 5;

/**
 * Many unreturned operations can be combined in a huge number of ways at each return, though few are ever needed. So
 * the search first limits how many it uses (the first operation on a shortest path to a needed value is always
 * allowed). If it fails or stalls, it restarts with a higher limit. It reports a violation only if the limit skipped no
 * candidate.
 */
const MANY_UNRETURNED = 16;
const UNRETURNED_LIMITS = [1, 4];
const STUCK_STEPS = 50_000;

class RegisterSearch implements Search {
  readonly method = REGISTER_METHOD;
  steps = 0;
  furthestEvent = 0;
  private status: SearchStatus = 'more';
  private readonly history: RegisterHistory;
  private readonly configuration: RegisterConfiguration;
  private readonly candidates: RegisterCandidates;
  /** Created on the first failure, which most short searches never have. */
  private failed: DominanceStore | null = null;
  private frames: Int32Array = new Int32Array(INITIAL_FRAMES);
  private framesEnd = 0;
  /** The latest event at which a configuration failed. */
  private failedUpTo = -1;
  /** Index into UNRETURNED_LIMITS; past the end there is no limit. */
  private stage: number;
  private furthestOfStage = 0;
  private stuckAfter = Number.POSITIVE_INFINITY;
  private readonly frameWords: number;

  constructor(history: RegisterHistory) {
    const classes = classifyUnreturned(history);
    this.history = history;
    this.configuration = new RegisterConfiguration(history, classes);
    this.candidates = new RegisterCandidates(this.configuration);
    const { timeline, optional, unlimited } = history;
    const isSparing =
      history.kinds.length - timeline.completed >= MANY_UNRETURNED &&
      classes.count > 0 &&
      optional === null &&
      !unlimited;
    this.stage = isSparing ? 0 : UNRETURNED_LIMITS.length;
    this.enterStage();
    this.frameWords = HEADER + 2 * this.configuration.words;
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    for (let spent = 0; this.status === 'more' && spent < budget; spent++) {
      if (spent % POLL_EVERY_STEPS === 0 && spent > 0 && interrupted()) break;
      this.steps++;
      if (!this.configuration.moveToForcedReturn()) this.status = 'pass';
      else if (!this.decide() && !this.backtrack()) this.endStage();
      else if (this.steps > this.stuckAfter) this.nextStage();
    }
    return this.status;
  }

  linearization(): readonly number[] {
    const { indexes, positions, length } = this.configuration.trail;
    return completeLinearization(this.history, indexes, positions, length);
  }

  get memoryBytes(): number {
    return (this.failed?.memoryBytes ?? 0) + 4 * (this.frames.length + 2 * this.configuration.trail.length);
  }

  /** At a return that needs a decision, tries the best candidate. False if there is none or none can succeed. */
  private decide(): boolean {
    const { configuration, candidates } = this;
    if (configuration.position > this.furthestOfStage) this.recordProgress();
    const { returning } = configuration;
    const below = candidates.count;
    const best = candidates.findBest(returning);
    if (best === OUT_OF_REACH) {
      this.jumpBack(candidates.reach.findBackjumpTarget(this.history.from[returning]!));
      return false;
    }
    const mayHaveFailedHere = configuration.position <= this.failedUpTo;
    if (best === NONE) {
      candidates.pushAll(returning);
      if (candidates.count === below) return false;
      if (candidates.count === below + 1 && !this.history.unlimited) {
        this.apply(candidates.pop());
        return true;
      }
    }
    if (mayHaveFailedHere && this.failed?.dominates(configuration)) {
      candidates.count = below;
      return false;
    }
    this.pushFrame(below, best);
    this.apply(best === NONE ? candidates.pop() : best);
    return true;
  }

  private recordProgress(): void {
    this.furthestOfStage = this.configuration.position;
    if (this.furthestOfStage > this.furthestEvent) this.furthestEvent = this.furthestOfStage;
    if (this.stage < UNRETURNED_LIMITS.length) this.stuckAfter = this.steps + STUCK_STEPS;
  }

  /** Called when this stage has run out of candidates without finding an order. */
  private endStage(): void {
    if (this.candidates.hitUnreturnedMax) this.nextStage();
    else this.status = 'violation';
  }

  private enterStage(): void {
    this.candidates.unreturnedMax = UNRETURNED_LIMITS[this.stage] ?? Number.POSITIVE_INFINITY;
    this.candidates.hitUnreturnedMax = false;
    this.furthestOfStage = 0;
    this.stuckAfter = this.stage < UNRETURNED_LIMITS.length ? this.steps + STUCK_STEPS : Number.POSITIVE_INFINITY;
  }

  /** Restarts from scratch, since configurations that failed under the lower limit may now succeed. */
  private nextStage(): void {
    const { configuration } = this;
    this.stage++;
    configuration.moveBackTo(0);
    configuration.state = this.history.initial;
    configuration.undoTrail(0);
    configuration.done.fill(0);
    configuration.free.fill(0);
    this.candidates.count = 0;
    this.framesEnd = 0;
    this.failed = null;
    this.failedUpTo = -1;
    this.enterStage();
  }

  private apply(candidate: number): void {
    if (candidate === SKIP) this.configuration.leaveOut();
    else this.configuration.takeEffect(candidate);
  }

  private recordFailure(): void {
    this.failed ??= new DominanceStore(
      this.configuration.words,
      this.configuration.classes.count,
      this.history.valueCount,
    );
    this.failed.add(this.configuration);
    if (this.configuration.position > this.failedUpTo) this.failedUpTo = this.configuration.position;
  }

  private pushFrame(below: number, tried: number): void {
    const { configuration, frameWords } = this;
    // With repeatable operations, the search can loop back to a configuration that it is still exploring.
    if (this.history.unlimited) this.recordFailure();
    let end = this.framesEnd;
    while (end + frameWords > this.frames.length) this.frames = doubleCapacity(this.frames);
    const { frames } = this;
    frames[end++] = configuration.position;
    frames[end++] = configuration.state;
    frames[end++] = configuration.trail.length;
    frames[end++] = below;
    frames[end++] = tried;
    for (let word = 0; word < configuration.words; word++) {
      frames[end++] = configuration.done[word]!;
      frames[end++] = configuration.free[word]!;
    }
    this.framesEnd = end;
  }

  /** Restores the configuration saved at the latest choice point. */
  private restoreTopFrame(): void {
    const { configuration, frames } = this;
    let offset = this.framesEnd - this.frameWords;
    configuration.moveBackTo(frames[offset + POSITION]!);
    configuration.state = frames[offset + STATE]!;
    configuration.undoTrail(frames[offset + TRAIL]!);
    offset += HEADER;
    for (let word = 0; word < configuration.words; word++) {
      configuration.done[word] = frames[offset++]!;
      configuration.free[word] = frames[offset++]!;
    }
  }

  /** Drops the choice points after the given position, since none of their alternatives could help. */
  private jumpBack({ trail, event }: { readonly trail: number; readonly event: number }): void {
    while (this.framesEnd > 0) {
      const offset = this.framesEnd - this.frameWords;
      if (this.frames[offset + TRAIL]! <= trail || this.frames[offset + POSITION]! <= event) return;
      this.candidates.count = this.frames[offset + CANDIDATES]!;
      this.framesEnd = offset;
    }
  }

  /** Backtracks to the latest choice point with an untried candidate. Returns false if there is none. */
  private backtrack(): boolean {
    const { configuration, candidates } = this;
    while (this.framesEnd > 0) {
      this.restoreTopFrame();
      const offset = this.framesEnd - this.frameWords;
      const below = this.frames[offset + CANDIDATES]!;
      const tried = this.frames[offset + TRIED]!;
      if (tried !== NONE) {
        this.frames[offset + TRIED] = NONE;
        candidates.pushAll(configuration.returning);
        candidates.remove(tried, below);
      }
      if (candidates.count > below) {
        this.apply(candidates.pop());
        return true;
      }
      if (!this.history.unlimited) this.recordFailure();
      this.framesEnd -= this.frameWords;
    }
    return false;
  }
}
