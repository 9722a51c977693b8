/** What a node says in its messages, and what it counts, must follow from its state. */

import { expect, it } from 'vitest';
import { electionPreconditions } from '../../../../cluster/invariants/preconditions/election.ts';
import { messagePreconditions } from '../../../../cluster/invariants/preconditions/message.ts';
import { readPreconditions } from '../../../../cluster/invariants/preconditions/read.ts';
import { votePreconditions } from '../../../../cluster/invariants/preconditions/vote.ts';
import { requestTimers } from '../../../../cluster/invariants/timers/requests.ts';
import { FollowerProgress } from '../../../../cluster/raft/progress.ts';
import { SECOND } from '../../../world/simulator/stub-replica.ts';
import { command, createFakeReplicaWorld, frame, MEMBERS } from '../fake-replica.ts';

/** A type of message, its true fields, and a false value for some of them. */
const CASES: [string, object, object][] = [
  ['pre-vote', { forTerm: 3, lastIndex: 2, lastTerm: 1 }, { term: 1, forTerm: 4, lastIndex: 1, lastTerm: 2 }],
  ['pre-vote-reply', { forTerm: 3, granted: true }, { forTerm: 2 }],
  ['vote', { transfer: false, lastIndex: 2, lastTerm: 1 }, { transfer: true, lastIndex: 3, lastTerm: 2 }],
  [
    'append',
    { prevIndex: 1, prevTerm: 1, entries: [], commit: 1, round: 0 },
    { prevIndex: 3, prevTerm: 2, entries: [command(2, 2)], commit: 2, round: 1 },
  ],
  ['append-reply', { accepted: true, index: 1, round: 0 }, { index: 2, round: 1 }],
  ['append-reply', { accepted: false, index: 2, indexTerm: 1, round: 0 }, { indexTerm: 2, round: 1 }],
  ['snapshot', { index: 1, indexTerm: 1, round: 0 }, { index: 2, indexTerm: 2, round: 1 }],
  ['snapshot-reply', { match: 1, round: 0 }, { match: 2, round: 1 }],
  ['timeout-now', {}, { term: 3 }],
  ['read', { batch: 1 }, { batch: 2 }],
  ['read-reply', { index: 1 }, { index: 2 }],
  [
    'removed',
    { index: 1, indexTerm: 1, membership: { ...MEMBERS, voters: ['n1'] } },
    { index: 2, indexTerm: 2, membership: MEMBERS },
  ],
];

it.each(CASES)('each false field of a %s is reported', (type, fields, falseFields) => {
  const send = (change: object): string[] => {
    const { a, later, broken } = createFakeReplicaWorld([messagePreconditions]);
    Object.assign(a, { entries: [command(1, 1), command(2, 1)], commit: 1 });
    Object.assign(a.raftBacklog, { forwardedBatch: 1 });
    later();
    Object.assign(a, { term: 2, vote: 'n1', role: 'leader' });
    later();
    a.host.send('n2', frame(type, 2, { ...fields, ...change }));
    return broken();
  };
  expect(send({})).toEqual([]);
  for (const [name, value] of Object.entries(falseFields))
    expect(send({ [name]: value }), name).toEqual(['justified message']);
});

it.each([
  { role: 'follower', vote: 'n2', next: 'pre-candidate', expected: ['vote kept'] },
  { role: 'candidate', vote: 'n1', next: 'leader', expected: ['vote kept'] },
  { role: 'candidate', vote: 'n1', next: 'follower', expected: [] },
])('a $role that clears its vote as it becomes $next breaks $expected', ({ role, vote, next, expected }) => {
  const { a, later, broken } = createFakeReplicaWorld([votePreconditions]);
  Object.assign(a, { role, vote });
  later();
  Object.assign(a, { role: next, vote: null });
  later();
  expect(broken()).toEqual(expected);
});

it('a leader may not count a round that its follower has not replied to', () => {
  const { a, later, broken } = createFakeReplicaWorld([readPreconditions]);
  const follower = Object.assign(new FollowerProgress(1), { ackedRound: 1 });
  Object.assign(a.raftBacklog, { followers: new Map([['n2', follower]]) });
  a.role = 'leader';
  later();
  expect(broken()).toEqual(['justified round']);
});

it.each([
  { index: 0, expected: ['justified error'] },
  { index: null, expected: [] },
])('a follower that fails a read on the read index $index breaks $expected', ({ index, expected }) => {
  const { a, b, world, later, broken } = createFakeReplicaWorld([requestTimers]);
  a.leader = 'n2';
  a.onRequest = (connection, { id }) => {
    a.handle = () =>
      a.host.respond(connection, { id, ok: false, error: 'unavailable', definite: true, message: '', leader: 'n2' });
    b.host.send('n1', frame('read-reply', 1, { index }));
  };
  world.request('n1', { kind: 'read', id: 1, command: { f: 'get', key: 'k' } }, SECOND, () => {});
  later();
  expect(broken()).toEqual(expected);
});

it('a leader without a majority is reported with the votes of its term', () => {
  const { a, b, c, later, seen } = createFakeReplicaWorld([electionPreconditions]);
  b.host.send('n1', frame('vote-reply', 1, { granted: true }));
  c.host.send('n1', frame('vote-reply', 0, { granted: true }));
  later();
  a.role = 'leader';
  later();
  expect(seen.broken[0]?.summary).toContain('1 of the 2 votes that it needed (from n2)');
});
