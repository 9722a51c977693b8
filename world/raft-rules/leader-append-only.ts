/** A leader never overwrites or deletes entries of its log; it only appends (Raft paper, figure 3). */

import type { RaftGroup, RaftRule } from './rule.ts';

export function leaderAppendOnly(group: RaftGroup): RaftRule {
  return {
    logChanged(node, from) {
      const { id, view } = node;
      // `from` is the first changed index. Entries up to `baseIndex` were compacted into a snapshot, which is allowed.
      const hasOnlyAppended = Math.max(from, view.baseIndex + 1) > node.lastIndex;
      if (view.role !== 'leader' || hasOnlyAppended) return;
      group.reportViolation(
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
