/** Quorums and members for invariants, independent of the (possibly buggy) rules of the replica under test. */

import type { Membership } from '../raft/ready.ts';
import type { RaftNodeId } from '../raft/types.ts';

/**
 * Whether `holds` is true for a majority of the voters and, in a joint configuration, for a majority of the outgoing
 * voters.
 */
export function isQuorum({ voters, outgoing }: Membership, holds: (node: RaftNodeId) => boolean): boolean {
  return hasMajority(voters, holds) && (outgoing === null || hasMajority(outgoing, holds));
}

function hasMajority(voters: readonly RaftNodeId[], holds: (node: RaftNodeId) => boolean): boolean {
  let count = 0;
  for (const voter of voters) if (holds(voter)) count++;
  return count > voters.length / 2;
}

export function isVoter({ voters, outgoing }: Membership, id: RaftNodeId): boolean {
  return voters.includes(id) || (outgoing?.includes(id) ?? false);
}

export function isMember(membership: Membership, id: RaftNodeId): boolean {
  return isVoter(membership, id) || membership.learners.includes(id);
}
