/** The part of a graph that lies on cycles. It contains every cyclic anomaly and is usually small. */

import { Edges } from './graph/edges.ts';
import type { Components } from './graph/graph.ts';

export interface Core {
  readonly edges: Edges;
  /** Maps each core node to its number in the whole graph. */
  readonly original: Int32Array;
  /** Maps each transaction of the whole graph to its number in the core, or to -1 if it is outside the core. */
  readonly inCore: Int32Array;
}

/** @param components the components of the whole graph, with nodes numbered as in `edges` */
export const coreOf = (edges: Edges, { of, isCircular }: Components): Core => {
  const isIn = (node: number): boolean => isCircular[of[node]!] === 1;
  const inCore = new Int32Array(edges.nodes).fill(-1);
  let transactions = 0;
  for (let node = 0; node < edges.transactions; node++) if (isIn(node)) inCore[node] = transactions++;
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
    if (source >= 0 && target >= 0 && of[sources[edge]!] === of[targets[edge]!]) core.add(source, target, kinds[edge]!);
  }
  return { edges: core, original, inCore };
};
