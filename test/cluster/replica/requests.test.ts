import { describe, expect, test } from 'vitest';
import type { Raft } from '../../../cluster/raft/raft.ts';
import type { ReplicaStatus } from '../../../cluster/raft/types.ts';
import type { ClientResponse } from '../../../cluster/replica/client-protocol.ts';
import type { ReplicaHost } from '../../../cluster/replica/host.ts';
import { OperatorRequests } from '../../../cluster/replica/operator-requests.ts';
import { checkRequest, KEY_LENGTH_MAX, NONCE_LENGTH_MAX, TXN_STEPS_MAX } from '../../../cluster/replica/requests.ts';
import { Responder } from '../../../cluster/replica/responder.ts';
import { THREE_VOTERS } from '../raft/follower.ts';

const TO = { connection: 1, id: 1 };
const GET = { f: 'get', key: 'k' };
const step = (fields: object) => ({ command: { ...GET, ...fields } });
const members = (voters: string[], learners: string[]) => ({
  kind: 'admin',
  request: { admin: 'change-members', voters, learners },
});

test.each<[string, (excess: number) => object]>([
  ['id must', (excess) => ({ id: 0 - excess })],
  ['session must', (excess) => ({ session: 1 - excess })],
  ['sequence must', (excess) => ({ sequence: 1 - excess })],
  ['nonce must', (excess) => ({ kind: 'open-session', nonce: 'x'.repeat(NONCE_LENGTH_MAX + excess) })],
  ['key must', (excess) => step({ key: 'x'.repeat(KEY_LENGTH_MAX + excess) })],
  ['a txn has at most', (excess) => step({ f: 'txn', steps: Array(TXN_STEPS_MAX + excess).fill(GET) })],
  ['step 2', (excess) => step({ f: 'txn', steps: [GET, excess ? null : GET] })],
  [
    'may only get',
    (excess) => ({ kind: 'read', ...step({ f: 'txn', steps: [GET, { ...GET, f: excess ? 'delete' : 'get' }] }) }),
  ],
  ['an integer', (excess) => step({ f: 'increment', value: excess / 2 })],
  ['an owner', (excess) => step({ f: 'acquire', value: 'x'.slice(excess) })],
  ['expected must', (excess) => step({ f: 'cas', value: 1, expected: excess ? undefined : null })],
  ['value must', (excess) => step({ f: 'cas', expected: 1, value: excess ? undefined : null })],
  ['one voter', (excess) => members(['n1'].slice(excess), ['n2'])],
  ['named twice', (excess) => members(['n1'], [`n${excess}`])],
  [
    '31 members',
    (excess) =>
      members(
        ['n1'],
        Array.from({ length: 30 + excess }, (_, at) => `l${at}`),
      ),
  ],
])('a request is accepted at its limit, and refused beyond it with "%s"', (problem, build) => {
  const check = (excess: number) =>
    checkRequest({ kind: 'command', id: 1, session: 1, sequence: 1, command: GET, ...build(excess) });
  expect(check(0)).not.toHaveProperty('problem');
  expect(check(1)).toMatchObject({ problem: expect.stringContaining(problem) });
});

function recordAnswers() {
  const responses: ClientResponse[] = [];
  const host = { respond: (_: number, response: ClientResponse) => responses.push(response) };
  return { responses, answers: new Responder(host as unknown as ReplicaHost, () => null) };
}

test('a stale command may have taken effect, and one without a session has not', () => {
  const { responses, answers } = recordAnswers();
  for (const error of ['stale', 'bad-session'] as const) answers.sendOutcome(TO, { done: false, error, message: '' });
  expect(responses).toMatchObject([{ definite: false }, { definite: true }]);
});

describe("an operator's request", () => {
  const LEADING = { id: 'n1', role: 'leader', leader: 'n1', term: 3 } as ReplicaStatus;
  const accept = () => ({ accepted: true, index: 1, term: 3 });
  const raft = { proposeMembership: accept, transferLeadership: accept, status: () => LEADING } as unknown as Raft;
  const SEND = {
    change: (requests: OperatorRequests) => requests.changeMembers(TO, raft, THREE_VOTERS),
    transfer: (requests: OperatorRequests) => requests.transferLeadership(TO, raft, 'n2'),
  };

  test.each(['change', 'transfer'] as const)(
    'for a %s blocks another until it times out with an unknown outcome',
    (kind) => {
      const { responses, answers } = recordAnswers();
      const requests = new OperatorRequests(answers, 10);
      for (let attempt = 0; attempt < 2; attempt++) {
        SEND[kind](requests);
        requests.tick(10);
        SEND[kind](requests);
        expect(requests.ticksUntilDue()).toBe(1);
        requests.tick(1);
        expect(responses.splice(0)).toMatchObject([
          { error: 'busy', definite: true },
          { error: 'unavailable', definite: false },
        ]);
      }
    },
  );

  test.each([
    ['change', {}, []],
    ['change', { term: 4 }, [{ error: 'lost-leadership', definite: false }]],
    ['change', { role: 'follower' }, [{ error: 'lost-leadership', definite: false }]],
    ['transfer', {}, []],
    ['transfer', { leader: null }, []],
    ['transfer', { leader: 'n2' }, [{ result: 'n2' }]],
    ['transfer', { leader: 'n3' }, [{ error: 'unavailable', definite: false }]],
  ] as const)('for a %s, after the status changes by %j, is answered with %j', (kind, change, expected) => {
    const { responses, answers } = recordAnswers();
    const requests = new OperatorRequests(answers, 10);
    SEND[kind](requests);
    for (let report = 0; report < 2; report++) requests.onStatusChanged({ ...LEADING, ...change });
    expect(responses).toMatchObject(expected);
  });
});
