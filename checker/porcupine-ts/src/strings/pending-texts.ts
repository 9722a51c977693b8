/** Finds, among the operations that have a text, those that can still take effect before an event. */

import type { OpenSlots } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';

export class PendingTexts {
  private readonly texts: readonly (string | undefined)[];
  /** Both in call order. */
  private readonly returning: number[] = [];
  private readonly unreturned: number[] = [];
  /** For each event, how many of `returning` were called before it. Null if no operation has a text. */
  private readonly calledBefore: Int32Array | null = null;

  /** @param texts by operation */
  constructor({ events, returns }: Timeline<unknown, unknown>, texts: readonly (string | undefined)[]) {
    this.texts = texts;
    if (texts.every((text) => text === undefined)) return;
    this.calledBefore = new Int32Array(events.length + 1);
    for (let at = 0; at < events.length; at++) {
      const event = events[at]!;
      if (event >= 0 && texts[event] !== undefined)
        (returns[event]! < events.length ? this.returning : this.unreturned).push(event);
      this.calledBefore[at + 1] = this.returning.length;
    }
  }

  /** Whether an operation whose text fits `given` can take effect between the events `from` and `to`. */
  some(
    fits: (own: string, given: string) => boolean,
    given: string,
    from: number,
    to: number,
    open: OpenSlots,
  ): boolean {
    const { texts, returning, calledBefore } = this;
    if (calledBefore === null) return false;
    for (let at = calledBefore[to]! - 1; at >= calledBefore[from]!; at--)
      if (fits(texts[returning[at]!]!, given)) return true;
    const { occupants } = open;
    for (let slot = 0; slot < occupants.length; slot++) {
      const text = occupants[slot]! < 0 ? undefined : texts[occupants[slot]!];
      if (text !== undefined && open.isOwed(slot) && fits(text, given)) return true;
    }
    for (const index of this.unreturned) if (fits(texts[index]!, given) && open.canSpend(index, to)) return true;
    return false;
  }
}
