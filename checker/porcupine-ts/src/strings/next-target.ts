/**
 * Lookahead for the search on a string that grows by appends: compares the current string with the next output that
 * shows it.
 *
 * A "target" is an operation that saw the string and is not linearized yet: a get, an append that returned the new
 * value, or a cas that matched. Consider the target that returns first. If the string is not a prefix of its text, a
 * put, cas or delete must first reset it to one that is. If no such reset can come in time, this is a dead end. With
 * distinct appended strings, that leaves almost no choice.
 *
 * If a reset can come, the string matters only as a prefix for another target or a cas, called before the first target
 * returns. If there is none, no answer depends on the string, and all such strings are one "lost" state.
 */

import type { Value } from '../model.ts';
import { type DeadEndCheck, lostBy, NO_DEAD_END, type OpenSlots } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { hasSubstringAt } from '../value.ts';
import { PendingTexts } from './pending-texts.ts';
import type { StringSemantics } from './semantics.ts';

/** Represents all strings that no operation will see. */
export const LOST_STRING: Value = { 'a string that nobody will see': true };

const beginsWith = (text: string, prefix: string): boolean => hasSubstringAt(text, prefix, 0);
const isPrefixOf = (prefix: string, text: string): boolean => hasSubstringAt(text, prefix, 0);

export class NextTargetCheck<I, O> implements DeadEndCheck<Value> {
  readonly lost = LOST_STRING;
  private readonly timeline: Timeline<I, O>;
  private readonly resets = new PendingTexts();
  private readonly comparisons = new PendingTexts();
  /** The comparisons that must take effect and are not known to have matched. */
  private readonly mismatches = new PendingTexts();
  /** By operation: a target's text, and the event of the call. */
  private readonly texts: (string | undefined)[] = [];
  private readonly calls: number[] = [];
  /** The targets, sorted by return. Each event is also mapped to the first target that returns at or after it. */
  private readonly targets: number[] = [];
  private readonly firstTarget: Int32Array;
  /** For each event: the last return of a target called before it. */
  private readonly lastReturn: Int32Array;

  constructor(timeline: Timeline<I, O>, semantics: StringSemantics<I, O>, optional: Uint8Array | null) {
    const { operations, events, returns } = timeline;
    const { texts } = this;
    this.timeline = timeline;
    this.firstTarget = new Int32Array(events.length);
    this.lastReturn = new Int32Array(events.length + 1);
    for (let at = 0; at < events.length; at++) {
      // Event i is the call of operation i, and ~i is its return.
      const event = events[at]!;
      if (event >= 0) {
        const { input, output, return: end } = operations[event]!;
        const isRequired = end !== null && optional?.[event] !== 1;
        const compared = semantics.comparedText(input);
        texts.push(isRequired ? semantics.observedText(input, output) : undefined);
        this.calls.push(at);
        this.resets.add(event, semantics.replacementText(input, output), at, end !== null);
        this.comparisons.add(event, compared, at, end !== null);
        if (isRequired && texts[event] === undefined) this.mismatches.add(event, compared, at, true);
      }
      const isTarget = texts[event < 0 ? ~event : event] !== undefined;
      this.firstTarget[at] = this.targets.length;
      this.lastReturn[at + 1] = Math.max(this.lastReturn[at]!, isTarget && event >= 0 ? returns[event]! : 0);
      if (isTarget && event < 0) this.targets.push(~event);
    }
  }

  /**
   * Returns one of three results: the return event that the search cannot pass (a dead end), `lostBy(event)` if the
   * history up to that event shows the string to be lost, or NO_DEAD_END.
   */
  lookAhead(state: Value, position: number, open: OpenSlots): number {
    const { targets, texts, lastReturn } = this;
    const text = state ?? '';
    const isString = typeof text === 'string';
    if (!isString && state !== LOST_STRING) return NO_DEAD_END;
    const next = this.nextTarget(position, open);
    const end = this.returnOf(next);
    if (next < targets.length) {
      const wanted = texts[targets[next]!]!;
      if (isString && beginsWith(wanted, text)) return NO_DEAD_END;
      if (!this.resets.some(isPrefixOf, wanted, position, end, open)) return end;
    }
    if (!isString) return NO_DEAD_END;
    for (let other = next + 1; this.returnOf(other) <= lastReturn[end]!; other++) {
      const target = targets[other]!;
      if (this.calls[target]! < end && !this.isDone(target, open) && beginsWith(texts[target]!, text))
        return NO_DEAD_END;
    }
    if (this.comparisons.some(beginsWith, text, position, end, open)) return NO_DEAD_END;
    return lostBy(next < targets.length ? lastReturn[end]! : position);
  }

  /** The lost string is better than another only for a cas that must not match. */
  canStandInForLost(state: Value, position: number, open: OpenSlots): boolean {
    const text = state ?? '';
    if (typeof text !== 'string') return state === LOST_STRING;
    return !this.mismatches.some(beginsWith, text, position, this.returnOf(this.nextTarget(position, open)), open);
  }

  /** The index in `targets` of the first one that is not linearized. */
  private nextTarget(position: number, open: OpenSlots): number {
    let next = this.firstTarget[position]!;
    while (next < this.targets.length && this.isDone(this.targets[next]!, open)) next++;
    return next;
  }

  /** Beyond the last target, this is the end of the history. */
  private returnOf(targetIndex: number): number {
    const { returns, events } = this.timeline;
    return targetIndex < this.targets.length ? returns[this.targets[targetIndex]!]! : events.length;
  }

  /** Whether the target has already been called and linearized. */
  private isDone(target: number, open: OpenSlots): boolean {
    const slot = this.timeline.slots[target]!;
    return open.occupants[slot] === target && !open.isOwed(slot);
  }
}
