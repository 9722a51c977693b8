/**
 * Planted bugs in the built-in cluster's reads, sessions and client responses. `raft` and `replica` hold the rules that
 * a bug replaces, and `aid` those that it also needs in order to show (bug.ts).
 */

import type { Bug, BugAid } from './bug.ts';

/**
 * Lease bugs share this aid, because bugs can be enabled together only if they replace a rule by the same value.
 */
const READS_BY_LEASE: BugAid = { why: 'lease reads are enabled', raft: { readMode: () => 'lease' } };

export const CLIENT_AND_READ_BUGS: readonly Bug[] = [
  {
    name: 'leader-local-read',
    group: 'clients and reads',
    what: 'a leader serves reads without confirming that it is still the leader',
    exposedBy: 'partition the leader, write elsewhere',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.4',
    aid: {
      why: 'no CheckQuorum, which would eventually make an isolated leader step down',
      raft: { checkQuorum: false },
    },
    raft: { readsAwaitQuorum: false, readsAwaitOwnTerm: false },
  },
  {
    name: 'read-before-noop',
    group: 'clients and reads',
    what: 'ReadIndex is served before an entry of the current term has committed',
    exposedBy: 'read right after an election',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.4, step 1',
    raft: { readsAwaitOwnTerm: false },
  },
  {
    name: 'read-index-without-quorum',
    group: 'clients and reads',
    what: 'ReadIndex does not wait for a round of heartbeats',
    exposedBy: 'partition the leader',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.4, step 3',
    raft: { readsAwaitQuorum: false },
  },
  {
    name: 'lease-ignores-skew',
    group: 'clients and reads',
    what: 'lease reads are served for two election timeouts, regardless of clock drift',
    exposedBy: "slow the leader's clock, or pause it, and elect another",
    breaks: ['linearizability'],
    source: 'dissertation, section 6.4.1',
    aid: READS_BY_LEASE,
    raft: { leaseTicks: (electionTicks) => 2 * electionTicks },
  },
  {
    name: 'lease-survives-transfer',
    group: 'clients and reads',
    what: 'the lease is kept across a leadership transfer',
    exposedBy: 'transfer, then read at the old leader',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.4.1 (leases and leadership transfer)',
    aid: READS_BY_LEASE,
    raft: { leaseEndsOnTransfer: false },
  },
  {
    name: 'lease-after-aborted-transfer',
    group: 'clients and reads',
    what: 'a leader that gives up a transfer trusts its lease again',
    exposedBy: 'with lease reads, hold back TimeoutNow until the transfer is aborted, then read at the old leader',
    breaks: ['linearizability'],
    source: 'dissertation, sections 3.10 and 6.4.1',
    raft: { leaseStaysVoidAfterAbort: false },
  },
  {
    name: 'no-dedupe',
    group: 'clients and reads',
    what: 'a retried command is applied twice',
    exposedBy: 'commit, lose the reply, retry at the new leader',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.3',
    replica: { judgeSequence: () => 'new' },
  },
  {
    name: 'ack-at-append',
    group: 'clients and reads',
    what: 'the leader acknowledges a command after appending it, before it commits',
    exposedBy: 'answer, isolate the leader, elect another',
    breaks: ['durability', 'linearizability'],
    source: 'Raft paper, section 5.3 (apply, then answer)',
    replica: { answersAt: 'append' },
  },
  {
    name: 'timeout-as-failure',
    group: 'clients and reads',
    what: 'a command whose leader stepped down is reported as definitely failed',
    exposedBy: 'the command that "failed" commits under the next leader',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.3 (a client cannot know the outcome); Jepsen: indeterminate is not failed',
    replica: { lostLeadershipIsDefinite: true },
  },
  {
    name: 'follower-read',
    group: 'clients and reads',
    what: 'every node answers reads from its own state',
    exposedBy: 'a follower that lags',
    breaks: ['linearizability'],
    source: 'dissertation, section 6.4',
    replica: { readsUnconfirmed: () => true },
  },
  {
    name: 'refused-reads-leak',
    group: 'clients and reads',
    what: 'refused reads still count as pending, until the node refuses everything as overloaded',
    exposedBy: 'read at a node that knows no leader',
    breaks: ['liveness'],
    source: 'dissertation, section 6.4 (queued reads)',
    replica: { refusalFreesRead: false },
  },
];
