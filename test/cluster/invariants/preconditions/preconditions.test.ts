/** Invariants that require a justification for each step. Each must fire only when the justification is missing. */

import { describe, expect, it } from 'vitest';
import { ACTION_INVARIANTS, STATE_INVARIANTS } from '../../../../cluster/invariants/checker.ts';
import { logIsCompacted } from '../../../../cluster/invariants/log-compaction.ts';
import type { Entry, Membership } from '../../../../cluster/raft/ready.ts';
import { SECOND } from '../../../world/simulator/stub-replica.ts';
import { command, createFakeReplicaWorld, frame, MEMBERS } from '../fake-replica.ts';

const WITHOUT_N3: Membership = { voters: ['n1', 'n2'], outgoing: null, learners: [] };

describe('every step needs a justification', () => {
  it('justified acknowledgement: of an entry that the leader does not have', () => {
    const { a, b, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    for (const replica of [a, b]) replica.entries = [command(1, 1), command(2, 1)];
    later();
    a.vote = 'n1';
    a.role = 'leader';
    later();
    expect(broken()).toEqual(['justified leader']);
    b.host.send('n1', frame('append-reply', 1, { accepted: true, index: 2 }));
    expect(broken()).toEqual(['justified leader']);
    b.host.send('n1', frame('append-reply', 1, { accepted: true, index: 3 }));
    expect(broken()).toEqual(['justified leader', 'justified acknowledgement']);
  });

  it('justified term: a node jumps to a term that it never received', () => {
    const { c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    c.term = 2;
    later();
    expect(broken()).toEqual(['justified term']);
  });

  it.each(['follower', 'pre-candidate', 'candidate'] as const)('justified campaign: a %s has no pre-votes', (role) => {
    const { c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    c.role = role;
    later();
    Object.assign(c, { role: 'candidate', term: 2, vote: 'n3' });
    later();
    expect(broken()).toEqual(['justified campaign']);
  });

  it.each(['pre-candidate', 'candidate', 'leader'] as const)('justified step-down: a new %s gives up', (role) => {
    const { c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    c.role = role;
    later();
    c.role = 'follower';
    later();
    expect(broken()).toContain('justified step-down');
  });

  it('higher term followed: a node receives a higher term but keeps its own', () => {
    for (const follows of [true, false]) {
      const { a, b, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
      a.handle = (_, { term }) => {
        if (follows) a.term = term;
      };
      b.host.send('n1', frame('append-reply', 2, { accepted: false, index: 0 }));
      later();
      expect(broken()).toEqual(follows ? [] : ['higher term followed']);
    }
  });

  it('stuck change: a leader that rejects admin requests long after its last change', () => {
    for (const [waits, expected] of [
      [SECOND, []],
      [20 * SECOND, ['stuck change']],
    ] as const) {
      const { a, world, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
      Object.assign(a, { vote: 'n1', role: 'leader', entries: [command(1, 1)], commit: 1 });
      later();
      const before = broken();
      a.onRequest = (connection, { id }) =>
        a.host.respond(connection, { id, ok: false, error: 'busy', definite: true, message: '', leader: 'n1' });
      world.run(world.now + waits);
      const request = { admin: 'transfer-leadership', to: 'n2' } as const;
      world.request('n1', { kind: 'admin', id: 1, request }, SECOND, () => {});
      later();
      expect(broken().slice(before.length)).toEqual(expected);
    }
  });

  it('justified vote: for a node whose log is behind', () => {
    for (const [lastIndex, expected] of [
      [1, []],
      [0, ['justified vote']],
    ] as const) {
      const { b, c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
      c.entries = [command(1, 1)];
      c.handle = (from) => void Object.assign(c, { vote: from });
      later();
      b.host.send('n3', frame('vote', 1, { lastIndex, lastTerm: 1, transfer: false }));
      later();
      expect(broken()).toEqual(expected);
    }
  });

  it('justified pre-vote: granted to a node whose log is behind', () => {
    for (const [lastIndex, expected] of [
      [1, []],
      [0, ['justified pre-vote']],
    ] as const) {
      const { b, c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
      c.entries = [command(1, 1)];
      c.handle = (from) => c.host.send(from, frame('pre-vote-reply', 1, { forTerm: 2, granted: true }));
      later();
      b.host.send('n3', frame('pre-vote', 1, { forTerm: 2, lastIndex, lastTerm: 1 }));
      later();
      expect(broken()).toEqual(expected);
    }
  });

  it('vote near a leader: a higher term is accepted from a candidate while the leader is alive', () => {
    for (const [waits, expected] of [
      [SECOND, []],
      [0, ['vote near a leader']],
    ] as const) {
      const { a, b, c, world, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS, 'lease');
      a.host.send('n3', frame('append', 1, { prevIndex: 0, entries: [], commit: 0 }));
      later();
      world.run(world.now + waits);
      c.handle = () => void Object.assign(c, { term: 2, vote: 'n2' });
      b.host.send('n3', frame('vote', 2, { lastIndex: 0, lastTerm: 0, transfer: false }));
      later();
      expect(broken()).toEqual(expected);
    }
  });

  it('election won: a candidate with all votes that does not lead', () => {
    const { a, c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    c.vote = 'n3';
    c.role = 'candidate';
    c.store([]);
    later();
    expect(broken()).toEqual([]);
    a.host.send('n3', frame('vote-reply', 1, { granted: true }));
    later();
    expect(broken()).toEqual(['election won']);
  });

  it('justified hand-over: to a node that lacks an entry', () => {
    const { a, b, c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    for (const replica of [a, b]) replica.entries = [command(1, 1)];
    b.store(b.entries);
    later();
    Object.assign(a.raftBacklog, { transferTo: 'n2' });
    a.host.send('n2', frame('timeout-now', 1));
    expect(broken()).toEqual([]);
    c.store([]);
    Object.assign(a.raftBacklog, { transferTo: 'n3' });
    a.host.send('n3', frame('timeout-now', 1));
    expect(broken()).toEqual(['justified hand-over']);
  });

  it('justified hand-over: without a transfer', () => {
    const { a, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    a.host.send('n2', frame('timeout-now', 1));
    expect(broken()).toEqual(['justified hand-over']);
  });

  it('forgotten requests: a leader that steps down without answering pending requests', () => {
    for (const answers of [true, false]) {
      const { a, world, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
      a.vote = 'n1';
      a.role = 'leader';
      later();
      const before = broken();
      if (!answers) a.onRequest = () => {};
      const command = { kind: 'command', id: 1, session: 1, sequence: 1, command: { f: 'delete', key: 'k' } } as const;
      world.request('n1', command, SECOND, () => {});
      later();
      world.run(world.now + SECOND / 2);
      a.role = 'follower';
      later();
      expect(broken()).toEqual(answers ? before : [...before, 'forgotten requests']);
    }
  });

  it('justified read: served without confirming leadership', () => {
    for (const confirms of [true, false]) {
      const { a, b, world, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
      a.vote = 'n1';
      a.role = 'leader';
      later();
      expect(broken()).toEqual(['justified leader']);
      const answer = a.onRequest.bind(a);
      a.onRequest = (connection, request) => {
        if (!confirms) answer(connection, request);
        else {
          a.handle = () => answer(connection, request);
          b.host.send('n1', frame('append-reply', 1, { accepted: true, index: 0 }));
        }
      };
      const read = { kind: 'read', id: 1, command: { f: 'get', key: 'k' } } as const;
      world.request('n1', read, SECOND, () => {});
      later();
      expect(broken()).toEqual(confirms ? ['justified leader'] : ['justified leader', 'justified read']);
    }
  });

  it('membership of a snapshot, leader left out, justified removal: the committed membership decides', () => {
    const { a, b, c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    const change: Entry = { index: 1, term: 1, kind: 'membership', membership: WITHOUT_N3 };
    const snapshot = { index: 1, indexTerm: 1, offset: 0, total: 1, chunk: '', round: 0 };
    for (const replica of [a, b]) {
      replica.entries = [change];
      replica.membership = WITHOUT_N3;
      replica.membershipIndex = 1;
    }
    later();
    a.commit = 1;
    later();
    const before = broken();
    a.host.send('n2', frame('snapshot', 1, { ...snapshot, membership: WITHOUT_N3 }));
    c.host.halt('removed', 'told so');
    expect(broken()).toEqual(before);
    a.host.send('n2', frame('snapshot', 1, { ...snapshot, membership: MEMBERS }));
    b.host.halt('removed', 'told so');
    expect(broken().slice(before.length)).toEqual(['membership of a snapshot', 'justified removal']);
  });

  it.each([
    [2, false],
    [1, true],
  ])('justified removal: a node added again in term 1, while term %i commits without it', (term, isWrong) => {
    const { a, c, later, broken } = createFakeReplicaWorld([...STATE_INVARIANTS, ...ACTION_INVARIANTS]);
    const removal: Entry = { index: 1, term: 1, kind: 'membership', membership: WITHOUT_N3 };
    c.entries = [removal, command(2, 1), { index: 3, term: 1, kind: 'membership', membership: MEMBERS }];
    c.membershipIndex = 3;
    Object.assign(a, {
      term,
      entries: [removal, command(2, term)],
      membership: WITHOUT_N3,
      membershipIndex: 1,
      commit: 2,
    });
    later();
    c.host.halt('removed', 'told so');
    expect(broken().includes('justified removal')).toBe(isWrong);
  });

  it('leader left out: a leader stays on although it is no longer a voter', () => {
    const { a, c, later, broken } = createFakeReplicaWorld(ACTION_INVARIANTS);
    for (const replica of [a, c]) {
      replica.role = 'leader';
      later();
      const without = { voters: ['n1', 'n2'], outgoing: null, learners: [] };
      Object.assign(replica, { membership: without, membershipIndex: 1, commit: 1 });
      replica.entries = [{ index: 1, term: 1, kind: 'membership', membership: without }];
      later();
      expect(broken().includes('leader left out')).toBe(replica === c);
    }
  });
});

it('left behind: a member that never gets what its leader has committed', () => {
  const { a, b, c, world, seen } = createFakeReplicaWorld([]);
  a.role = 'leader';
  for (const replica of [a, b, c]) replica.entries = [command(1, 1), command(2, 1)];
  a.commit = b.commit = 2;
  c.commit = 1;
  world.run(world.now + 15 * SECOND);
  const violations = seen.broken.filter(({ invariant }) => invariant === 'left behind');
  expect(violations).toMatchObject([{ kind: 'liveness', nodes: ['n3', 'n1'], facts: { commit: 1, leaderCommit: 2 } }]);
});

it('log cut: a node that never compacts its applied entries', () => {
  const { a, world, broken } = createFakeReplicaWorld([logIsCompacted]);
  a.entries = Array.from({ length: 200_000 }, (_, at) => command(at + 1, 1));
  for (const applied of [150_000, 200_000]) {
    expect(broken()).toEqual([]);
    a.commit = a.applied = applied;
    world.run(world.now + SECOND);
  }
  expect(broken()).toEqual(['log cut']);
});
