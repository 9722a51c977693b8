/**
 * Finds a shortest dependency cycle, to report as the example of an anomaly. For each edge of a required kind (a
 * closing edge), a breadth-first search looks for a path from its target back to its source. The searches deepen
 * iteratively: cycles of two transactions, then of three, and so on. This is slow if no cycle is short, so the number
 * of edge visits is limited. Past that limit, the first cycle found is returned.
 *
 * Only transactions count towards the length. Helper nodes, which stand for a moment or for a set of transactions, do
 * not appear in the result.
 */

import type { Budget } from '../budget.ts';
import { type Edges, LINK } from './edges.ts';
import type { LevelGraph } from './level-graph.ts';

/** An edge from one transaction of a cycle to the next; the last leads back to the first. */
export interface Hop {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
}

export interface Cycle {
  readonly hops: readonly Hop[];
  /** False if the budget was spent before all shorter ones were ruled out. */
  readonly isShortest: boolean;
  /**
   * How many sets of transactions form a cycle of this kind and length. If the budget ran out, this is a lower bound.
   */
  readonly count: number;
}

const EDGE_VISITS_MAX = 30_000_000;
/** Budget for counting the cycles of the shortest length. */
const COUNTING_VISITS_MAX = 5_000_000;
/** What each phase may still visit once the caller's budget is spent: a violation needs its example. */
const OVERTIME_VISITS_MAX = 300_000;

/**
 * @param graph the edges that the return path may use
 * @param closingKinds a mask of edge kinds, one of which must occur in the cycle; these edges need not be in the graph
 * @param isPossible false if a closing edge is known to lie on no cycle
 */
export const findShortestCycle = (
  edges: Edges,
  graph: LevelGraph,
  closingKinds: number,
  isPossible: (source: number, target: number) => boolean,
  budget: Budget,
): Cycle | null => {
  const search = new ReturnPathSearch(edges, graph, budget);
  const candidates: number[] = [];
  for (let edge = 0; edge < edges.length; edge++)
    if ((edges.kinds.values[edge]! & closingKinds) !== 0)
      if (isPossible(edges.sources.values[edge]!, edges.targets.values[edge]!)) candidates.push(edge);
  let mayHaveLongerCycle = true;
  for (let length = 1; mayHaveLongerCycle && search.edgeVisitsLeft > 0; length++) {
    mayHaveLongerCycle = false;
    for (const edge of candidates) {
      const hops = search.closeCycle(edge, length);
      if (hops !== null) return { hops, isShortest: true, count: countCyclesOfLength(search, candidates, length) };
      mayHaveLongerCycle ||= search.hitLengthLimit;
      if (search.edgeVisitsLeft <= 0) break;
    }
  }
  search.edgeVisitsLeft = Number.POSITIVE_INFINITY;
  for (const edge of candidates) {
    const hops = search.closeCycle(edge, Number.POSITIVE_INFINITY);
    if (hops !== null) return { hops, isShortest: false, count: 1 };
    if (budget.isSpent) break;
  }
  return null;
};

const countCyclesOfLength = (search: ReturnPathSearch, candidates: readonly number[], length: number): number => {
  search.edgeVisitsLeft = COUNTING_VISITS_MAX;
  const found = new Set<string>();
  for (const edge of candidates) {
    const hops = search.closeCycle(edge, length);
    if (hops !== null)
      found.add(
        hops
          .map(({ from }) => from)
          .sort((a, b) => a - b)
          .join(),
      );
    if (search.edgeVisitsLeft <= 0) break;
  }
  return found.size;
};

class ReturnPathSearch {
  edgeVisitsLeft = EDGE_VISITS_MAX;
  /** Whether the length limit cut the search short. */
  hitLengthLimit = false;
  private readonly edges: Edges;
  private readonly graph: LevelGraph;
  private readonly budget: Budget;
  /** For each node, its predecessor in the search; -1 if not yet reached. */
  private readonly predecessor: Int32Array;
  /** For each reached node, the edge from its predecessor. */
  private readonly incomingEdge: Int32Array;
  /** For each helper node, the targets of its LINK edges. */
  private readonly links = new Map<number, number[]>();
  private seen: number[] = [];

  constructor(edges: Edges, graph: LevelGraph, budget: Budget) {
    this.budget = budget;
    this.edges = edges;
    this.graph = graph;
    this.predecessor = new Int32Array(graph.nodes).fill(-1);
    this.incomingEdge = new Int32Array(graph.nodes);
    for (let edge = 0; edge < edges.length; edge++)
      if (edges.kinds.values[edge] === LINK) {
        const source = edges.sources.values[edge]!;
        this.links.getOrInsert(source, []).push(edges.targets.values[edge]!);
      }
  }

  /** Completes a cycle with a path of at most `lengthMax` hops from the edge's target back to its source. */
  closeCycle(edge: number, lengthMax: number): readonly Hop[] | null {
    const { graph, predecessor, incomingEdge } = this;
    if (!this.budget.spend(this.seen.length) && lengthMax < Number.POSITIVE_INFINITY)
      this.edgeVisitsLeft = Math.min(this.edgeVisitsLeft, OVERTIME_VISITS_MAX);
    for (const node of this.seen) predecessor[node] = -1;
    this.seen = [];
    this.hitLengthLimit = false;
    const source = this.edges.sources.values[edge]!;
    const kind = this.edges.kinds.values[edge]!;
    // The graph may split a transaction into a snapshot node and a commit node. The edge's kind says which one it uses.
    const entersSnapshot = graph.entersSnapshot[kind] === 1;
    const goal = graph.leavesSnapshot[kind] === 1 ? graph.snapshot(source) : graph.commit(source);
    const frontier: number[] = [];
    const reach = (node: number, from: number, viaEdge: number): void => {
      if (predecessor[node] !== -1) return;
      predecessor[node] = from;
      incomingEdge[node] = viaEdge;
      this.seen.push(node);
      frontier.push(node);
    };
    for (const start of this.expandToTransactions(this.edges.targets.values[edge]!)) {
      const node = entersSnapshot ? graph.snapshot(start) : graph.commit(start);
      reach(node, node, -1);
    }
    for (let length = 0; frontier.length > 0; length++) {
      // The next layer of the search, as flat triples of node, predecessor and edge.
      const next: number[] = [];
      while (frontier.length > 0) {
        const node = frontier.pop()!;
        for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++) {
          this.edgeVisitsLeft--;
          const target = graph.targets[at]!;
          const viaEdge = graph.edges[at]!;
          // Only edges that leave a transaction add to the length. Snapshot-to-commit edges and edges out of helpers
          // are free.
          const isSnapshotToCommit = viaEdge >= this.edges.length;
          const isFree = isSnapshotToCommit || this.edges.sources.values[viaEdge]! >= this.edges.transactions;
          if (predecessor[target] !== -1) continue;
          if (isFree) reach(target, node, viaEdge);
          else if (length < lengthMax) next.push(target, node, viaEdge);
          else this.hitLengthLimit = true;
        }
      }
      if (predecessor[goal] !== -1) return this.traceHops(goal, edge);
      for (let at = 0; at < next.length; at += 3) reach(next[at]!, next[at + 1]!, next[at + 2]!);
      if (this.edgeVisitsLeft <= 0) return null;
    }
    return null;
  }

  /** The node itself if it is a transaction, otherwise the transactions that the helper node stands for. */
  private expandToTransactions(node: number): readonly number[] {
    const transactions: number[] = [];
    for (const stack = [node]; stack.length > 0; this.edgeVisitsLeft--) {
      const next = stack.pop()!;
      if (next < this.edges.transactions) transactions.push(next);
      else for (const linked of (this.links.get(next) ?? []).toReversed()) stack.push(linked);
    }
    return transactions;
  }

  /** Follows the predecessors back from `goal`, and merges each path through helper nodes into one hop. */
  private traceHops(goal: number, closingEdge: number): readonly Hop[] {
    const { sources, targets, kinds, transactions } = this.edges;
    const path: number[] = [];
    let start = goal;
    for (; this.predecessor[start] !== start; start = this.predecessor[start]!)
      if (this.incomingEdge[start]! < this.edges.length) path.push(this.incomingEdge[start]!);
    const hops: Hop[] = [];
    const first = this.graph.transactionOf(start);
    hops.push({ from: sources.values[closingEdge]!, to: first, kind: kinds.values[closingEdge]! });
    let from = first;
    let kind = 0;
    for (const edge of path.reverse()) {
      if (sources.values[edge]! < transactions) {
        from = sources.values[edge]!;
        kind = kinds.values[edge]!;
      }
      if (targets.values[edge]! < transactions) hops.push({ from, to: targets.values[edge]!, kind });
    }
    return hops;
  }
}
