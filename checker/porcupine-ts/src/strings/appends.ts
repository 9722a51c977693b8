/**
 * Strings that grow: get, put and append on one key.
 *
 * A "target" is a get that returned a string (or an append that returned the new value) and is not linearized yet. Consider the target that
 * returns first. Until it takes effect, the string can only grow, unless it is reset by a put, cas or delete that is open and not
 * linearized, or is called before the target returns. If no reset is possible, the string must always be a prefix of the target's value, so
 * an append that breaks this is never tried. If the appended strings are distinct, this leaves almost no choice.
 *
 * If a reset is possible, a string that is not a prefix of the target's value matters only as a prefix for another target, called before
 * the first one returns. If there is no such target, no get will see the string, and all such strings collapse into one "lost" state. (This
 * is disabled if the history has a cas, which observes the string.) An operation that never returns is not spent on a
 * lost string: the string before it would be overwritten just the same.
 */

import type { Model, Value } from '../model.ts';
import { generalSearch } from '../search/general.ts';
import { type DeadEndCheck, FINE, lostBy, type OpenSlots, type Relaxation, type Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { isAt } from '../value.ts';

/** Classifies operations by their effect on a growing string. */
export interface GrowthOf<I, O> {
  /** The string's value after the operation; undefined if unknown. */
  target(input: I, output: O | undefined): string | undefined;
  /** True if the operation may change the string other than by appending. */
  resets(input: I): boolean;
  /** True if the operation depends on the string without being a target. */
  compares(input: I): boolean;
}

/** Represents all strings that no get will see. */
const LOST_STRING: Value = { 'a string that nobody will see': true };

/** @returns the search for a history of such operations on one key */
export const appendPath = <I, O>(
  model: Model<Value, I, O>,
  growth: GrowthOf<I, O>,
): ((timeline: Timeline<I, O>, relaxation?: Relaxation<Value>) => Search) => {
  const withLost: Model<Value, I, O> = {
    ...model,
    step(state, input, output) {
      if (state !== LOST_STRING || growth.resets(input)) return model.step(state, input, output);
      // A get with an unknown output may see the lost string.
      const isSeen = output !== undefined && model.observes?.(input, output) === true;
      return growth.target(input, output) === undefined && !isSeen ? state : undefined;
    },
  };
  return (timeline, relaxation = {}) => {
    const canLose = !timeline.operations.some(({ input }) => growth.compares(input));
    const deadEnds = new NextGetCheck(timeline, growth, relaxation.optional ?? null, canLose);
    return generalSearch(canLose ? withLost : model, timeline, relaxation, deadEnds, 'append-only strings');
  };
};

class NextGetCheck<I, O> implements DeadEndCheck<Value> {
  readonly lost: Value | undefined;
  private readonly returns: Int32Array;
  private readonly slots: Int32Array;
  private readonly resets: Int32Array;
  private readonly texts: (string | undefined)[] = [];
  /** The event of each target's call. */
  private readonly calls: Int32Array;
  /** For each event, the number of resets called before it. */
  private readonly resetsBefore: Int32Array;
  /** The targets, sorted by return. Each event is also mapped to the first target that returns at or after it. */
  private readonly targets: number[] = [];
  private readonly firstTarget: Int32Array;
  /** For each event: the last return of a target called before it. */
  private readonly lastReturn: Int32Array;

  constructor(
    { operations, events, returns, slots }: Timeline<I, O>,
    growth: GrowthOf<I, O>,
    optional: Uint8Array | null,
    canLose: boolean,
  ) {
    this.lost = canLose ? LOST_STRING : undefined;
    this.returns = returns;
    this.slots = slots;
    this.resets = new Int32Array(operations.length);
    this.calls = new Int32Array(operations.length);
    this.resetsBefore = new Int32Array(events.length + 1);
    this.firstTarget = new Int32Array(events.length + 1);
    this.lastReturn = new Int32Array(events.length + 1);
    const { resets, texts, targets } = this;
    for (let index = 0; index < operations.length; index++) {
      const { input, output } = operations[index]!;
      if (growth.resets(input)) resets[index] = 1;
      const isTarget = returns[index]! < events.length && (optional === null || optional[index] !== 1);
      texts.push(isTarget ? growth.target(input, output) : undefined);
    }
    for (let at = 0; at < events.length; at++) {
      const event = events[at]!;
      this.resetsBefore[at + 1] = this.resetsBefore[at]! + (event >= 0 ? resets[event]! : 0);
      this.firstTarget[at] = targets.length;
      this.lastReturn[at + 1] = this.lastReturn[at]!;
      if (event >= 0) {
        this.calls[event] = at;
        if (texts[event] !== undefined) this.lastReturn[at + 1] = Math.max(this.lastReturn[at]!, returns[event]!);
      } else if (texts[~event] !== undefined) targets.push(~event);
    }
    this.firstTarget[events.length] = targets.length;
  }

  of(state: Value, position: number, open: OpenSlots): number {
    const { targets, texts, returns, lastReturn } = this;
    const text = state ?? '';
    const isString = typeof text === 'string';
    if (!isString && state !== LOST_STRING) return FINE;
    let next = this.firstTarget[position]!;
    while (next < targets.length && this.isDone(targets[next]!, open)) next++;
    if (next === targets.length) return FINE;
    const first = targets[next]!;
    if (isString && isAt(texts[first]!, text, 0)) return FINE;
    const end = returns[first]!;
    if (!this.canBeReset(position, end, open)) return end;
    if (!isString) return FINE;
    // Another target that may see the string must be called before the first one returns.
    for (let other = next + 1; other < targets.length && returns[targets[other]!]! <= lastReturn[end]!; other++) {
      const target = targets[other]!;
      if (this.calls[target]! < end && !this.isDone(target, open) && isAt(texts[target]!, text, 0)) return FINE;
    }
    return lostBy(lastReturn[end]!);
  }

  canStandInForLost(state: Value): boolean {
    return state === LOST_STRING || typeof (state ?? '') === 'string';
  }

  /** Whether the target has already been called and linearized. */
  private isDone(target: number, open: OpenSlots): boolean {
    const slot = this.slots[target]!;
    return open.occupants[slot] === target && !open.isOwed(slot);
  }

  private canBeReset(from: number, to: number, open: OpenSlots): boolean {
    if (this.resetsBefore[to]! > this.resetsBefore[from]!) return true;
    const { occupants } = open;
    for (let slot = 0; slot < occupants.length; slot++)
      if (occupants[slot]! >= 0 && this.resets[occupants[slot]!] === 1 && open.isOwed(slot)) return true;
    return false;
  }
}
