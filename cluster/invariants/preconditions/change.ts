/**
 * A leader may append a membership entry only after an entry of its own term and the previous membership have both
 * committed, and voters must change through a joint configuration (Raft paper, section 6, with the correction of 2015).
 */

import type { Membership } from '../../raft/ready.ts';
import type { NodeId } from '../../raft/types.ts';
import type { Invariant, Shared } from '../invariant.ts';

export function changeReasons(shared: Shared): Invariant {
  return {
    logChanged(node) {
      const { id, view, membership, membershipIndex } = node;
      if (node.role !== 'leader' || view.role !== 'leader' || node.term !== view.term) return;
      if (view.membershipIndex <= membershipIndex || view.membershipIndex <= node.lastIndex) return;
      const problem =
        view.termAt(view.commit) !== null && view.termAt(view.commit) !== view.term
          ? 'before an entry of its own term had committed'
          : membershipIndex > view.commit
            ? 'before the previous change had committed'
            : follows(membership, view.membership)
              ? null
              : 'in one step, without joint consensus';
      if (problem === null) return;
      shared.reportViolation('justified change of members', `${id} changed the membership ${problem}`, [id], {
        term: view.term,
        commit: view.commit,
        before: [...membership.voters],
        outgoing: membership.outgoing === null ? null : [...membership.outgoing],
        now: [...view.membership.voters],
      });
    },
  };
}

function follows(before: Membership, now: Membership): boolean {
  if (before.outgoing !== null) return now.outgoing === null && same(now.voters, before.voters);
  return now.outgoing === null ? same(now.voters, before.voters) : same(now.outgoing, before.voters);
}

function same(a: readonly NodeId[], b: readonly NodeId[]): boolean {
  return a.length === b.length && a.every((node) => b.includes(node));
}
