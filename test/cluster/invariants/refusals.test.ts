/** For each type of message: a node that does nothing with it is reported, unless its state gives a reason. */

import { describe, expect, it } from 'vitest';
import { justifiedRefusals } from '../../../cluster/invariants/refusals/check.ts';
import type { RaftMessage } from '../../../cluster/raft/messages.ts';
import { FollowerProgress } from '../../../cluster/raft/progress.ts';
import { SECOND } from '../../world/simulator/stub-replica.ts';
import { command, createFakeReplicaWorld, type FakeReplica, frame } from './fake-replica.ts';

type State = Partial<FakeReplica>;

interface Case {
  readonly fields: object;
  /** A state in which the receiver must act, and a change to it that is a reason not to. */
  readonly state?: State;
  readonly reason: State;
  /** For a request, the fields of a reply that says no. */
  readonly refusal?: object;
}

const ONLY_N3 = { voters: ['n3'], outgoing: null, learners: [] };
const LOG = [command(1, 1), command(2, 1)];

const CASES: { readonly [type in RaftMessage['type']]: Case } = {
  'pre-vote': {
    fields: { forTerm: 2, lastIndex: 0, lastTerm: 0 },
    state: { role: 'learner', membership: ONLY_N3 },
    reason: { entries: LOG },
    refusal: { forTerm: 2, granted: false },
  },
  'pre-vote-reply': { fields: { forTerm: 2, granted: true }, state: { role: 'pre-candidate' }, reason: { term: 2 } },
  vote: { fields: { lastIndex: 0, lastTerm: 0 }, reason: { vote: 'n3' }, refusal: { granted: false } },
  'vote-reply': { fields: { granted: true }, state: { role: 'candidate' }, reason: { term: 2 } },
  append: {
    fields: { prevIndex: 2, prevTerm: 1, entries: [], commit: 0, round: 1 },
    state: { leader: 'n1', baseIndex: 5, membership: ONLY_N3 },
    reason: { baseIndex: 0 },
    refusal: { prevIndex: 2, round: 1, accepted: false },
  },
  'append-reply': {
    fields: { accepted: true, index: 1, round: 0 },
    state: { role: 'leader' },
    reason: { membership: ONLY_N3 },
  },
  snapshot: {
    fields: { index: 2, offset: 1, total: 3, chunk: 'x' },
    state: { leader: 'n1', entries: LOG, commit: 2 },
    reason: { commit: 0 },
    refusal: { index: 2, offset: 1, next: 0, match: 0 },
  },
  'snapshot-reply': { fields: { match: 2, round: 0 }, state: { role: 'leader' }, reason: { role: 'follower' } },
  'timeout-now': { fields: {}, state: { leader: 'n1' }, reason: { membership: ONLY_N3 } },
  read: {
    fields: { life: 7, batch: 1 },
    state: { role: 'leader' },
    reason: { role: 'follower' },
    refusal: { life: 7, batch: 1, index: null },
  },
  'read-reply': { fields: { life: 7, batch: 1, index: 0 }, reason: { term: 2 } },
  removed: { fields: { index: 1, indexTerm: 1 }, state: { entries: LOG }, reason: { membershipIndex: 2 } },
};

/** Sends the message from n1 to n2, and returns the invariants that n2 breaks. */
function deliver(type: string, fields: object, state: State, reply?: object): string[] {
  const { a, b, c, world, later, broken } = createFakeReplicaWorld([justifiedRefusals]);
  const follower = Object.assign(new FollowerProgress(1), { active: true });
  Object.assign(b, state);
  Object.assign(b.raftBacklog, { forwardedBatch: 1, followers: new Map([[a.id, follower]]) });
  // This request shows n2's incarnation.
  c.host.halt('removed', 'it would have to reply');
  b.host.send(c.id, frame('read', 1, { life: 7, batch: 1 }));
  if (reply !== undefined) b.handle = () => b.host.send(a.id, frame(`${type}-reply`, 1, reply));
  world.run(world.now + SECOND / 2);
  a.host.send(b.id, frame(type, 1, fields));
  later();
  return broken();
}

describe.each(Object.entries(CASES))('a refused %s', (type, { fields, state = {}, reason, refusal }) => {
  it('needs a reason', () => {
    expect(deliver(type, fields, state, refusal)).toEqual([refusal ? 'justified refusal' : 'ignored message']);
    expect(deliver(type, fields, { ...state, ...reason }, refusal)).toEqual([]);
  });
});

it.each(['pre-vote', 'vote', 'append', 'snapshot', 'read'] as const)('even a refused %s needs a reply', (type) => {
  const { fields, reason } = CASES[type];
  expect(deliver(type, fields, reason)).toEqual(['ignored message']);
});
