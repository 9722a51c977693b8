/**
 * An entry commits only once a majority holds it, and a leader counts copies only of an entry of its own term (Raft
 * paper, section 5.4.2 and figure 8). The paper allows one shortcut: an older entry is safe if every node holds it.
 */

import type { CommittedHistory } from './committed-history.ts';
import type { ObservedNode } from './observed-node.ts';
import { formatNodeIds, type RaftGroup, type RaftRule, type ViolationReporter } from './rule.ts';

const RULE_NAME = 'justified commit';

/** Must run before the commit is added to `history`. */
export function commitRule(group: RaftGroup, history: CommittedHistory): RaftRule {
  return {
    committed(node) {
      const { id, view } = node;
      const { commit: index, term } = view;
      const entryTerm = view.termAt(index);
      // Only the first commit of an index is checked, and only if the entry's term is known. Other nodes may learn of
      // it in any way.
      if (entryTerm === null || entryTerm === 0 || index <= history.lastIndex) return;
      const lacking = group.nodes.filter((other) => !other.mayHold(index, entryTerm));
      if (group.nodes.length - lacking.length < group.majority) {
        const summary = `${id} committed entry ${index} of term ${entryTerm} without a majority: of ${group.nodes.length} nodes, ${formatNodeIds(lacking)} did not have it`;
        group.reportViolation(RULE_NAME, summary, [id, ...lacking.map((other) => other.id)], {
          index,
          entryTerm,
          term,
        });
      } else if (lacking.length > 0) checkCommitInLeaderTerm(group, node);
    },
  };
}

/** The rule of figure 8, for a node whose commit index has just risen. */
export function checkCommitInLeaderTerm(reporter: ViolationReporter, node: ObservedNode): void {
  const { id, view } = node;
  const { commit: index, term } = view;
  const entryTerm = view.termAt(index);
  if (!node.hasLedTerm() || entryTerm === term) return;
  const summary = `${id} committed entry ${index} of term ${entryTerm} by counting replicas, although it is leader of term ${term}`;
  reporter.reportViolation(RULE_NAME, summary, [id], { index, entryTerm, term });
}
