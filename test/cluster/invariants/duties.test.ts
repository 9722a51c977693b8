/** Lapses that cost only time, which no history shows. */

import { expect, it } from 'vitest';
import { leaderServesLaggingFollowers } from '../../../cluster/invariants/lagging-followers.ts';
import { newVotersCatchUp } from '../../../cluster/invariants/new-voters.ts';
import { DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import { command, createFakeReplicaWorld, frame, MEMBERS } from './fake-replica.ts';

const TIMEOUT_NS = DEFAULT_TIMING.tickNs * DEFAULT_TIMING.electionTicks;

function waitingForLearner() {
  const doctored = createFakeReplicaWorld([newVotersCatchUp]);
  const membership = { voters: ['n1', 'n2'], outgoing: null, learners: ['n3'] };
  Object.assign(doctored.a, { role: 'leader', membership, membershipIndex: 1 });
  Object.assign(doctored.a.raftBacklog, { catchUp: { voters: MEMBERS.voters, learners: [], ticks: 0 } });
  doctored.later();
  return doctored;
}

it.each([
  [0, ['time to catch up']],
  [1, []],
])('promoting a learner that has %i of 1 entries breaks %j', (match, expected) => {
  const { a, later, broken } = waitingForLearner();
  a.progress.set('n3', { match, next: 2 });
  Object.assign(a, { membership: MEMBERS, membershipIndex: 2 });
  later();
  expect(broken()).toEqual(expected);
});

it.each([
  [20, ['time to catch up']],
  [30, []],
])('giving up on a learner after %i election timeouts breaks %j', (timeouts, expected) => {
  const { a, world, later, broken } = waitingForLearner();
  world.run(world.now + timeouts * TIMEOUT_NS);
  Object.assign(a.raftBacklog, { catchUp: null });
  later();
  expect(broken()).toEqual(expected);
});

it.each([
  [{ state: 'replicate', inflight: 0 }, { inflight: 1 }],
  [{ state: 'probe', next: 1 }, { next: 2 }],
  [{ state: 'snapshot', transfer: { outstanding: false } }, { transfer: { outstanding: true } }],
])('a leader that only sends heartbeats to a lagging follower with %j is stuck', (stalled, served) => {
  const countViolations = (progress: object): number => {
    const { a, b, later, seen } = createFakeReplicaWorld([leaderServesLaggingFollowers]);
    Object.assign(a, { role: 'leader', term: 1, entries: [command(1, 1), command(2, 1)] });
    Object.assign(a.raftBacklog, { followers: new Map([[b.id, { match: 0, ...progress }]]) });
    a.host.send(b.id, frame('append', 1, { prevIndex: 1, entries: [] }));
    b.host.send(a.id, frame('append-reply', 1));
    later();
    return seen.broken.filter(({ invariant }) => invariant === 'stuck queue').length;
  };
  expect(countViolations(stalled)).toBe(1);
  expect(countViolations({ ...stalled, ...served })).toBe(0);
});
