/**
 * Interesting states that a run of the core may reach, reported through `RaftOptions.mark`. Their counts show whether
 * the faults explore anything. A name outside this list does not compile.
 */
export const RAFT_MARKS = {
  'pre-vote-refused': 'a node lost a pre-vote and kept its term',
  'vote-near-leader-ignored': 'a node ignored a vote request because it had recently heard from a leader',
  'election-split': 'an election ended without a winner',
  'check-quorum-step-down': 'a leader without a quorum stepped down',
  'stale-request': 'a request from an earlier term was detected',
  'stale-reply': 'a stale acknowledgement or rejection was dropped',
  truncation: "a follower truncated entries that conflicted with the leader's log",
  'rolled-back-configuration': 'truncating the log removed a configuration entry',
  'fast-backtrack': 'the leader skipped more than one entry after a rejection',
  'figure-8': 'a quorum held an entry of an earlier term, which must not be committed by counting replicas',
  'compacted-prefix': 'a follower was sent entries that it had compacted already',
  'snapshot-sent': 'a follower was so far behind that it needed a snapshot',
  'snapshot-resumed': 'a chunk of a snapshot was lost and sent again',
  'snapshot-installed': 'a snapshot replaced the log',
  'snapshot-over-conflict': 'a snapshot replaced entries that conflict with it',
  'snapshot-over-longer-log': 'a snapshot replaced a conflicting log that reached beyond it',
  'snapshot-refused': 'a snapshot that was older than the commit index was not installed',
  'snapshot-already-held': 'a snapshot covered only entries already in the log, so it just advanced the commit index',
  'read-shared-round': 'several reads were confirmed by one round',
  'read-awaited-own-term': 'a read waited for the first commit of a term',
  'read-forwarded': 'a follower got a read index from its leader',
  'read-resent': 'a follower asked again for a read index',
  'read-refused': 'a read was abandoned because the leader changed or stayed silent',
  'lease-read': 'a read was answered under a lease',
  'lease-expired': 'the lease had expired, so a read fell back to a heartbeat round',
  'transfer-done': 'the target of a leadership transfer started an election',
  'transfer-aborted': 'a leadership transfer timed out',
  'joint-entered': 'a leader appended a joint configuration',
  'joint-left': 'a leader left a joint configuration',
  'joint-inherited': 'a new leader found a joint configuration in its log',
  'learner-caught-up': 'new voters caught up as learners',
  'change-abandoned': 'new voters did not catch up in time',
  'leader-removed-itself': 'a leader stepped down because it was no longer a voter',
  'removed-told': 'a node learned that it is no longer a member',
} as const;

export type RaftMark = keyof typeof RAFT_MARKS;
