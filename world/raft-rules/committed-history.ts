/**
 * Remembers the first commit of each index of a simulated Raft cluster's log. The safety rules, such as leader
 * completeness, compare the nodes' logs with it.
 */

import type { NodeId } from '../world.ts';

export interface Commit {
  /** The term in which the entry was created, or 0 if no node was seen to commit this index. */
  readonly entryTerm: number;
  /**
   * The term that the committing node was in: a leader of term 5 may commit an entry of term 3. It is raised to that of
   * the previous index, if that is higher.
   */
  readonly committerTerm: number;
  /** The first node seen to commit the entry. */
  readonly node: NodeId;
  /** The simulated time of that commit, in nanoseconds. */
  readonly committedAt: number;
}

const UNKNOWN: Commit = { entryTerm: 0, committerTerm: 0, node: '', committedAt: 0 };

export class CommittedHistory {
  /** By log index. The log starts at 1, so element 0 is a placeholder. */
  private readonly commits = [UNKNOWN];

  /** Highest index known to be committed. */
  get lastIndex(): number {
    return this.commits.length - 1;
  }

  at(index: number): Commit {
    return this.commits[index] ?? UNKNOWN;
  }

  /**
   * Records that a node in term `nodeTerm` committed an entry. Returns any conflicting entry committed earlier, or
   * null.
   */
  commit(index: number, entryTerm: number, nodeTerm: number, node: NodeId, committedAt: number): Commit | null {
    const known = this.at(index);
    if (known.entryTerm !== 0) return known.entryTerm === entryTerm ? null : known;
    const { committerTerm } = this.at(Math.min(index - 1, this.lastIndex));
    while (this.commits.length < index) this.commits.push({ ...UNKNOWN, committerTerm, committedAt });
    this.commits[index] = { entryTerm, committerTerm: Math.max(nodeTerm, committerTerm), node, committedAt };
    return null;
  }

  /** The last index committed in a term before `term`. */
  lastCommittedBefore(term: number): number {
    let index = this.lastIndex;
    while (index >= 0 && this.at(index).committerTerm >= term) index--;
    return index;
  }
}
