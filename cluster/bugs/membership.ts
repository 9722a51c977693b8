/**
 * Planted bugs in the built-in cluster's membership changes. `raft` and `replica` hold the rules that a bug replaces,
 * and `aid` disables safeguards that would mask it (bug.ts).
 */

import type { Bug } from './bug.ts';

export const MEMBERSHIP_BUGS: readonly Bug[] = [
  {
    name: 'config-before-own-term',
    group: 'membership',
    what: 'a leader changes the membership before committing an entry of its own term',
    exposedBy: '{a,b,c,d}: two leaders add different nodes',
    breaks: ['leader completeness'],
    source: 'Ongaro, "bug in single-server membership changes" (raft-dev, 2015)',
    aid: {
      why: 'single-server changes without joint consensus, so a leader can miss the change made by another',
      raft: {
        needsJoint: (from, to) => {
          const added = to.filter((node) => !from.includes(node)).length;
          const removed = from.filter((node) => !to.includes(node)).length;
          return added + removed > 1;
        },
      },
    },
    raft: { changesAwaitOwnTerm: false },
  },
  {
    name: 'direct-swap',
    group: 'membership',
    what: 'the configuration is replaced in one step, without joint consensus',
    exposedBy: 'grow from 3 to 5 nodes during a partition',
    breaks: ['election safety'],
    source: 'Raft paper, section 6 and figure 10',
    raft: { needsJoint: () => false },
  },
  {
    name: 'joint-quorums-pooled',
    group: 'membership',
    what: 'joint consensus uses a single majority of the old and new members combined',
    exposedBy: 'shrink and grow at once',
    breaks: ['election safety'],
    source: 'Raft paper, section 6 (separate majorities)',
    raft: {
      votingSets: ({ voters, outgoing }) => [[...new Set([...voters, ...(outgoing ?? [])])]],
    },
  },
  {
    name: 'removed-server-disrupts',
    group: 'membership',
    what: 'a removed node is not notified, and its elections depose the leader',
    exposedBy: 'remove a node, leave it running',
    breaks: ['liveness'],
    source: 'Raft paper, section 6 (disruptive servers)',
    aid: {
      why: 'no PreVote, and nodes handle RequestVote despite a live leader: either safeguard would make a removed node harmless',
      raft: { preVote: false, ignoresVotesNearLeader: false },
    },
    raft: { tellsRemoved: false },
  },
  {
    name: 'wiped-disk-same-id',
    group: 'membership',
    what: 'a node that has lost its disk rejoins under its old name and votes again',
    exposedBy: 'wipe one voter, partition another',
    breaks: ['election safety', 'leader completeness', 'linearizability'],
    source: 'dissertation, section 3.8 (persisted state and server restarts)',
    replica: { lostDiskMayRejoin: true },
  },
  {
    name: 'joint-never-left',
    group: 'membership',
    what: 'a new leader never leaves a joint membership that had already committed',
    exposedBy: 'the leader fails between committing the joint membership and replicating the new one',
    breaks: ['liveness'],
    source: 'etcd issue 12136',
    raft: { leavesJoint: (hasJustCommitted) => hasJustCommitted },
  },
  {
    name: 'learner-campaigns',
    group: 'membership',
    what: 'a learner asks for votes while its membership is uncommitted',
    exposedBy: 'add a node, and cut off the leader before that commits',
    breaks: ['liveness'],
    source: 'dissertation, sections 4.2.1 and 4.2.2 (non-voting members)',
    raft: { campaignsDuringChange: () => true },
  },
];
