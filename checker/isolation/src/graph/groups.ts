/**
 * Groups numbered items without allocating an array for each group. The result is a `Graph` in which node g has the
 * items of group g as its targets.
 */

import { buildGraph, type Graph } from './graph.ts';

/**
 * Each group lists its items in numeric order.
 * @param groupOf returns -1 to omit an item
 */
export const groupItems = (groupCount: number, itemCount: number, groupOf: (item: number) => number): Graph =>
  buildGraph(groupCount, itemCount, groupOf, (item) => item);

export const targetsOf = ({ offsets, targets }: Graph, node: number): Int32Array =>
  targets.subarray(offsets[node]!, offsets[node + 1]!);

/** The items of one group in a result of `groupItems`. */
export const itemsInGroup: (groups: Graph, group: number) => Int32Array = targetsOf;

/** @param nodes the number of possible targets */
export const reverseGraph = (graph: Graph, nodes = graph.nodes): Graph => {
  const { offsets, targets } = graph;
  const sources = new Int32Array(targets.length);
  for (let node = 0; node < graph.nodes; node++)
    for (let at = offsets[node]!; at < offsets[node + 1]!; at++) sources[at] = node;
  return buildGraph(
    nodes,
    targets.length,
    (edge) => targets[edge]!,
    (edge) => sources[edge]!,
  );
};
