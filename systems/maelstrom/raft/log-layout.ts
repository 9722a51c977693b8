/**
 * Learns from AppendEntries how a program numbers its log. The first entry may be 0, 1 or follow a placeholder, and the
 * commit index may be a count although the previous index is none. In doubt, less is taken to be committed.
 */

import type { NodeId } from '../../../world/world.ts';
import type { Reading } from './names.ts';

export class LogLayout {
  /** The commit index that means "nothing". Go leaves out a field that is 0. */
  #firstCommit: number | undefined;
  #lowestPrevious = Infinity;
  #hasPrevious = false;
  #hasEntries = false;
  #beginsAtOne = false;
  #hasEntryZero = false;
  /** By term and follower: the most entries that have followed a previous index of 0. Null after any other index. */
  readonly #firstEntries = new Map<string, number | null>();

  learn({ term, previousIndex = 0, previousTerm = 0, entryTerms, commitIndex = 0 }: Reading, to: NodeId): void {
    const count = entryTerms?.length ?? 0;
    this.#firstCommit ??= commitIndex;
    this.#lowestPrevious = Math.min(this.#lowestPrevious, previousIndex);
    this.#hasPrevious ||= previousIndex !== 0;
    this.#hasEntries ||= count > 0;
    this.#hasEntryZero ||= previousIndex === 0 && previousTerm > 0;
    const link = `${term} ${to}`;
    const sent = this.#firstEntries.get(link);
    if (sent === null) return;
    this.#firstEntries.set(link, previousIndex === 0 ? Math.max(sent ?? 0, count) : null);
    // The leader has sent its first n entries, and calls the last of them n.
    this.#beginsAtOne ||= previousIndex === sent && previousTerm === term;
  }

  /** A leader has sent something else, such as a snapshot, which may have moved the follower on. */
  sentOther(term: number, to: NodeId): void {
    this.#firstEntries.set(`${term} ${to}`, null);
  }

  /** A program with unsigned indexes from 0 sends a previous index of 0, or none, in place of -1. */
  isAmbiguous(previousIndex: number): boolean {
    return previousIndex === 0 && this.#lowestPrevious === 0 && (this.#hasEntryZero || !this.#beginsAtOne);
  }

  /** The last entry that a message surely calls committed, numbered like previous indexes. Null if there is none. */
  committedBy({ commitIndex }: Reading): number | null {
    if (commitIndex === undefined || !this.#hasPrevious || !this.#hasEntries) return null;
    const beforeFirst = this.isAmbiguous(0) ? -1 : this.#lowestPrevious;
    const index = commitIndex - Math.max(0, (this.#firstCommit ?? 0) - beforeFirst);
    return index > beforeFirst ? index : null;
  }
}
