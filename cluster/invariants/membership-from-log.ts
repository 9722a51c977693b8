/**
 * A node uses the latest membership in its log, committed or not (Raft paper, section 6): that of its last membership
 * entry, or of the snapshot that precedes the log.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { Json } from '../../history/operation.ts';
import type { Membership } from '../raft/ready.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

export function membershipFromLog(context: InvariantContext): Invariant {
  const reportMismatch = ({ id, view }: ObservedReplica, reason: string): void =>
    context.reportViolation(
      'membership from the log',
      `the membership that ${id} uses is not the latest in its log: ${reason}`,
      [id],
      {
        uses: view.membership as unknown as Json,
        membershipIndex: view.membershipIndex,
        baseIndex: view.baseIndex,
        lastIndex: view.lastIndex,
      },
    );

  const check = (node: ObservedReplica, from: number): void => {
    const { view } = node;
    if (view.membershipIndex > view.lastIndex)
      reportMismatch(node, `it comes from entry ${view.membershipIndex}, which the log does not hold`);
    if (view.membershipIndex > view.baseIndex) {
      const entry = view.entryAt(view.membershipIndex);
      if (entry === null || entry.kind !== 'membership')
        reportMismatch(node, `entry ${view.membershipIndex} is not a membership entry`);
      else if (!isSameMembership(entry.membership, view.membership))
        reportMismatch(node, `entry ${view.membershipIndex} holds a different membership`);
    }
    for (let index = Math.max(from, view.membershipIndex + 1); index <= view.lastIndex; index++)
      if (view.entryAt(index)?.kind === 'membership')
        reportMismatch(node, `entry ${index} is newer than the one in use, ${view.membershipIndex}`);
  };

  return {
    started: (node) => check(node, node.view.baseIndex + 1),
    logChanged: check,
    statusChanged(node) {
      if (node.view.membershipIndex !== node.membershipIndex) check(node, node.view.membershipIndex + 1);
    },
  };
}

export function isSameMembership(a: Membership, b: Membership): boolean {
  return (
    a === b || JSON.stringify([a.voters, a.outgoing, a.learners]) === JSON.stringify([b.voters, b.outgoing, b.learners])
  );
}
