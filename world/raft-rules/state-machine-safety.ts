/**
 * Once a node commits or applies an entry, no node may commit or apply a different one at that index (Raft paper,
 * figure 3). The check remembers the term of the first entry committed at each index.
 */

import type { CommittedHistory } from './committed-history.ts';
import type { ObservedNode } from './observed-node.ts';
import type { RaftGroup, RaftRule } from './rule.ts';

export function stateMachineSafety(group: RaftGroup, history: CommittedHistory): RaftRule {
  /**
   * Checks the commits above `from`. `view` is the node's state after the event, and its `baseIndex` is the last index
   * in its snapshot, whose term may be unknown (null).
   */
  const check = (node: ObservedNode, from: number): void => {
    const { view } = node;
    for (let index = Math.max(from + 1, view.baseIndex); index <= view.commit; index++) {
      const term = view.termAt(index);
      if (term === null && index === view.baseIndex) continue;
      if (term === null) {
        group.reportViolation(
          'state-machine safety',
          `${node.id} has committed up to ${view.commit}, but its log lacks ${index}`,
          [node.id],
          {
            index,
            term: view.term,
            commit: view.commit,
            lastIndex: view.lastIndex,
          },
        );
        return;
      }
      if (index === 0 && term === 0) continue;
      const first = history.commit(index, term, view.term, node.id, group.now);
      if (first === null) continue;
      group.reportViolation(
        'state-machine safety',
        `${node.id} committed an entry of term ${term} at index ${index}, where ${first.node} had committed one of term ${first.entryTerm}`,
        [first.node, node.id],
        { index, term, otherTerm: first.entryTerm, sinceAt: first.committedAt },
      );
      return;
    }
  };
  return {
    started: (node) => check(node, node.view.baseIndex - 1),
    committed: check,
    logChanged(node, from) {
      // `node.commit` is the commit index before the event. Entries above it may be replaced.
      if (from > node.commit) return;
      const { commit } = node;
      for (let index = Math.max(from, node.view.baseIndex); index <= commit; index++) {
        if (index === node.view.baseIndex && node.view.baseTerm === null) continue;
        const { entryTerm: committedTerm } = history.at(index);
        // Term 0 means that the committed entry was never observed.
        if (node.view.termAt(index) === committedTerm || committedTerm === 0) continue;
        group.reportViolation(
          'state-machine safety',
          `${node.id} replaced entry ${index}, which it had committed`,
          [node.id],
          {
            index,
            term: node.view.term,
            commit,
            committedTerm,
            nowTerm: node.view.termAt(index),
          },
        );
        return;
      }
    },
  };
}
