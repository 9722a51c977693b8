/**
 * The transitive closure, limited to a window: each node has a bit for the nodes that follow it closely in topological
 * order. Writes whose order is in doubt are mostly close, so a narrow window answers most questions in linear memory.
 */

import type { Budget } from '../budget.ts';
import type { Layout } from './polygraph.ts';

export class Reachability {
  /** The number of positions in the topological order that the window spans. */
  readonly window: number;
  /** How far ahead every node's window reaches. It is aligned to words, so a part may lie behind the node. */
  readonly guaranteedWindow: number;
  private readonly words: number;
  /**
   * A bit set of `words` words for each position p. Its first word covers the aligned block of 32 positions that
   * contains p.
   */
  private readonly rows: Int32Array;

  constructor(nodes: number, words: number) {
    this.window = 32 * words;
    this.guaranteedWindow = 32 * (words - 1);
    this.words = words;
    this.rows = new Int32Array(nodes * words);
  }

  /** If the budget runs out, some paths stay unknown. */
  compute({ graph: { nodes, offsets, targets }, nodeAt, positionOf }: Layout, budget: Budget): void {
    const { rows, words } = this;
    rows.fill(0);
    for (let from = nodes - 1; from >= 0; from--) {
      const node = nodeAt[from]!;
      for (let at = offsets[node + 1]! - 1; at >= offsets[node]!; at--) {
        const to = positionOf[targets[at]!]!;
        const shift = (to >> 5) - (from >> 5);
        if (shift >= words || this.reaches(from, to)) continue;
        if (!budget.spend(words >> 3)) return;
        const row = from * words + shift;
        rows[row]! |= 1 << (to & 31);
        for (let word = 0, other = to * words; word < words - shift; word++) rows[row + word]! |= rows[other + word]!;
      }
    }
  }

  /** Whether a path is known to lead from one position to another. */
  reaches(from: number, to: number): boolean {
    const shift = (to >> 5) - (from >> 5);
    return to > from && shift < this.words && (this.rows[from * this.words + shift]! & (1 << (to & 31))) !== 0;
  }
}
