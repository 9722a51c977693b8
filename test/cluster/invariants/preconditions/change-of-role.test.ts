/** A wrong step is reported even if the same event begins or ends the node's leadership. */

import { expect, it } from 'vitest';
import { ACTION_INVARIANTS, STATE_INVARIANTS } from '../../../../cluster/invariants/checker.ts';
import { command, createFakeReplicaWorld, type FakeReplica, MEMBERS } from '../fake-replica.ts';

type State = Partial<FakeReplica>;

const LOG = [command(1, 1), command(2, 2)];
const GROWN = { ...MEMBERS, voters: [...MEMBERS.voters, 'n4'] };
const CHANGE: State = {
  entries: [...LOG, { index: 3, term: 2, kind: 'membership', membership: GROWN }],
  membership: GROWN,
  membershipIndex: 3,
};

function listBroken(before: State, after: State): string[] {
  const { a, later, broken } = createFakeReplicaWorld([...STATE_INVARIANTS, ...ACTION_INVARIANTS]);
  Object.assign(a, { term: 2, entries: LOG, membershipIndex: 1 }, before);
  later();
  Object.assign(a, after);
  later();
  return broken();
}

it.each<[string, State]>([
  ['justified change of members', CHANGE],
  ['time to catch up', CHANGE],
  ['justified commit', { commit: 1 }],
  ['justified match', { progress: new Map([['n2', { match: 1, next: 2 }]]) }],
  ['leader append-only', { entries: [] }],
])('"%s" holds for a candidate as it wins', (invariant, step) => {
  expect(listBroken({ role: 'candidate' }, { role: 'leader' })).not.toContain(invariant);
  expect(listBroken({ role: 'candidate' }, { role: 'leader', ...step })).toContain(invariant);
});

it.each<[string, State]>([
  ['justified change of members', CHANGE],
  ['justified commit', { commit: 2 }],
  ['justified commit', { commit: 2, term: 3 }],
  ['justified cut', { entries: [] }],
])('"%s" holds for a leader as it steps down (case %#)', (invariant, step) => {
  expect(listBroken({ role: 'leader' }, { role: 'follower' })).not.toContain(invariant);
  expect(listBroken({ role: 'leader' }, { role: 'follower', ...step })).toContain(invariant);
});
