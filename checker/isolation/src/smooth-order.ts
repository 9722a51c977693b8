/** Topological sort that always picks the ready node with the lowest rank. */

import type { Graph } from './graph.ts';

/** Returns each node's position in the order. Nodes on a cycle, or reachable from one, get -1. */
export const smoothOrder = ({ nodes, offsets, targets }: Graph, rank: (node: number) => number): Int32Array => {
  const waiting = new Int32Array(nodes);
  for (const target of targets) waiting[target]!++;
  const place = new Int32Array(nodes).fill(-1);
  /** A binary heap. */
  const ready: number[] = [];
  const isLower = (a: number, b: number): boolean => rank(ready[a]!) < rank(ready[b]!);
  const swap = (a: number, b: number): void => {
    [ready[a], ready[b]] = [ready[b]!, ready[a]!];
  };
  const add = (node: number): void => {
    let at = ready.push(node) - 1;
    for (let parent = (at - 1) >> 1; at > 0 && isLower(at, parent); parent = (at - 1) >> 1) {
      swap(at, parent);
      at = parent;
    }
  };
  const takeLowest = (): number => {
    swap(0, ready.length - 1);
    const lowest = ready.pop()!;
    for (let at = 0; ; ) {
      let least = at;
      for (const child of [2 * at + 1, 2 * at + 2]) if (child < ready.length && isLower(child, least)) least = child;
      if (least === at) return lowest;
      swap(at, least);
      at = least;
    }
  };
  for (let node = 0; node < nodes; node++) if (waiting[node] === 0) add(node);
  for (let count = 0; ready.length > 0; count++) {
    const node = takeLowest();
    place[node] = count;
    for (let at = offsets[node]!; at < offsets[node + 1]!; at++) if (--waiting[targets[at]!]! === 0) add(targets[at]!);
  }
  return place;
};
