/**
 * Finds the shortest cycle ("circle" in identifiers) by iterative deepening: two transactions, then three, and so on.
 * This is slow if no cycle is short, so the search has a budget of edge visits. Once that is spent, it returns the
 * first cycle it finds.
 */

import type { Budget } from '../budget.ts';
import { push } from '../lists.ts';
import type { LevelGraph } from '../rules.ts';
import { type Edges, LINK } from './edges.ts';

/** An edge from one transaction of a cycle to the next; the last leads back to the first. */
export interface Hop {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
}

export interface Circle {
  readonly hops: readonly Hop[];
  /** False if the budget was spent before all shorter ones were ruled out. */
  readonly isShortest: boolean;
  /**
   * How many sets of transactions form a cycle of this kind and length. If the budget ran out, this is a lower bound.
   */
  readonly count: number;
}

const EDGES_MAX = 30_000_000;
/** Budget for counting the cycles of the shortest length. */
const COUNTING_EDGES_MAX = 5_000_000;
/** What each phase may still visit once the caller's budget is spent: a violation needs its example. */
const LATE_EDGES_MAX = 300_000;

/**
 * @param graph the edges that the return path may use
 * @param closing edge kinds, one of which must occur in the cycle; these edges need not be in the graph
 * @param isPossible false if a closing edge is known to lie on no cycle
 */
export const shortestCircle = (
  edges: Edges,
  graph: LevelGraph,
  closing: number,
  isPossible: (source: number, target: number) => boolean,
  budget: Budget,
): Circle | null => {
  const search = new Search(edges, graph, budget);
  const candidates: number[] = [];
  for (let edge = 0; edge < edges.length; edge++)
    if ((edges.kinds.values[edge]! & closing) !== 0)
      if (isPossible(edges.sources.values[edge]!, edges.targets.values[edge]!)) candidates.push(edge);
  let isCut = true;
  for (let length = 1; isCut && search.edgesLeft > 0; length++) {
    isCut = false;
    for (const edge of candidates) {
      const hops = search.wayBack(edge, length);
      if (hops !== null) return { hops, isShortest: true, count: countLike(search, candidates, length) };
      isCut ||= search.wasCut;
      if (search.edgesLeft <= 0) break;
    }
  }
  search.edgesLeft = Number.POSITIVE_INFINITY;
  for (const edge of candidates) {
    const hops = search.wayBack(edge, Number.POSITIVE_INFINITY);
    if (hops !== null) return { hops, isShortest: false, count: 1 };
    if (budget.isSpent) break;
  }
  return null;
};

const countLike = (search: Search, candidates: readonly number[], length: number): number => {
  search.edgesLeft = COUNTING_EDGES_MAX;
  const found = new Set<string>();
  for (const edge of candidates) {
    const hops = search.wayBack(edge, length);
    if (hops !== null)
      found.add(
        hops
          .map(({ from }) => from)
          .sort((a, b) => a - b)
          .join(),
      );
    if (search.edgesLeft <= 0) break;
  }
  return found.size;
};

class Search {
  edgesLeft = EDGES_MAX;
  /** Whether the length limit cut the search short. */
  wasCut = false;
  private readonly edges: Edges;
  private readonly graph: LevelGraph;
  private readonly budget: Budget;
  /** For each node, its predecessor in the search; -1 if not yet reached. */
  private readonly cameFrom: Int32Array;
  private readonly cameBy: Int32Array;
  private readonly links = new Map<number, number[]>();
  private seen: number[] = [];

  constructor(edges: Edges, graph: LevelGraph, budget: Budget) {
    this.budget = budget;
    this.edges = edges;
    this.graph = graph;
    this.cameFrom = new Int32Array(graph.nodes).fill(-1);
    this.cameBy = new Int32Array(graph.nodes);
    for (let edge = 0; edge < edges.length; edge++)
      if (edges.kinds.values[edge] === LINK) {
        const source = edges.sources.values[edge]!;
        push(this.links, source, edges.targets.values[edge]!);
      }
  }

  /** Completes a cycle with a path of at most `lengthMax` hops from the edge's target back to its source. */
  wayBack(edge: number, lengthMax: number): readonly Hop[] | null {
    const { graph, cameFrom, cameBy } = this;
    if (!this.budget.spend(this.seen.length) && lengthMax < Number.POSITIVE_INFINITY)
      this.edgesLeft = Math.min(this.edgesLeft, LATE_EDGES_MAX);
    for (const node of this.seen) cameFrom[node] = -1;
    this.seen = [];
    this.wasCut = false;
    const source = this.edges.sources.values[edge]!;
    const kind = this.edges.kinds.values[edge]!;
    const entersSnapshot = graph.entersSnapshot[kind] === 1;
    const goal = graph.leavesSnapshot[kind] === 1 ? graph.snapshot(source) : graph.commit(source);
    const frontier: number[] = [];
    const reach = (node: number, from: number, by: number): void => {
      if (cameFrom[node] !== -1) return;
      cameFrom[node] = from;
      cameBy[node] = by;
      this.seen.push(node);
      frontier.push(node);
    };
    for (const start of this.standsFor(this.edges.targets.values[edge]!)) {
      const node = entersSnapshot ? graph.snapshot(start) : graph.commit(start);
      reach(node, node, -1);
    }
    for (let length = 0; frontier.length > 0; length++) {
      const next: number[] = [];
      while (frontier.length > 0) {
        const node = frontier.pop()!;
        for (let at = graph.offsets[node]!; at < graph.offsets[node + 1]!; at++) {
          this.edgesLeft--;
          const target = graph.targets[at]!;
          const by = graph.edges[at]!;
          // Only edges that leave a transaction add to the length. Snapshot-to-commit edges and edges out of helpers
          // are free.
          const isFree = by >= this.edges.length || this.edges.sources.values[by]! >= this.edges.transactions;
          if (cameFrom[target] !== -1) continue;
          if (isFree) reach(target, node, by);
          else if (length < lengthMax) next.push(target, node, by);
          else this.wasCut = true;
        }
      }
      if (cameFrom[goal] !== -1) return this.hopsTo(goal, edge);
      for (let at = 0; at < next.length; at += 3) reach(next[at]!, next[at + 1]!, next[at + 2]!);
      if (this.edgesLeft <= 0) return null;
    }
    return null;
  }

  private standsFor(node: number): readonly number[] {
    const transactions: number[] = [];
    for (const open = [node]; open.length > 0; this.edgesLeft--) {
      const next = open.pop()!;
      if (next < this.edges.transactions) transactions.push(next);
      else for (const linked of (this.links.get(next) ?? []).toReversed()) open.push(linked);
    }
    return transactions;
  }

  private hopsTo(goal: number, closing: number): readonly Hop[] {
    const { sources, targets, kinds, transactions } = this.edges;
    const path: number[] = [];
    let start = goal;
    for (; this.cameFrom[start] !== start; start = this.cameFrom[start]!)
      if (this.cameBy[start]! < this.edges.length) path.push(this.cameBy[start]!);
    const hops: Hop[] = [];
    const first = this.graph.transactionOf(start);
    hops.push({ from: sources.values[closing]!, to: first, kind: kinds.values[closing]! });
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
