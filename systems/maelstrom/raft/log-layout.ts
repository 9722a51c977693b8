/**
 * Infers from AppendEntries how a user's Raft numbers its log, so that commit-rules.ts can compare its `leaderCommit`
 * with its `prevLogIndex`. The first entry may have index 0 or 1, or follow a placeholder. The commit index may be a
 * count of entries even where the previous index is a position. In doubt, less is taken to be committed.
 */

import type { NodeId } from '../../../world/world.ts';
import type { RaftFields } from './parser.ts';

export class LogLayout {
  /**
   * The first commit index seen, which is taken to mean that nothing is committed. A missing field counts as 0, since
   * Go omits it.
   */
  #initialCommitIndex: number | undefined;
  #lowestPreviousIndex = Infinity;
  #sawNonZeroPreviousIndex = false;
  #sawEntries = false;
  #beginsAtOne = false;
  #hasEntryZero = false;
  /** By term and follower: the most entries that have followed a previous index of 0. Null after any other index. */
  readonly #initialBatchSizes = new Map<string, number | null>();

  learn({ term, previousIndex = 0, previousTerm = 0, entryTerms, commitIndex = 0 }: RaftFields, to: NodeId): void {
    const entryCount = entryTerms?.length ?? 0;
    this.#initialCommitIndex ??= commitIndex;
    this.#lowestPreviousIndex = Math.min(this.#lowestPreviousIndex, previousIndex);
    this.#sawNonZeroPreviousIndex ||= previousIndex !== 0;
    this.#sawEntries ||= entryCount > 0;
    this.#hasEntryZero ||= previousIndex === 0 && previousTerm > 0;
    const link = `${term} ${to}`;
    const initialBatchSize = this.#initialBatchSizes.get(link);
    if (initialBatchSize === null) return;
    this.#initialBatchSizes.set(link, previousIndex === 0 ? Math.max(initialBatchSize ?? 0, entryCount) : null);
    // If the leader has sent its first n entries and now calls the last of them n, the log starts at 1.
    this.#beginsAtOne ||= previousIndex === initialBatchSize && previousTerm === term;
  }

  /** A leader has sent something else, such as a snapshot, which may have moved the follower on. */
  onOtherMessage(term: number, to: NodeId): void {
    this.#initialBatchSizes.set(`${term} ${to}`, null);
  }

  /**
   * Whether this previous index may mean either entry 0 or no entry. A program with unsigned indexes from 0 sends 0, or
   * nothing, in place of -1.
   */
  isAmbiguous(previousIndex: number): boolean {
    return previousIndex === 0 && this.#lowestPreviousIndex === 0 && (this.#hasEntryZero || !this.#beginsAtOne);
  }

  /** The last entry that a message surely calls committed, numbered like previous indexes. Null if there is none. */
  lastCommittedIndex({ commitIndex }: RaftFields): number | null {
    if (commitIndex === undefined || !this.#sawNonZeroPreviousIndex || !this.#sawEntries) return null;
    const indexBeforeFirstEntry = this.isAmbiguous(0) ? -1 : this.#lowestPreviousIndex;
    const index = commitIndex - Math.max(0, (this.#initialCommitIndex ?? 0) - indexBeforeFirstEntry);
    return index > indexBeforeFirstEntry ? index : null;
  }
}
