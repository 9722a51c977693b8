/**
 * Rewrites session edges so that a transaction sees all earlier ones of its client, even where visibility is not
 * transitive.
 */

import { Edges, PROCESS } from './graph/edges.ts';

export const withSessions = (edges: Edges): Edges => {
  const sessions = new Edges(edges.transactions);
  while (sessions.nodes < edges.nodes) sessions.helper();
  /** Each transaction gets a helper node that sees it and all earlier transactions of its session. */
  const after = new Int32Array(edges.transactions).fill(-1);
  const afterOf = (transaction: number): number => {
    if (after[transaction] === -1) {
      after[transaction] = sessions.helper();
      sessions.add(transaction, after[transaction]!, PROCESS);
    }
    return after[transaction]!;
  };
  for (let edge = 0; edge < edges.length; edge++) {
    const source = edges.sources.values[edge]!;
    const target = edges.targets.values[edge]!;
    const kind = edges.kinds.values[edge]!;
    if (kind !== PROCESS) sessions.add(source, target, kind);
    else {
      sessions.add(afterOf(source), target, PROCESS);
      sessions.add(afterOf(source), afterOf(target), PROCESS);
    }
  }
  return sessions;
};
