/** At most one leader is elected per term (Raft paper, figure 3). The check remembers the leader of every past term. */

import type { NodeId } from '../world.ts';
import type { ViolationReporter } from './rule.ts';

/** Returns the function to call whenever a node acts as the leader of a term. */
export function oneLeaderPerTerm(reporter: ViolationReporter): (node: NodeId, term: number) => void {
  const leaders = new Map<number, { readonly node: NodeId; readonly at: number }>();
  return (node, term) => {
    const first = leaders.get(term);
    if (first === undefined) leaders.set(term, { node, at: reporter.now });
    else if (first.node !== node) {
      const summary = `${first.node} and ${node} were both leader of term ${term}`;
      reporter.reportViolation('election safety', summary, [first.node, node], { term, sinceAt: first.at });
    }
  };
}
