/**
 * Topological sort (Kahn's algorithm) that always picks the ready node with the lowest rank. With estimated commit
 * times as ranks, the order stays close to what probably happened.
 */

import type { Graph } from './graph.ts';

export interface TopologicalOrder {
  readonly positionOf: Int32Array;
  readonly nodeAt: Int32Array;
}

/** Null if the graph has a cycle. */
export const sortTopologically = ({ nodes, offsets, targets }: Graph, rank: Float64Array): TopologicalOrder | null => {
  const inDegree = new Int32Array(nodes);
  for (let at = 0; at < targets.length; at++) inDegree[targets[at]!]!++;
  const ready = new MinHeap(rank);
  for (let node = 0; node < nodes; node++) if (inDegree[node] === 0) ready.add(node);
  const order: TopologicalOrder = { positionOf: new Int32Array(nodes), nodeAt: new Int32Array(nodes) };
  for (let position = 0; position < nodes; position++) {
    if (ready.size === 0) return null;
    const node = ready.takeLowest();
    order.positionOf[node] = position;
    order.nodeAt[position] = node;
    for (let at = offsets[node]!; at < offsets[node + 1]!; at++)
      if (--inDegree[targets[at]!]! === 0) ready.add(targets[at]!);
  }
  return order;
};

class MinHeap {
  size = 0;
  private readonly nodes: Int32Array;
  private readonly rank: Float64Array;

  constructor(rank: Float64Array) {
    this.rank = rank;
    this.nodes = new Int32Array(rank.length);
  }

  add(node: number): void {
    const { nodes, rank } = this;
    let at = this.size++;
    for (; at > 0 && rank[node]! < rank[nodes[(at - 1) >> 1]!]!; at = (at - 1) >> 1) nodes[at] = nodes[(at - 1) >> 1]!;
    nodes[at] = node;
  }

  takeLowest(): number {
    const { nodes, rank } = this;
    const lowest = nodes[0]!;
    const node = nodes[--this.size]!;
    let at = 0;
    for (let child = 1; child < this.size; child = 2 * at + 1) {
      if (child + 1 < this.size && rank[nodes[child + 1]!]! < rank[nodes[child]!]!) child++;
      if (rank[nodes[child]!]! >= rank[node]!) break;
      nodes[at] = nodes[child]!;
      at = child;
    }
    nodes[at] = node;
    return lowest;
  }
}
