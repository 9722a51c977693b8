/**
 * Builds the neighbour lists for the `topology` message of Maelstrom's broadcast workload. Nodes are free to ignore
 * them.
 */

import type { NodeId } from '../../world/world.ts';

/** Whether the nodes at two positions are neighbours, given that `low` is less than `high`. */
type Adjacent = (low: number, high: number, count: number) => boolean;

const tree =
  (branches: number): Adjacent =>
  (low, high) =>
    low === Math.floor((high - 1) / branches);

export const TOPOLOGIES = {
  grid(low, high, count) {
    const side = Math.ceil(Math.sqrt(count));
    return high - low === side || (high - low === 1 && high % side !== 0);
  },
  line: (low, high) => high - low === 1,
  total: () => true,
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
} satisfies { readonly [name: string]: Adjacent };

export function buildTopology(name: keyof typeof TOPOLOGIES, nodes: readonly NodeId[]): { [node: NodeId]: NodeId[] } {
  const neighbours = (a: number): NodeId[] =>
    nodes.filter((_, b) => a !== b && TOPOLOGIES[name](Math.min(a, b), Math.max(a, b), nodes.length));
  return Object.fromEntries(nodes.map((node, index) => [node, neighbours(index)]));
}
