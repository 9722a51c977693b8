/**
 * A simulated Raft node as the safety rules (rule.ts) see it. `view` is its state after the latest event. The other
 * fields are a copy from before that event, so that a rule can compare the two. Rules only read them; their caller
 * updates the copy with `remember` afterwards.
 */

import type { SimulatedNode } from '../simulator/node.ts';
import type { NodeId } from '../world.ts';

export interface ObservedEntry {
  readonly term: number;
}

export interface ObservedRaftState<Entry extends ObservedEntry = ObservedEntry> {
  readonly role: string;
  readonly term: number;
  /** Undefined if the node does not show its vote. */
  readonly vote: NodeId | null | undefined;
  readonly commit: number;
  /** The position just before the first entry of the log. Its term is null if the node does not show it. */
  readonly baseIndex: number;
  readonly baseTerm: number | null;
  readonly lastIndex: number;
  readonly lastTerm: number;
  termAt(index: number): number | null;
  entryAt(index: number): Entry | null;
}

export class ObservedNode<View extends ObservedRaftState = ObservedRaftState> {
  readonly node: SimulatedNode;
  readonly id: NodeId;
  /** Whether the node has started before. */
  started = false;
  /** The current state. Of a stopped node, its last state; null before the first. */
  view = null as unknown as View;

  term = 0;
  vote: View['vote'] = null;
  role: View['role'] = 'follower';
  commit = 0;
  baseIndex = 0;
  lastIndex = 0;
  lastTerm = 0;
  /** The terms of the entries from baseIndex + 1. */
  #terms: (number | null)[] = [];

  constructor(node: SimulatedNode) {
    this.node = node;
    this.id = node.id;
  }

  /** The term of an entry before the event. */
  termBefore(index: number): number | null {
    return this.#terms[index - this.baseIndex - 1] ?? null;
  }

  statusDiffers(): boolean {
    const { view } = this;
    return view.term !== this.term || view.role !== this.role || view.vote !== this.vote;
  }

  isNewLeader(): boolean {
    return this.view.role === 'leader' && (this.role !== 'leader' || this.term !== this.view.term);
  }

  /** Whether the node led its current term at either end of the event. */
  hasLedTerm(): boolean {
    return this.view.role === 'leader' || (this.role === 'leader' && this.term === this.view.term);
  }

  /**
   * False only if the node certainly lacks the entry. A node that was `interrupted` in the middle of a handler may have
   * done more than its `view` shows.
   */
  mayHold(index: number, term: number): boolean {
    const { view } = this;
    if (view === null) return this.node.starts > 0;
    return this.node.interrupted || index <= view.baseIndex || view.termAt(index) === term;
  }

  /** False only if the node certainly holds no vote for the candidate in that term. */
  mayHaveVoted(candidate: NodeId, term: number): boolean {
    const { view } = this;
    if (view === null) return this.node.starts > 0;
    if (this.node.interrupted || this.id === candidate || view.term > term) return true;
    return view.term === term && (view.vote === undefined || view.vote === candidate);
  }

  /** Replaces the copy by the state that the node has restored from its disk. */
  rememberStart(): void {
    this.started = true;
    this.#terms = [];
    this.baseIndex = this.view.baseIndex;
    this.remember(0);
  }

  /** Updates the copy from `view`. `from` is the first index at which the log changed, or Infinity. */
  remember(from: number): void {
    const { view } = this;
    if (view.baseIndex !== this.baseIndex) {
      const dropped = view.baseIndex - this.baseIndex;
      if (dropped > 0 && dropped <= this.#terms.length) this.#terms.splice(0, dropped);
      else {
        this.#terms = [];
        from = view.baseIndex + 1;
      }
      this.baseIndex = view.baseIndex;
    }
    const first = Math.max(from, this.baseIndex + 1);
    const { lastIndex } = view;
    if (first <= lastIndex || this.#terms.length !== lastIndex - this.baseIndex) {
      const kept = Math.max(0, first - this.baseIndex - 1);
      if (kept < this.#terms.length) this.#terms.length = kept;
      for (let index = this.baseIndex + this.#terms.length + 1; index <= lastIndex; index++)
        this.#terms.push(view.termAt(index));
    }
    this.term = view.term;
    this.vote = view.vote;
    this.role = view.role;
    this.commit = view.commit;
    this.lastIndex = lastIndex;
    this.lastTerm = view.lastTerm;
  }

  /** The first index at which the log differs from the copy; Infinity if it does not. */
  firstChange(): number {
    const { view } = this;
    const { lastIndex, baseIndex } = view;
    if (baseIndex > this.baseIndex) {
      // A snapshot may have replaced a conflicting entry at the base but kept the entries after it.
      const replaced = this.termBefore(baseIndex);
      if (replaced !== null && view.baseTerm !== null && replaced !== view.baseTerm) return baseIndex + 1;
    }
    if (lastIndex === this.lastIndex && view.lastTerm === this.lastTerm && baseIndex >= this.baseIndex)
      return Number.POSITIVE_INFINITY;
    if (baseIndex > this.lastIndex || baseIndex < this.baseIndex) return baseIndex + 1;
    // By log matching, everything before a matching entry also matches, so scanning backwards finds the first change
    // quickly.
    let index = Math.min(lastIndex, this.lastIndex);
    const lowest = Math.max(baseIndex, this.baseIndex);
    while (index > lowest && view.termAt(index) !== this.termBefore(index)) index--;
    return index + 1;
  }
}
