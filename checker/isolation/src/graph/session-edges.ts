/**
 * Makes session order transitive. A process edge links only consecutive transactions of a client, but at read atomic
 * visibility does not pass through a transaction. It does pass through helper nodes. So this copies a graph, and routes
 * each session's edges along a chain of helpers, through which a transaction sees all earlier ones of its client.
 */

import { Edges, PROCESS } from './edges.ts';

export const makeSessionsTransitive = (edges: Edges): Edges => {
  const result = new Edges(edges.transactions);
  while (result.nodes < edges.nodes) result.addHelperNode();
  /** Each transaction gets a helper node that sees it and all earlier transactions of its session. */
  const prefixNodes = new Int32Array(edges.transactions).fill(-1);
  const prefixNodeOf = (transaction: number): number => {
    if (prefixNodes[transaction] === -1) {
      prefixNodes[transaction] = result.addHelperNode();
      result.add(transaction, prefixNodes[transaction]!, PROCESS);
    }
    return prefixNodes[transaction]!;
  };
  for (let edge = 0; edge < edges.length; edge++) {
    const source = edges.sources.values[edge]!;
    const target = edges.targets.values[edge]!;
    const kind = edges.kinds.values[edge]!;
    if (kind !== PROCESS) result.add(source, target, kind);
    else {
      result.add(prefixNodeOf(source), target, PROCESS);
      result.add(prefixNodeOf(source), prefixNodeOf(target), PROCESS);
    }
  }
  return result;
};
