/** Uses graphs as lists of lists. */

import { type Graph, graphOf } from './graph/graph.ts';

/** Leads from each group to its items, in numeric order. @param groupOf returns -1 to omit an item */
export const groupsOf = (groups: number, items: number, groupOf: (item: number) => number): Graph =>
  graphOf(groups, items, groupOf, (item) => item);

export const targetsOf = ({ offsets, targets }: Graph, node: number): Int32Array =>
  targets.subarray(offsets[node]!, offsets[node + 1]!);

/** @param nodes the number of possible targets */
export const reversed = (graph: Graph, nodes = graph.nodes): Graph => {
  const { offsets, targets } = graph;
  const sources = new Int32Array(targets.length);
  for (let node = 0; node < graph.nodes; node++)
    for (let at = offsets[node]!; at < offsets[node + 1]!; at++) sources[at] = node;
  return graphOf(
    nodes,
    targets.length,
    (edge) => targets[edge]!,
    (edge) => sources[edge]!,
  );
};
