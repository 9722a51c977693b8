/**
 * Keeps a layout in topological order while chosen edges come and go (after Marchetti-Spaccamela, Nanni and Rohnert,
 * 1996). An edge against the order moves only nodes between its ends, and removing an edge moves nothing.
 */

import type { Budget } from '../budget.ts';
import type { Graph } from '../graph/graph.ts';
import { reversed } from '../groups.ts';
import type { Layout } from './problem.ts';
import { NONE, Walk } from './walk.ts';

/** 1 is along the edges, towards later places. */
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
class Side {
  readonly direction: Direction;
  readonly certain: Graph;
  readonly chosen: ChosenEdge[] = [];
  /** For each node, its last chosen edge. */
  readonly newest: Int32Array;
  readonly walk: Walk;

  constructor(certain: Graph, direction: Direction) {
    this.direction = direction;
    this.certain = certain;
    this.newest = new Int32Array(certain.nodes).fill(NONE);
    this.walk = new Walk(certain.nodes);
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
  private readonly forward: Side;
  private readonly backward: Side;

  constructor(layout: Layout, onMoved: OnMoved, budget: Budget) {
    this.layout = layout;
    this.onMoved = onMoved;
    this.budget = budget;
    this.forward = new Side(layout.graph, 1);
    this.backward = new Side(reversed(layout.graph), -1);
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
    const { placeOf } = this.layout;
    const low = placeOf[target]!;
    const late = sources.filter((source) => placeOf[source]! > low);
    this.budget.spend(10 * sources.length);
    if (late.length > 0) {
      const high = late.reduce((latest, source) => Math.max(latest, placeOf[source]!), low);
      this.explore(backward, late, low, () => backward.walk.has(target));
      if (backward.walk.has(target)) return [literal, ...backward.walk.choicesTo(target)];
      const isBackwardLess = (): boolean => backward.walk.nodes.length < forward.walk.nodes.length;
      this.explore(forward, [target], high, isBackwardLess);
      if (isBackwardLess()) this.move(backward, high, low);
      else this.move(forward, low, high);
    }
    for (const source of sources) {
      forward.add(source, target, literal);
      backward.add(target, source, literal);
    }
    return null;
  }

  /** Walks from the starts, no further than the place `bound`. */
  private explore(side: Side, starts: readonly number[], bound: number, isEnough: () => boolean): void {
    const { walk, direction, chosen, newest } = side;
    const { offsets, targets } = side.certain;
    const { placeOf } = this.layout;
    walk.clear();
    for (const start of starts) walk.reach(start);
    for (let node = walk.take(); node !== NONE && !isEnough(); node = walk.take()) {
      this.budget.spend(4 + offsets[node + 1]! - offsets[node]!);
      for (let at = offsets[node]!; at < offsets[node + 1]!; at++)
        if (direction * placeOf[targets[at]!]! <= direction * bound) walk.reach(targets[at]!, node);
      for (let at = newest[node]!; at !== NONE; at = chosen[at]!.sibling) {
        const { to, literal } = chosen[at]!;
        if (direction * placeOf[to]! <= direction * bound) walk.reachLater(to, node, literal);
      }
    }
  }

  /** Moves the nodes of the last walk past all others between two places. */
  private move({ walk, direction }: Side, from: number, to: number): void {
    const { placeOf, nodeAt } = this.layout;
    const moved: number[] = [];
    let free = from;
    const put = (node: number): void => {
      nodeAt[free] = node;
      placeOf[node] = free;
      free += direction;
    };
    for (let place = from; place !== to + direction; place += direction)
      if (walk.has(nodeAt[place]!)) moved.push(nodeAt[place]!);
      else put(nodeAt[place]!);
    for (const node of moved) put(node);
    for (const node of moved.reverse()) this.onMoved(node, direction);
    this.budget.spend((Math.abs(to - from) >> 1) + 20 * moved.length);
  }
}
