/**
 * Incremental cycle detection for the search for a version order. The graph has known edges, which are fixed, and
 * chosen edges, which the solver adds with a literal and removes when it backtracks.
 *
 * The invariant is that the layout is a topological order of all of them (after Marchetti-Spaccamela, Nanni and
 * Rohnert, 1996). For a new edge against the order, only the nodes between its ends are searched. Either the source's
 * ancestors move before the target or the target's descendants move behind the source, whichever are fewer. Removing an
 * edge moves nothing.
 */

import type { Budget } from '../budget.ts';
import type { Graph } from '../graph/graph.ts';
import { reverseGraph } from '../graph/groups.ts';
import type { Layout } from './polygraph.ts';
import { NONE, Traversal } from './traversal.ts';

/** 1 is along the edges, towards later positions. */
export type Direction = 1 | -1;

/** Receives each node that passed others, beginning with the one that is now furthest in that direction. */
type OnMoved = (node: number, direction: Direction) => void;

interface ChosenEdge {
  readonly from: number;
  readonly to: number;
  readonly literal: number;
  /** The previous edge from the same node, or NONE. */
  readonly sibling: number;
}

/** The edges as seen in one direction. */
class Adjacency {
  readonly direction: Direction;
  readonly known: Graph;
  readonly chosen: ChosenEdge[] = [];
  /** For each node, its last chosen edge. */
  readonly newest: Int32Array;
  readonly traversal: Traversal;

  constructor(known: Graph, direction: Direction) {
    this.direction = direction;
    this.known = known;
    this.newest = new Int32Array(known.nodes).fill(NONE);
    this.traversal = new Traversal(known.nodes);
  }

  add(from: number, to: number, literal: number): void {
    this.newest[from] = this.chosen.push({ from, to, literal, sibling: this.newest[from]! }) - 1;
  }

  truncate(length: number): void {
    while (this.chosen.length > length) {
      const { from, sibling } = this.chosen.pop()!;
      this.newest[from] = sibling;
    }
  }
}

export class OrderedGraph {
  private readonly layout: Layout;
  private readonly onMoved: OnMoved;
  private readonly budget: Budget;
  private readonly forward: Adjacency;
  private readonly backward: Adjacency;

  constructor(layout: Layout, onMoved: OnMoved, budget: Budget) {
    this.layout = layout;
    this.onMoved = onMoved;
    this.budget = budget;
    this.forward = new Adjacency(layout.graph, 1);
    this.backward = new Adjacency(reverseGraph(layout.graph), -1);
  }

  /** The number of chosen edges. */
  get length(): number {
    return this.forward.chosen.length;
  }

  truncate(length: number): void {
    this.forward.truncate(length);
    this.backward.truncate(length);
  }

  /** Adds an edge from each source. If that would close a cycle, returns the literals on the cycle instead. */
  add(sources: readonly number[], target: number, literal: number): number[] | null {
    const { forward, backward } = this;
    const { positionOf } = this.layout;
    const low = positionOf[target]!;
    const sourcesAfterTarget = sources.filter((source) => positionOf[source]! > low);
    this.budget.spend(10 * sources.length);
    if (sourcesAfterTarget.length > 0) {
      const high = sourcesAfterTarget.reduce((latest, source) => Math.max(latest, positionOf[source]!), low);
      this.explore(backward, sourcesAfterTarget, low, () => backward.traversal.has(target));
      if (backward.traversal.has(target)) return [literal, ...backward.traversal.choicesTo(target)];
      const hasFewerAncestors = (): boolean => backward.traversal.nodes.length < forward.traversal.nodes.length;
      this.explore(forward, [target], high, hasFewerAncestors);
      if (hasFewerAncestors()) this.move(backward, high, low);
      else this.move(forward, low, high);
    }
    for (const source of sources) {
      forward.add(source, target, literal);
      backward.add(target, source, literal);
    }
    return null;
  }

  /** Traverses the graph from `starts`, no further than the position `bound`. */
  private explore(adjacency: Adjacency, starts: readonly number[], bound: number, shouldStop: () => boolean): void {
    const { traversal, direction, chosen, newest } = adjacency;
    const { offsets, targets } = adjacency.known;
    const { positionOf } = this.layout;
    traversal.clear();
    for (const start of starts) traversal.reach(start);
    for (let node = traversal.takeNext(); node !== NONE && !shouldStop(); node = traversal.takeNext()) {
      this.budget.spend(4 + offsets[node + 1]! - offsets[node]!);
      for (let at = offsets[node]!; at < offsets[node + 1]!; at++)
        if (direction * positionOf[targets[at]!]! <= direction * bound) traversal.reach(targets[at]!, node);
      for (let at = newest[node]!; at !== NONE; at = chosen[at]!.sibling) {
        const { to, literal } = chosen[at]!;
        if (direction * positionOf[to]! <= direction * bound) traversal.reachLater(to, node, literal);
      }
    }
  }

  /** Moves the nodes of the last traversal past all others between two positions. */
  private move({ traversal, direction }: Adjacency, from: number, to: number): void {
    const { positionOf, nodeAt } = this.layout;
    const moved: number[] = [];
    let nextPosition = from;
    const put = (node: number): void => {
      nodeAt[nextPosition] = node;
      positionOf[node] = nextPosition;
      nextPosition += direction;
    };
    for (let position = from; position !== to + direction; position += direction)
      if (traversal.has(nodeAt[position]!)) moved.push(nodeAt[position]!);
      else put(nodeAt[position]!);
    for (const node of moved) put(node);
    for (const node of moved.reverse()) this.onMoved(node, direction);
    this.budget.spend((Math.abs(to - from) >> 1) + 20 * moved.length);
  }
}
