/**
 * Remembers the first commit of each index of a simulated Raft cluster's log. The safety rules, such as leader
 * completeness, compare the nodes' logs with it.
 */

import type { NodeId } from '../world.ts';

export interface Commit {
  /** The term of the first entry committed at this index, or 0 if unknown. */
  readonly committedTerm: number;
  /** The term of the first node seen to commit it. These terms never decrease from one index to the next. */
  readonly commitTerm: number;
  readonly node: NodeId;
  readonly at: number;
}

const UNKNOWN: Commit = { committedTerm: 0, commitTerm: 0, node: '', at: 0 };

export class CommittedHistory {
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
  commit(index: number, term: number, nodeTerm: number, node: NodeId, at: number): Commit | null {
    const known = this.at(index);
    if (known.committedTerm !== 0) return known.committedTerm === term ? null : known;
    const { commitTerm } = this.at(Math.min(index - 1, this.lastIndex));
    while (this.commits.length < index) this.commits.push({ ...UNKNOWN, commitTerm, at });
    this.commits[index] = { committedTerm: term, commitTerm: Math.max(nodeTerm, commitTerm), node, at };
    return null;
  }

  /** The last index committed in a term before `term`. */
  lastCommittedBefore(term: number): number {
    let index = this.lastIndex;
    while (index >= 0 && this.at(index).commitTerm >= term) index--;
    return index;
  }
}
