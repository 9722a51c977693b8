/**
 * A quick attempt to find an order, for a model without hints. It always extends the most promising prefix (best-first
 * search), and makes these guesses:
 *
 * - An operation that leaves the state unchanged, and does not answer as changes do, is a read: linearize it at once.
 * - An operation changes the state if it changed the previous one, or has the name and the answer of earlier changes.
 *   Its step may copy a large state, so it waits until its prefix is extended.
 * - An operation took effect near the middle of its interval.
 * - A prefix is more likely to be right if a read has just confirmed its state.
 * - Two sets of operations with the same hash are the same.
 *
 * The guesses only choose which orders are tried. The model allows every step of an order that is found, so that is a
 * pass. Finding none proves nothing.
 */

import type { Model } from '../../model.ts';
import { kindOf } from '../../model-checks/try-step.ts';
import type { Timeline } from '../../timeline.ts';
import { findCallPositions } from '../decide.ts';
import { type Attempt, type AttemptStatus, listTrail, type Trail } from './attempt.ts';

/** This many steps show whether the model returns copies of unchanged states, which only their keys can reveal. */
const COPY_CHECKS = 20;
const CHANGE_ANSWERS_MAX = 4;
/** A change adds doubt, and more for each likelier one that it overtakes. Doubt fades, and a read removes it. */
const DOUBT_PER_CHANGE = 1;
const DOUBT_PER_RANK = 3;
const DOUBT_FADING_SHIFT = 4;
/** The search gives up when the best score has fallen by this much for each operation that can be open at once. */
const SETBACK_PER_SLOT = 16;
/** It also gives up when it is stuck for this many steps for each, or when too many operations stay open. */
const GIVE_UP_STEPS_PER_SLOT = 1600;
const OPEN_MAX = 64;
/** It runs alone until it is stuck for this many steps for each such operation, or is slower than this. */
const STUCK_STEPS_PER_SLOT = 400;
const FREE_STEPS_PER_EVENT = 20;
const PREFIX_BYTES = 150;
const KEPT_BYTES_MAX = 2 ** 24;

/** The beginning of an order. Its last operation, `index`, changed the state. */
interface Prefix<S> extends Trail {
  /** The state after that operation; if `isDeferred`, the one before it. */
  readonly state: S;
  readonly isDeferred: boolean;
  /** The open operations that could have come last instead. */
  readonly rivals: readonly number[];
  /** The next event, and the operations called before it that are not in `earlier`. */
  readonly position: number;
  readonly open: readonly number[];
  readonly length: number;
  /** A hash of the set of its operations, without the reads. */
  readonly changes: number;
  readonly doubt: number;
  /** The next waiting prefix with the same score. */
  readonly sibling: Prefix<S> | null;
}

/** An open operation that can come next, with the state after it. */
interface Candidate<S> {
  readonly index: number;
  readonly state: S;
  readonly isDeferred: boolean;
  readonly moment: number;
}

export class GreedySearch<S, I, O> implements Attempt {
  readonly method = 'greedy search';
  steps = 0;
  furthestEvent = 0;
  memoryBytes = 0;
  /** Roughly how often it has called the model since it last got further. */
  stuckCalls = 0;
  private readonly model: Model<S, I, O>;
  private readonly timeline: Timeline<I, O>;
  private readonly calls: Int32Array;
  /** The first answers of operations that changed a state. These include a write's usual one, such as null or "OK". */
  private readonly changeAnswers = new Set<O | undefined>();
  private readonly changeKinds = new Set<unknown>();
  /** The prefixes to extend, by score: the length less the doubt. */
  private readonly waiting: (Prefix<S> | null)[];
  private bestScore = 0;
  private lowestScore = 0;
  /** By the changes and the state of a prefix: the operations that were left open at each visit. */
  private readonly visits = new Map<string, (readonly number[])[]>();
  private longest = -1;
  private stepsAtProgress = 0;
  private copyChecksLeft = COPY_CHECKS;
  private found: Trail | null = null;

  constructor(model: Model<S, I, O>, timeline: Timeline<I, O>) {
    this.model = model;
    this.timeline = timeline;
    this.calls = findCallPositions(timeline);
    this.waiting = new Array(timeline.operations.length + 1).fill(null);
    this.waiting[0] = {
      index: -1,
      earlier: null,
      state: model.init(),
      isDeferred: false,
      rivals: [],
      position: 0,
      open: [],
      length: 0,
      changes: 0,
      doubt: 0,
      sibling: null,
    };
  }

  get excessSteps(): number {
    const patience = STUCK_STEPS_PER_SLOT * this.timeline.returningSlots;
    return this.steps - patience - Math.min(this.stepsAtProgress, FREE_STEPS_PER_EVENT * this.furthestEvent);
  }

  linearization(): readonly number[] {
    return listTrail(this.found);
  }

  advance(budget: number, interrupted: () => boolean): AttemptStatus {
    const { waiting } = this;
    if (this.steps - this.stepsAtProgress > GIVE_UP_STEPS_PER_SLOT * this.timeline.returningSlots) return 'given up';
    for (let spent = 0; spent < budget; spent++) {
      while (waiting[this.bestScore] === null) this.bestScore--;
      const prefix = waiting[this.bestScore];
      if (prefix === undefined || prefix === null || this.bestScore < this.lowestScore) return 'given up';
      waiting[this.bestScore] = prefix.sibling;
      this.stuckCalls += 1 + prefix.open.length - prefix.rivals.length;
      const state = prefix.isDeferred ? this.applyLast(prefix) : prefix.state;
      if (state === undefined) continue;
      const open: number[] = [];
      // The longest prefix so far is new. So a search that never turns back needs no keys.
      if (prefix.length > this.longest) this.recordProgress(prefix.length);
      else if (!this.recordVisit(prefix, state, open)) continue;
      this.steps++;
      const status = this.extend(prefix, state, open, interrupted);
      if (status !== 'more') return status;
    }
    return 'more';
  }

  private applyLast({ index, state }: Prefix<S>): S | undefined {
    const { input, output } = this.timeline.operations[index]!;
    return this.model.step(state, input, output);
  }

  /** Also forgets what lies far behind, so that a long history needs no more memory than a short one. */
  private recordProgress(length: number): void {
    this.longest = length;
    this.stepsAtProgress = this.steps;
    this.stuckCalls = 0;
    const horizon = length - SETBACK_PER_SLOT * (this.timeline.returningSlots + 1);
    while (this.lowestScore < horizon) this.waiting[this.lowestScore++] = null;
    if (this.memoryBytes < KEPT_BYTES_MAX) return;
    this.visits.clear();
    this.memoryBytes = 0;
  }

  /** False if an earlier visit had the same changes and state, and had linearized all the reads that this one has. */
  private recordVisit(prefix: Prefix<S>, state: S, open: readonly number[]): boolean {
    const key = `${prefix.changes} ${this.model.key(state)}`;
    const visits = this.visits.get(key);
    const isPending = (index: number): boolean => this.calls[index]! >= prefix.position || prefix.open.includes(index);
    if (visits === undefined) this.visits.set(key, [open]);
    else if (visits.some((leftOpen) => leftOpen.every(isPending))) return false;
    else visits.push(open);
    // Each open operation may make a prefix, whose state is about as large as its key.
    this.memoryBytes += prefix.open.length * (PREFIX_BYTES + 2 * key.length);
    return true;
  }

  /**
   * Linearizes the reads that the state allows, up to the return of an operation that stays open. Each legal change
   * then makes a new prefix.
   * @param open receives the operations that stay open
   */
  private extend(prefix: Prefix<S>, state: S, open: number[], interrupted: () => boolean): AttemptStatus {
    const { model, changeAnswers, changeKinds } = this;
    const { events, operations } = this.timeline;
    const candidates: Candidate<S>[] = [];
    let { position, length, doubt } = prefix;
    let earlier: Trail | null = length === 0 ? null : { index: prefix.index, earlier: prefix.earlier };
    for (let at = 0; at < prefix.open.length || position < events.length; at++) {
      const index = at < prefix.open.length ? prefix.open[at]! : events[position++]!;
      if (index < 0 && open.includes(~index)) {
        position--;
        break;
      }
      if (index < 0 || index === prefix.index) continue;
      // An interruption ends the key's turn, and the next turn starts a new search.
      if (open.length > OPEN_MAX || interrupted()) return 'given up';
      const operation = operations[index]!;
      const kind = kindOf(operation.input);
      const isLikeChange = kind !== undefined && changeKinds.has(kind) && changeAnswers.has(operation.output);
      const isDeferred = operation.return !== null && (isLikeChange || prefix.rivals.includes(index));
      const next = isDeferred ? undefined : model.step(state, operation.input, operation.output);
      if (isDeferred) candidates.push({ index, state, isDeferred, moment: this.guessMoment(index) });
      if (next !== undefined) {
        const isSame = Object.is(next, state) || (this.copyChecksLeft > 0 && this.isCopy(next, state));
        if (!isSame && changeAnswers.size < CHANGE_ANSWERS_MAX) changeAnswers.add(operation.output);
        if (!isSame) changeKinds.add(kind);
        if (isSame && operation.return !== null && !changeAnswers.has(operation.output)) {
          earlier = { index, earlier };
          length++;
          doubt = 0;
          continue;
        }
        if (!isSame || operation.return !== null)
          candidates.push({ index, state: next, isDeferred, moment: this.guessMoment(index) });
      }
      open.push(index);
    }
    if (position === events.length) {
      this.found = earlier;
      return 'pass';
    }
    if (position > this.furthestEvent) this.furthestEvent = position;
    if (candidates.length > 1) candidates.sort(byMoment);
    const rivals = candidates.map(({ index }) => index);
    length++;
    doubt += DOUBT_PER_CHANGE - (doubt >> DOUBT_FADING_SHIFT);
    for (let rank = candidates.length - 1; rank >= 0; rank--) {
      const { index, state, isDeferred } = candidates[rank]!;
      const changes = prefix.changes ^ hashIndex(index);
      const ownDoubt = doubt + DOUBT_PER_RANK * rank;
      const score = Math.max(0, length - ownDoubt);
      this.waiting[score] = {
        index,
        earlier,
        state,
        isDeferred,
        rivals,
        position,
        open,
        length,
        changes,
        doubt: ownDoubt,
        sibling: this.waiting[score] ?? null,
      };
      if (score > this.bestScore) this.bestScore = score;
    }
    return 'more';
  }

  private isCopy(next: S, state: S): boolean {
    const isCopy = this.model.key(next) === this.model.key(state);
    this.copyChecksLeft = isCopy ? COPY_CHECKS : this.copyChecksLeft - 1;
    return isCopy;
  }

  /** Operations that never return come last, and of them the latest call first. */
  private guessMoment(index: number): number {
    const { events, returns } = this.timeline;
    const call = this.calls[index]!;
    return returns[index]! < events.length ? call + returns[index]! : 3 * events.length - call;
  }
}

const byMoment = (a: Candidate<unknown>, b: Candidate<unknown>): number => a.moment - b.moment;

/** The result has 30 bits, so that V8 stores it without allocating. */
const hashIndex = (index: number): number => {
  const product = Math.imul(index + 1, 0x9e3779b1);
  return Math.imul(product ^ (product >>> 15), 0x85ebca6b) >> 2;
};
