/**
 * Cuts a dependency graph down to its strongly connected components of more than one node. The result contains every
 * cycle and is usually small, so the list-append checker runs its slower searches on it. As in the whole graph,
 * transactions are numbered before helper nodes.
 */

import { Edges } from './edges.ts';
import type { Components } from './graph.ts';

export interface CyclicSubgraph {
  readonly edges: Edges;
  /** Maps each node of the subgraph to its number in the graph of the whole history. */
  readonly numberInHistory: Int32Array;
  /** Maps each node of the whole graph to its number in the subgraph, or to -1 if it lies on no cycle. */
  readonly subgraphNodeOf: Int32Array;
}

/** @param components the components of the whole graph, with nodes numbered as in `edges` */
export const extractCyclicSubgraph = (edges: Edges, { componentOf, isCyclic }: Components): CyclicSubgraph => {
  const isOnCycle = (node: number): boolean => isCyclic[componentOf[node]!] === 1;
  const subgraphNodeOf = new Int32Array(edges.nodes).fill(-1);
  let transactions = 0;
  for (let node = 0; node < edges.transactions; node++) if (isOnCycle(node)) subgraphNodeOf[node] = transactions++;
  const subgraph = new Edges(transactions);
  for (let node = edges.transactions; node < edges.nodes; node++)
    if (isOnCycle(node)) subgraphNodeOf[node] = subgraph.addHelperNode();
  const numberInHistory = new Int32Array(subgraph.nodes);
  for (let node = 0; node < edges.nodes; node++)
    if (subgraphNodeOf[node]! >= 0) numberInHistory[subgraphNodeOf[node]!] = node;
  const sources = edges.sources.used;
  const targets = edges.targets.used;
  const kinds = edges.kinds.used;
  for (let edge = 0; edge < edges.length; edge++) {
    const source = subgraphNodeOf[sources[edge]!]!;
    const target = subgraphNodeOf[targets[edge]!]!;
    if (source >= 0 && target >= 0 && componentOf[sources[edge]!] === componentOf[targets[edge]!])
      subgraph.add(source, target, kinds[edge]!);
  }
  return { edges: subgraph, numberInHistory, subgraphNodeOf };
};
