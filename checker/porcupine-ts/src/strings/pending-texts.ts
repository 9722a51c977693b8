/**
 * An index for the lookahead in next-target.ts. It holds operations with one string each, such as the value that a put
 * writes or that a cas expects, and tells whether one with a matching string can still take effect before an event.
 */

import type { OpenSlots } from '../search/search.ts';

export class PendingTexts {
  /** By operation. */
  private readonly texts: (string | undefined)[] = [];
  /** Both in call order. */
  private readonly returning: number[] = [];
  private readonly unreturned: number[] = [];
  /** For each event up to the last call of `returning`, how many of them were called before it. */
  private readonly calledBefore: number[] = [];

  /** Operations must be added in call order. `call` is an event. */
  add(index: number, text: string | undefined, call: number, returns: boolean): void {
    if (text === undefined) return;
    const { texts, returning, unreturned, calledBefore } = this;
    while (texts.length < index) texts.push(undefined);
    texts.push(text);
    while (returns && calledBefore.length <= call) calledBefore.push(returning.length);
    (returns ? returning : unreturned).push(index);
  }

  /**
   * Whether an operation whose text matches `query` can take effect between the events `from` and `to`: one that is
   * called in between, one that is open and not yet linearized, or an unused one that never returns.
   */
  some(
    matches: (text: string, query: string) => boolean,
    query: string,
    from: number,
    to: number,
    open: OpenSlots,
  ): boolean {
    const { texts, returning, calledBefore } = this;
    if (texts.length === 0) return false;
    const first = calledBefore[from] ?? returning.length;
    for (let at = (calledBefore[to] ?? returning.length) - 1; at >= first; at--)
      if (matches(texts[returning[at]!]!, query)) return true;
    const { occupants } = open;
    for (let slot = 0; slot < occupants.length; slot++) {
      const text = occupants[slot]! < 0 ? undefined : texts[occupants[slot]!];
      if (text !== undefined && open.isOwed(slot) && matches(text, query)) return true;
    }
    for (const index of this.unreturned) if (matches(texts[index]!, query) && open.canSpend(index, to)) return true;
    return false;
  }
}
