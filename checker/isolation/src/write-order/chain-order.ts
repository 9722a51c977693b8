/**
 * Tracks the version order that the solver's current layout suggests, and finds the next pair of writes to decide. The
 * layout is a topological order of snapshots and commits, and a chain is a run of consecutive versions of one key.
 *
 * Each key's chains are kept sorted by their first commit while nodes move. Two neighbours overlap if a ww or rw edge
 * from the first to the second would lead backwards in the layout. Every chain that overlaps its successor is on the
 * `unchecked` stack, so once that is empty, the layout agrees with a complete version order.
 */

import type { Graph } from '../graph/graph.ts';
import { groupItems, reverseGraph } from '../graph/groups.ts';
import { isCycleLevel } from '../graph/level-graph.ts';
import type { Direction } from './ordered-graph.ts';
import { type Chains, type Layout, sortChainsByKey, sortChainsByPosition } from './polygraph.ts';
import { NONE } from './traversal.ts';

/** An order of two chains of the same key. */
export interface Precedence {
  readonly before: number;
  readonly after: number;
}

export class ChainOrder {
  /**
   * These map a transaction to the chains whose last version it read, whose last version it wrote, and whose first
   * version it wrote.
   */
  readonly readBy: Graph;
  readonly endedBy: Graph;
  private readonly begunBy: Graph;
  private readonly chains: Chains;
  private readonly layout: Layout;
  /** False at causal and parallel snapshot isolation, whose layouts ignore rw edges. */
  private readonly hasRwEdges: boolean;
  private readonly sorted: Int32Array;
  private readonly sortedIndexOf: Int32Array;
  /** A stack of the chains that may overlap their successors. */
  private readonly unchecked: number[];
  private readonly isUnchecked: Uint8Array;

  constructor(chains: Chains, transactions: number, layout: Layout) {
    const { length } = chains.key;
    this.chains = chains;
    this.layout = layout;
    this.hasRwEdges = isCycleLevel(layout.level);
    this.readBy = reverseGraph(chains.readers, transactions);
    this.endedBy = groupItems(transactions, length, (chain) => chains.lastWriter[chain]!);
    this.begunBy = groupItems(transactions, length, (chain) => chains.firstWriter[chain]!);
    this.sorted = sortChainsByKey(chains, layout);
    this.sortedIndexOf = new Int32Array(length);
    for (let at = 0; at < length; at++) this.sortedIndexOf[this.sorted[at]!] = at;
    this.unchecked = Array.from(sortChainsByPosition(chains, layout).reverse());
    this.isUnchecked = new Uint8Array(length).fill(1);
  }

  /** The next (direction 1) or the previous (-1) chain of the same key, or NONE. */
  neighbour(chain: number, direction: Direction): number {
    const at = this.sortedIndexOf[chain]! + direction;
    const { key } = this.chains;
    return at >= 0 && at < key.length && key[at] === key[chain] ? this.sorted[at]! : NONE;
  }

  /**
   * Finds two overlapping chains, and returns them in the order that disturbs the layout less. Null if there are none.
   */
  findOverlappingPair(): Precedence | null {
    for (const { unchecked } = this; unchecked.length > 0; this.isUnchecked[unchecked.pop()!] = 0) {
      const chain = unchecked[unchecked.length - 1]!;
      const next = this.neighbour(chain, 1);
      const overlap = next === NONE ? 0 : this.measureOverlap(chain, next);
      if (overlap > 0)
        return overlap <= this.measureOverlap(next, chain)
          ? { before: chain, after: next }
          : { before: next, after: chain };
    }
    return null;
  }

  /** Restores the sort order after a node moved in the layout, and marks the chains that may overlap now. */
  onMoved(node: number, direction: Direction): void {
    const { begunBy, endedBy, readBy } = this;
    const { graph } = this.layout;
    const transaction = graph.transactionOf(node);
    // Higher numbers are helper nodes, which belong to no chain.
    if (transaction >= begunBy.nodes) return;
    for (let at = begunBy.offsets[transaction]!; at < begunBy.offsets[transaction + 1]!; at++) {
      this.markUnchecked(this.neighbour(begunBy.targets[at]!, -1));
      if (node === graph.commit(transaction)) this.restoreSortOrder(begunBy.targets[at]!, direction);
    }
    // A chain's last writer and readers can cause an overlap only by moving later.
    if (direction === 1)
      for (const { offsets, targets } of [endedBy, readBy])
        for (let at = offsets[transaction]!; at < offsets[transaction + 1]!; at++) this.markUnchecked(targets[at]!);
  }

  /** The greatest distance by which an edge would lead backwards if one chain preceded the other. */
  private measureOverlap(before: number, after: number): number {
    const { graph, positionOf, wwTarget } = this.layout;
    const { firstWriter, lastWriter, readers } = this.chains;
    const commit = this.firstCommitPosition(after);
    let distance = positionOf[graph.commit(lastWriter[before]!)]! - positionOf[wwTarget(firstWriter[after]!)]!;
    if (this.hasRwEdges)
      for (let at = readers.offsets[before]!; at < readers.offsets[before + 1]!; at++)
        distance = Math.max(distance, positionOf[graph.snapshot(readers.targets[at]!)]! - commit);
    return distance;
  }

  private firstCommitPosition(chain: number): number {
    return this.layout.positionOf[this.layout.graph.commit(this.chains.firstWriter[chain]!)]!;
  }

  private restoreSortOrder(chain: number, direction: Direction): void {
    const { sorted, sortedIndexOf } = this;
    for (let other = this.neighbour(chain, direction); other !== NONE; other = this.neighbour(chain, direction)) {
      if (direction * this.firstCommitPosition(other) > direction * this.firstCommitPosition(chain)) break;
      sortedIndexOf[chain]! += direction;
      sortedIndexOf[other]! -= direction;
      sorted[sortedIndexOf[chain]!] = chain;
      sorted[sortedIndexOf[other]!] = other;
    }
    this.markUnchecked(chain);
    this.markUnchecked(this.neighbour(chain, -1));
  }

  private markUnchecked(chain: number): void {
    if (chain === NONE || this.isUnchecked[chain] === 1) return;
    this.isUnchecked[chain] = 1;
    this.unchecked.push(chain);
  }
}
