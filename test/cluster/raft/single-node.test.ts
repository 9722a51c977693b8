/** One core with scripted peers: the timeouts, limits and refusals that a whole cluster hides by retrying. */

import { describe, expect, it } from 'vitest';
import { isChangeComplete } from '../../../cluster/raft/change.ts';
import type { RaftMessage } from '../../../cluster/raft/messages.ts';
import type { RaftOptions } from '../../../cluster/raft/options.ts';
import { DEFAULT_LIMITS } from '../../../cluster/replica/options.ts';
import { followerInTerm3, THREE_VOTERS } from './follower.ts';

const HEARTBEAT = { prevIndex: 8, prevTerm: 3, entries: [], commit: 8, round: 1 };
const WITHOUT_N3 = { voters: ['n1', 'n2'], learners: [] };
const WITH_N4 = { voters: [...THREE_VOTERS.voters, 'n4'], learners: [] };

function startNode(options: Partial<RaftOptions> = {}, voters = THREE_VOTERS.voters) {
  const raft = followerInTerm3(voters, options);
  const outbox: (RaftMessage & { to: string })[] = [];
  const reads = { confirmed: [] as number[], refused: [] as number[] };
  const settle = () => {
    while (raft.hasReady()) {
      const ready = raft.takeReady();
      for (const { to, frame } of [...ready.messages, ...ready.promises])
        outbox.push({ ...(frame as RaftMessage), to });
      reads.confirmed.push(...ready.reads.map(({ context }) => context));
      reads.refused.push(...ready.readsRefused.map(({ context }) => context));
      raft.synced(ready.batch);
    }
  };
  const receive = (from: string, type: RaftMessage['type'], fields: object = {}) => {
    settle();
    raft.step(from, { type, term: raft.status().term, ...fields });
    settle();
  };
  const acknowledge = (from: string, round = 0) =>
    receive(from, 'append-reply', { round, accepted: true, prevIndex: 8, index: raft.status().lastIndex });
  const tick = (count: number, responder?: string) => {
    for (let ticks = 0; ticks < count; ticks++) {
      if (responder) acknowledge(responder);
      raft.tick();
      settle();
    }
  };
  /** Empties the outbox, and returns its messages of one type. */
  const takeSent = (type: RaftMessage['type']) => {
    settle();
    return outbox.splice(0).filter((message) => message.type === type);
  };
  const elect = () => {
    tick(10);
    receive('n2', 'pre-vote-reply', { forTerm: raft.status().term + 1, granted: true });
    receive('n2', 'vote-reply', { granted: true });
    acknowledge('n2');
    outbox.length = 0;
  };
  return { raft, reads, settle, receive, acknowledge, tick, takeSent, elect };
}

/** The leader of term 4, with entry 9 committed. n3 has not answered yet. */
function startLeader(options: Partial<RaftOptions> = {}) {
  const node = startNode(options);
  node.elect();
  return node;
}

describe('a leadership transfer', () => {
  it('blocks proposals for one election timeout each time, even if the request is repeated', () => {
    const { raft, tick } = startLeader();
    for (let attempt = 0; attempt < 2; attempt++) {
      raft.transferLeadership('n3');
      tick(9, 'n2');
      expect(raft.propose(1)).toMatchObject({ refusal: 'transferring' });
      expect(raft.transferLeadership('n3').accepted).toBe(true);
      for (const proposed of [raft.propose(1), raft.proposeMembership(THREE_VOTERS), raft.transferLeadership('n2')])
        expect(proposed).toMatchObject({ refusal: 'transferring' });
      tick(1, 'n2');
      expect(raft.propose(1).accepted).toBe(true);
    }
  });

  it('waits until its target has the whole log', () => {
    const { raft, acknowledge, takeSent } = startLeader();
    raft.propose(1);
    raft.transferLeadership('n3');
    acknowledge('n2');
    expect(takeSent('timeout-now')).toEqual([]);
    acknowledge('n3');
    expect(takeSent('timeout-now')).toMatchObject([{ to: 'n3' }]);
  });

  it('is refused for the leader itself, a learner or a stranger', () => {
    const { raft } = startLeader();
    raft.proposeMembership({ ...THREE_VOTERS, learners: ['n4'] });
    for (const to of ['n1', 'n4', 'n5']) expect(raft.transferLeadership(to)).toMatchObject({ refusal: 'invalid' });
  });

  it.each([
    { term: 3, voters: THREE_VOTERS.voters, role: 'candidate' },
    { term: 2, voters: THREE_VOTERS.voters, role: 'follower' },
    { term: 3, voters: ['n2'], role: 'learner' },
  ])('of term $term among $voters leaves its target a $role', ({ term, voters, role }) => {
    const { raft, receive } = startNode({}, voters);
    receive('n2', 'append', HEARTBEAT);
    receive('n2', 'timeout-now', { term });
    expect(raft.status().role).toBe(role);
  });
});

describe('a membership change', () => {
  it('blocks the next one until it has committed', () => {
    const { raft, acknowledge } = startLeader();
    raft.proposeMembership(WITHOUT_N3);
    for (let entry = 0; entry < 2; entry++) {
      expect(raft.proposeMembership(THREE_VOTERS)).toMatchObject({ refusal: 'change-in-progress' });
      acknowledge('n2');
    }
    expect(raft.proposeMembership(THREE_VOTERS).accepted).toBe(true);
  });

  it('waits 30 election timeouts for a new voter', () => {
    const { raft, tick } = startLeader();
    raft.proposeMembership(WITH_N4);
    tick(299, 'n2');
    expect(raft.proposeMembership(THREE_VOTERS).accepted).toBe(false);
    tick(1, 'n2');
    expect(raft.proposeMembership(THREE_VOTERS).accepted).toBe(true);
  });

  it('promotes a learner once it lags by at most one message', () => {
    const { raft, receive, acknowledge } = startLeader({ limits: { ...DEFAULT_LIMITS, appendEntriesMax: 2 } });
    raft.proposeMembership(WITH_N4);
    for (const value of [1, 2, 3]) raft.propose(value);
    acknowledge('n2');
    receive('n4', 'append-reply', { accepted: true, round: 0, index: 10 });
    expect(raft.status().learners).toEqual(['n4']);
    receive('n4', 'append-reply', { accepted: true, round: 0, index: 11 });
    expect(raft.status()).toMatchObject(WITH_N4);
  });

  it('notifies a removed node at the commit, and four more times', () => {
    const { raft, tick, takeSent } = startLeader();
    raft.proposeMembership(WITHOUT_N3);
    tick(2, 'n2');
    expect(takeSent('removed')).toMatchObject([{ to: 'n3' }]);
    tick(100, 'n2');
    expect(takeSent('removed')).toHaveLength(4);
  });

  it('that demotes the leader hands over to the most advanced voter', () => {
    const { raft, acknowledge, takeSent } = startLeader();
    raft.proposeMembership({ voters: ['n2', 'n3'], learners: ['n1'] });
    for (const from of ['n2', 'n3', 'n2']) acknowledge(from);
    raft.propose(1);
    acknowledge('n3');
    expect(takeSent('timeout-now')).toMatchObject([{ to: 'n3' }]);
    expect({ role: raft.status().role, removed: raft.takeReady().removed }).toEqual({
      role: 'learner',
      removed: false,
    });
  });

  it('is done only when voters and learners match and the joint phase is over', () => {
    expect(isChangeComplete({ ...THREE_VOTERS, voters: ['n3', 'n2', 'n1'] }, THREE_VOTERS)).toBe(true);
    for (const difference of [{ outgoing: ['n1'] }, { learners: ['n4'] }, WITHOUT_N3])
      expect(isChangeComplete({ ...THREE_VOTERS, ...difference }, THREE_VOTERS)).toBe(false);
  });
});

describe('a leader', () => {
  it.each(['append-reply', 'snapshot-reply', 'vote-reply', 'pre-vote-reply', 'read', 'read-reply'] as const)(
    'steps down on a %s of a later term, and refuses its pending reads',
    (type) => {
      const { raft, receive, reads } = startLeader();
      raft.readIndex(1);
      receive('n3', type, { term: 5 });
      expect({ ...raft.status(), ...reads }).toMatchObject({ role: 'follower', term: 5, refused: [1] });
    },
  );

  it('accepts and sends exactly as much as its limits allow', () => {
    const limits = { ...DEFAULT_LIMITS, uncommittedMax: 5, appendEntriesMax: 2, inflightMax: 2, pendingMax: 2 };
    const { raft, takeSent, receive, reads } = startLeader({ limits });
    expect([1, 2, 3, 4, 5, 6].filter((value) => !raft.propose(value).accepted)).toEqual([6]);
    expect(takeSent('append')).toMatchObject([
      { to: 'n2', prevIndex: 9 },
      { to: 'n2', prevIndex: 11 },
    ]);
    receive('n2', 'append-reply', { accepted: true, round: 0, index: 11 });
    expect(takeSent('append')).toMatchObject([{ prevIndex: 13 }]);
    for (const context of [1, 2, 3]) raft.readIndex(context);
    receive('n2', 'read', { life: 0, batch: 1 });
    expect(reads.refused).toEqual([3]);
    expect(takeSent('read-reply')).toMatchObject([{ index: null }]);
  });

  it('gets a whole election timeout to hear from a quorum when it is elected again', () => {
    const { raft, tick, receive, elect } = startLeader();
    tick(7);
    receive('n2', 'vote-reply', { term: 5 });
    elect();
    tick(19);
    expect(raft.status().role).toBe('leader');
    tick(1);
    expect(raft.status().role).toBe('follower');
  });

  it.each([
    { maxClockDriftPpm: 0, ticks: 8 },
    { maxClockDriftPpm: 200_000, ticks: 5 },
  ])('holds a lease for $ticks ticks with a drift of $maxClockDriftPpm ppm', ({ maxClockDriftPpm, ticks }) => {
    const { raft, tick, acknowledge, settle, reads } = startLeader({ reads: 'lease', maxClockDriftPpm });
    tick(2);
    acknowledge('n2', 1);
    tick(ticks);
    raft.readIndex(1);
    tick(1);
    raft.readIndex(2);
    settle();
    expect(reads.confirmed).toEqual([1]);
  });

  it('resends each unanswered chunk after three heartbeats, and ignores a duplicate reply', () => {
    const { raft, receive, tick, takeSent } = startLeader({ snapshotChunkBytes: 2, heartbeatTicks: 1 });
    raft.provideSnapshot({ index: 8, term: 3, membership: THREE_VOTERS, data: 'abcdef' });
    receive('n3', 'append-reply', { accepted: false, round: 0, prevIndex: 8, index: 0, indexTerm: 0 });
    for (const chunk of ['ab', 'cd']) {
      tick(2);
      expect(takeSent('snapshot')).toMatchObject([{ chunk }]);
      tick(1);
      expect(takeSent('snapshot')).toMatchObject([{ chunk }]);
      receive('n3', 'snapshot-reply', { index: 8, offset: 0, next: 2, match: 0, round: 0 });
    }
    expect(takeSent('snapshot')).toEqual([]);
  });
});

describe('a follower', () => {
  it('repeats a read request at each heartbeat for two election timeouts, and ignores replies from before its restart', () => {
    const { raft, receive, tick, takeSent, reads } = startNode({ limits: { ...DEFAULT_LIMITS, pendingMax: 1 } });
    receive('n2', 'append', HEARTBEAT);
    raft.readIndex(1);
    raft.readIndex(2);
    receive('n2', 'read-reply', { life: 77, batch: 1, index: 8 });
    for (let ticks = 0; ticks < 20; ticks++) {
      expect(reads).toEqual({ confirmed: [], refused: [2] });
      receive('n2', 'append', HEARTBEAT);
      tick(1);
    }
    expect(reads.refused).toEqual([2, 1]);
    expect(takeSent('read')).toHaveLength(10);
  });

  it.each([
    { reads: 'read-index', ticks: 0, forTerm: 4, granted: true },
    { reads: 'read-index', ticks: 0, forTerm: 3, granted: false },
    { reads: 'lease', ticks: 9, forTerm: 4, granted: false },
    { reads: 'lease', ticks: 10, forTerm: 4, granted: true },
  ] as const)('answers a pre-vote after its restart: %j', ({ reads, ticks, forTerm, granted }) => {
    const { receive, tick, takeSent } = startNode({ reads });
    tick(ticks);
    receive('n3', 'pre-vote', { forTerm, lastIndex: 8, lastTerm: 3 });
    expect(takeSent('pre-vote-reply')).toMatchObject([{ granted }]);
  });

  it('repeats its vote to the same candidate only', () => {
    const { receive, takeSent } = startNode();
    for (const from of ['n2', 'n3']) receive(from, 'vote', { lastIndex: 8, lastTerm: 3 });
    expect(takeSent('vote-reply')).toMatchObject([{ granted: true }, { granted: false }]);
  });

  it.each([
    { change: {}, next: 4 },
    { change: { offset: 0 }, next: 2 },
    { change: { offset: 4 }, next: 2 },
    { change: { index: 21 }, next: 0 },
    { change: { term: 4 }, next: 0 },
    { change: { total: 7 }, next: 0 },
  ])('joins only consecutive chunks of one snapshot: %j', ({ change, next }) => {
    const { receive, takeSent } = startNode();
    const first = { index: 20, indexTerm: 3, membership: THREE_VOTERS, offset: 0, total: 6, chunk: 'ab', round: 0 };
    receive('n2', 'snapshot', first);
    receive('n2', 'snapshot', { ...first, offset: 2, ...change });
    expect(takeSent('snapshot-reply').at(-1)).toMatchObject({ next, match: 0 });
  });
});

it.each<Partial<RaftOptions>>([
  { heartbeatTicks: 0 },
  { electionTicks: 2 },
  { snapshotChunkBytes: 0 },
  { reads: 'lease', maxClockDriftPpm: 600_000 },
])('the options %j are refused', (options) => {
  expect(() => startNode(options)).toThrow(RangeError);
});
