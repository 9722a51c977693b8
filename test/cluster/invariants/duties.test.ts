/** Lapses that cost only time, which no history shows. */

import { expect, it } from 'vitest';
import { newVotersCatchUp } from '../../../cluster/invariants/new-voters.ts';
import { DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import { createFakeReplicaWorld, MEMBERS } from './fake-replica.ts';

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
