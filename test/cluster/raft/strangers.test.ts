import { expect, it } from 'vitest';
import type { RaftFrame } from '../../../cluster/raft/types.ts';
import { followerInTerm3 } from './follower.ts';

const WITHOUT_IT = { voters: ['n2', 'n3'], outgoing: null, learners: [] };

/** A follower of n2 whose membership dates from index 8. */
function followerOfN2() {
  const raft = followerInTerm3();
  const append = { type: 'append', term: 3, prevIndex: 8, prevTerm: 3, entries: [], commit: 8, round: 1 };
  raft.step('n2', append);
  raft.takeReady();
  return raft;
}

it.each([
  ['a removal that a later configuration has undone', { index: 5, indexTerm: 3 }, false],
  ['a removal of an earlier term', { index: 50, indexTerm: 2 }, false],
  ['a removal that is newer than what it knows', { index: 9, indexTerm: 3 }, true],
])('a member that gets late notice of %s (%j) shuts down: %s', (_, at, ends) => {
  const raft = followerOfN2();
  const removed = { type: 'removed', term: 3, ...at, membership: WITHOUT_IT };
  raft.step('n3', removed);
  expect(raft.takeReady().removed).toBe(ends);
});

it('nobody but its leader can tell a node to take over', () => {
  const raft = followerOfN2();
  raft.step('n3', { type: 'timeout-now', term: 3 });
  expect(raft.status()).toMatchObject({ role: 'follower', term: 3 });
  raft.step('n2', { type: 'timeout-now', term: 3 });
  expect(raft.status()).toMatchObject({ role: 'candidate', term: 4 });
});

it('a rejection from an earlier campaign does not cancel a vote, even if it carries the current term', () => {
  const raft = followerInTerm3(['n1', 'n2', 'n3', 'n4', 'n5']);
  raft.tick(20);
  const preVote = { type: 'pre-vote-reply', term: 3, forTerm: 4, granted: true };
  for (const voter of ['n2', 'n3']) raft.step(voter, preVote);
  raft.synced(raft.takeReady().batch);
  const [granted, refused] = [true, false].map((vote) => ({ type: 'vote-reply', term: 4, granted: vote }));
  for (const reply of [granted, refused]) raft.step('n2', reply as RaftFrame);
  for (const reply of [refused, granted]) raft.step('n4', reply as RaftFrame);
  expect(raft.status()).toMatchObject({ role: 'leader', term: 4 });
});
