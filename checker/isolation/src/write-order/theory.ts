/**
 * The theory, in the sense of SMT, that connects the CDCL solver to the dependency graph. A variable is the order of
 * two chains (runs of consecutive versions) of one key. Assuming a literal adds the ww and rw edges of that order, and
 * a forbidden cycle is a conflict.
 *
 * Variables are created lazily. The layout is a topological order of the graph so far, and a pair of chains becomes a
 * variable only when the layout agrees with neither of its orders, so most pairs never do. Retracting a literal leaves
 * the layout as it is, so the work on the rest of a long history is not lost.
 */

import type { Budget } from '../budget.ts';
import { isCycleLevel } from '../graph/level-graph.ts';
import { ChainOrder, type Precedence } from './chain-order.ts';
import { OrderedGraph } from './ordered-graph.ts';
import type { Chains, Layout, Polygraph } from './polygraph.ts';
import type { Conflict, Theory } from './solver.ts';
import { createStaleReadFinder } from './stale-reads.ts';

export class WriteOrderTheory implements Theory {
  /** The precedences that closed the last forbidden cycle. */
  lastCycle: readonly Precedence[] = [];
  private readonly chains: Chains;
  private readonly layout: Layout;
  private readonly order: ChainOrder;
  private readonly graph: OrderedGraph;
  /** Null if the layout has the rw edges, so that a stale read is a cycle. */
  private readonly findStaleRead: ReturnType<typeof createStaleReadFinder> | null;
  /** The order of two chains that each literal stands for. */
  private readonly precedences: Precedence[] = [];
  private readonly literals = new Map<number, number>();
  /** For each assumed literal, the number of chosen edges before it. */
  private readonly edgeCounts: number[] = [];

  /** The search rearranges `layout`, which ends up as the solution. */
  constructor(polygraph: Polygraph, layout: Layout, budget: Budget) {
    this.chains = polygraph.chains;
    this.layout = layout;
    this.order = new ChainOrder(polygraph.chains, polygraph.edges.transactions, layout);
    this.graph = new OrderedGraph(layout, (node, direction) => this.order.onMoved(node, direction), budget);
    this.findStaleRead = isCycleLevel(layout.level)
      ? null
      : createStaleReadFinder(polygraph, layout, this.order, budget);
  }

  next(): number | Conflict | null {
    const pair = this.order.findOverlappingPair();
    if (pair !== null) return this.literalOf(pair);
    const stale = this.findStaleRead?.() ?? null;
    if (stale === null) return null;
    this.lastCycle = stale;
    return stale.map((precedence) => this.literalOf(precedence));
  }

  assume(literal: number): Conflict | null {
    const { firstWriter, lastWriter, readers } = this.chains;
    const { commit, snapshot } = this.layout.graph;
    const { before, after } = this.precedences[literal]!;
    const writer = firstWriter[after]!;
    this.edgeCounts.push(this.graph.length);
    const hasRwEdges = this.findStaleRead === null;
    const snapshots: number[] = [];
    if (hasRwEdges)
      for (let at = readers.offsets[before]!; at < readers.offsets[before + 1]!; at++)
        if (readers.targets[at] !== writer) snapshots.push(snapshot(readers.targets[at]!));
    const conflict =
      this.graph.add(snapshots, commit(writer), literal) ??
      this.graph.add([commit(lastWriter[before]!)], this.layout.wwTarget(writer), literal);
    // A stale read makes a better example than a cycle of writes.
    if (conflict !== null && (hasRwEdges || this.lastCycle.length === 0))
      this.lastCycle = conflict.map((cause) => this.precedences[cause]!);
    return conflict;
  }

  retract(count: number): void {
    if (count >= this.edgeCounts.length) return;
    this.graph.truncate(this.edgeCounts[count]!);
    this.edgeCounts.length = count;
  }

  /** Creates the pair's variable on first use. Its even literal puts the chain with the lower number first. */
  private literalOf({ before, after }: Precedence): number {
    if (before > after) return this.literalOf({ before: after, after: before }) ^ 1;
    const pair = (after - before) * this.chains.key.length + before;
    if (!this.literals.has(pair)) {
      this.literals.set(pair, this.precedences.length);
      this.precedences.push({ before, after }, { before: after, after: before });
    }
    return this.literals.get(pair)!;
  }
}
