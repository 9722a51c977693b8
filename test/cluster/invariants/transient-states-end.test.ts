/** Transient states must end, counters must drain, and limits must hold from both sides. */

import { expect, it } from 'vitest';
import { COMMANDS_AT_BOUNDS } from '../../../cluster/invariants/fixed-bounds.ts';
import { limitsKept } from '../../../cluster/invariants/limits.ts';
import { transientStatesEnd } from '../../../cluster/invariants/transient-states-end.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import { SECOND } from '../../world/simulator/stub-replica.ts';
import { command, createFakeReplicaWorld, type FakeReplica, frame } from './fake-replica.ts';

const TIMEOUT_NS = DEFAULT_TIMING.tickNs * DEFAULT_TIMING.electionTicks;
const READ = { kind: 'read', id: 1, command: { f: 'get', key: 'k' } } as const;
const setBacklog = (state: Partial<FakeReplica['raftBacklog']>) => (node: FakeReplica) =>
  Object.assign(node.raftBacklog, state);

it.each([
  ['a transfer', 'stuck change', 2, setBacklog({ transferTo: 'n2' })],
  ['a wait for new voters', 'stuck change', 32, setBacklog({ catchUp: { voters: [], learners: [], ticks: 0 } })],
  ['an unwritten entry', 'stuck queue', 1, (node: FakeReplica) => node.entries.push(command(1, 1))],
  ['an overtaken snapshot', 'leak', 1, setBacklog({ incomingIndex: 0 })],
  ['a forwarded read without a client', 'leak', 0, setBacklog({ forwardedReads: 1 })],
  ['a pending request without a client', 'leak', 0, (node: FakeReplica) => node.pending++],
])('%s is a %s after %i election timeouts, and no sooner', (_, invariant, timeouts, begin) => {
  const { a, world, broken } = createFakeReplicaWorld([transientStatesEnd]);
  begin(a);
  world.run(world.now + timeouts * TIMEOUT_NS);
  expect(broken()).toEqual([]);
  world.run(world.now + 2 * TIMEOUT_NS);
  expect(broken()[0]).toBe(invariant);
});

it('a read needs an answer even after its client has given up', () => {
  const { a, world, broken } = createFakeReplicaWorld([transientStatesEnd]);
  a.onRequest = () => void a.pending++;
  world.request('n1', READ, SECOND, () => {});
  world.run(world.now + 30 * TIMEOUT_NS);
  expect(broken()).toEqual([]);
  world.run(world.now + 5 * TIMEOUT_NS);
  expect(broken()[0]).toBe('forgotten requests');
});

it('a message may reach its limit, but not exceed it', () => {
  const { a, broken } = createFakeReplicaWorld([limitsKept]);
  const entries = Array.from({ length: DEFAULT_LIMITS.appendEntriesMax + 1 }, (_, at) => command(at + 1, 1));
  a.host.send('n2', frame('append', 1, { entries: entries.slice(1) }));
  expect(broken()).toEqual([]);
  a.host.send('n2', frame('append', 1, { entries }));
  expect(broken()).toEqual(['limit kept']);
});

it.each(['overloaded', 'too-large', 'bad-session'] as const)('an idle node may not answer %s', (error) => {
  const { a, world, later, broken } = createFakeReplicaWorld([limitsKept]);
  a.onRequest = (connection, { id }) =>
    a.host.respond(connection, { id, ok: false, error, definite: true, message: '', leader: null });
  world.request('n1', READ, SECOND, () => {});
  later();
  expect(broken()).toEqual(['justified error']);
});

it.each([
  ['may be refused as a late copy', false, []],
  ['may not be refused as invalid', true, ['justified error']],
])('a command at its bounds %s', (_, definite, expected) => {
  const { a, world, later, broken } = createFakeReplicaWorld([limitsKept]);
  a.onRequest = (connection, { id }) =>
    a.host.respond(connection, { id, ok: false, error: 'bad-request', definite, message: '', leader: null });
  for (const command of COMMANDS_AT_BOUNDS.slice(0, 1))
    world.request('n1', { kind: 'command', id: 1, session: 1, sequence: 1, command }, SECOND, () => {});
  later();
  expect(broken()).toEqual(expected);
});
