/** A leader never overwrites or deletes entries of its log; it only appends (Raft paper, figure 3). */

import type { RaftGroup, Rule } from './rule.ts';

export function leaderAppendOnly(group: RaftGroup): Rule {
  return {
    logChanged(node, from) {
      const { id, view } = node;
      if (
        node.role !== 'leader' ||
        view.role !== 'leader' ||
        node.term !== view.term ||
        Math.max(from, view.baseIndex + 1) > node.lastIndex
      )
        return;
      group.broken(
        'leader append-only',
        `${id} changed its log from index ${from} on while leader of term ${view.term}`,
        [id],
        {
          index: from,
          term: view.term,
          lastIndexBefore: node.lastIndex,
          lastIndex: view.lastIndex,
        },
      );
    },
  };
}
