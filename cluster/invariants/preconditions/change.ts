/**
 * A leader may append a membership entry only after an entry of its own term and the previous membership have both
 * committed, and voters must change through a joint configuration (Raft paper, section 6, with the correction of 2015).
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { Membership } from '../../raft/ready.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';

export function changePreconditions(context: InvariantContext): Invariant {
  return {
    logChanged(node) {
      const { id, view, membership, membershipIndex } = node;
      const hasStayedLeader = node.role === 'leader' && view.role === 'leader' && node.term === view.term;
      if (!hasStayedLeader) return;
      const hasAppendedMembership = view.membershipIndex > membershipIndex && view.membershipIndex > node.lastIndex;
      if (!hasAppendedMembership) return;
      const problem = whyChangeIsInvalid(node);
      if (problem === null) return;
      context.reportViolation('justified change of members', `${id} changed the membership ${problem}`, [id], {
        term: view.term,
        commit: view.commit,
        before: [...membership.voters],
        outgoing: membership.outgoing === null ? null : [...membership.outgoing],
        now: [...view.membership.voters],
      });
    },
  };
}

function whyChangeIsInvalid({ view, membership, membershipIndex }: ObservedReplica): string | null {
  const commitTerm = view.termAt(view.commit);
  if (commitTerm !== null && commitTerm !== view.term) return 'before an entry of its own term had committed';
  if (membershipIndex > view.commit) return 'before the previous change had committed';
  return isValidTransition(membership, view.membership) ? null : 'in one step, without joint consensus';
}

/** Whether the step leaves a joint configuration, keeps the voters, or enters a joint configuration from them. */
function isValidTransition(before: Membership, after: Membership): boolean {
  if (before.outgoing !== null) return after.outgoing === null && isSameSet(after.voters, before.voters);
  return after.outgoing === null ? isSameSet(after.voters, before.voters) : isSameSet(after.outgoing, before.voters);
}

function isSameSet(a: readonly RaftNodeId[], b: readonly RaftNodeId[]): boolean {
  return a.length === b.length && a.every((node) => b.includes(node));
}
