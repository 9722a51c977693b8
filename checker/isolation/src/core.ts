/** The part of a graph that lies on cycles. It contains every cyclic anomaly and is usually small. */

import { Edges } from './edges.ts';
import type { Components } from './graph.ts';

export interface Core {
  readonly edges: Edges;
  /** Maps each core node to its number in the whole graph. */
  readonly original: Int32Array;
  /** Maps each transaction of the whole graph to its number in the core, or to -1 if it is outside the core. */
  readonly inCore: Int32Array;
}

/** @param components the components of the whole graph, with nodes numbered as in `edges` */
export const coreOf = (edges: Edges, { of, isCircular }: Components): Core =>
  partOf(
    edges,
    (node) => isCircular[of[node]!] === 1,
    (source, target) => of[source] === of[target],
  );

/**
 * A renumbered subgraph: the nodes that `isIn` accepts, and the edges between them that `joins` allows.
 * @param numbering all transactions, in the order of their new numbers
 */
export const partOf = (
  edges: Edges,
  isIn: (node: number) => boolean,
  joins: (source: number, target: number) => boolean = () => true,
  numbering: Iterable<number> = new Int32Array(edges.transactions).keys(),
): Core => {
  const inCore = new Int32Array(edges.nodes).fill(-1);
  let transactions = 0;
  for (const node of numbering) if (isIn(node)) inCore[node] = transactions++;
  const core = new Edges(transactions);
  for (let node = edges.transactions; node < edges.nodes; node++) if (isIn(node)) inCore[node] = core.helper();
  const original = new Int32Array(core.nodes);
  for (let node = 0; node < edges.nodes; node++) if (inCore[node]! >= 0) original[inCore[node]!] = node;
  const sources = edges.sources.used;
  const targets = edges.targets.used;
  const kinds = edges.kinds.used;
  for (let edge = 0; edge < edges.length; edge++) {
    const source = inCore[sources[edge]!]!;
    const target = inCore[targets[edge]!]!;
    if (source >= 0 && target >= 0 && joins(sources[edge]!, targets[edge]!)) core.add(source, target, kinds[edge]!);
  }
  return { edges: core, original, inCore };
};

/** Maps the edges of a subgraph back to the node numbers of the whole graph. */
export const inWhole = (part: Edges, { original, inCore }: Core, transactions: number): Edges => {
  const edges = new Edges(transactions);
  edges.nodes = inCore.length;
  for (let edge = 0; edge < part.length; edge++)
    edges.add(original[part.sources.values[edge]!]!, original[part.targets.values[edge]!]!, part.kinds.values[edge]!);
  return edges;
};
