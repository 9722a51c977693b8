/** Real replicas, with other timing than the invariants were told, go through a script that lets every timer expire. */

import { expect, it } from 'vitest';
import { InvariantChecker } from '../../../cluster/invariants/checker.ts';
import { createReplica } from '../../../cluster/node.ts';
import type { AdminRequest, ClientRequest } from '../../../cluster/replica/client-protocol.ts';
import type { RaftProtocol } from '../../../cluster/replica/host.ts';
import type { ReplicaOptions } from '../../../cluster/replica/options.ts';
import type { SimulatedLifecycle } from '../../../world/simulator/node-lifecycle.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import { buildFaultFreeOptions, createRecordingObserver, MS } from '../../world/simulator/stub-replica.ts';

/** Returns the summaries of all violations, one on each line. */
function runScript(mistake: Partial<ReplicaOptions>, mistakenNodes = ['n1', 'n2', 'n3']): string {
  const summaries = new Set<string>();
  const faultFree = buildFaultFreeOptions(3, 1);
  const settings = { ...faultFree.settings, reads: 'lease', snapshotChunkBytes: 16 } as const;
  const replicas: ReturnType<typeof createReplica>[] = [];
  let isLost = (_type: string, _to: string): boolean => false;
  const world = new SimulatedWorld<RaftProtocol>({ ...faultFree, settings }, createRecordingObserver(), {
    createNode(host, options) {
      const replica = createReplica(host, { ...options, ...(mistakenNodes.includes(options.id) && mistake) });
      replicas.push(replica);
      return replica;
    },
    createWatch(simulator) {
      // The simulator would report each invariant only once.
      simulator.reportViolation = ({ summary }) => void summaries.add(summary);
      // The script loses messages, so elections are to be expected.
      simulator.conditions.slowed = true;
      return new InvariantChecker(simulator);
    },
  });
  const wait = (timeouts: number) =>
    world.run(world.now + timeouts * settings.electionTicks * (mistake.tickNs ?? settings.tickNs));
  const ask = (node: string, request: ClientRequest, timeouts: number): void => {
    world.request(node, request, 60_000 * MS, () => {});
    wait(timeouts);
  };
  // Messages are lost after the invariants have seen them leave.
  const { lifecycle } = world as unknown as { lifecycle: SimulatedLifecycle };
  const deliver = lifecycle.deliver.bind(lifecycle);
  lifecycle.deliver = (node, kind, subject) => {
    if (!('frame' in subject && isLost(subject.frame.type, node.id))) deliver(node, kind, subject);
  };

  wait(4);
  const leader = replicas[0]?.status().leader as string;
  const [follower, laggard] = faultFree.nodes.filter((id) => id !== leader) as [string, string];
  const order = (request: AdminRequest, timeouts: number) => ask(leader, { kind: 'admin', id: 1, request }, timeouts);
  const read = { kind: 'read', id: 1, command: { f: 'get', key: 'x' } } as const;

  for (let count = 0; count < 3; count++) ask(leader, read, 0.1);
  isLost = (type) => type === 'timeout-now' || type === 'read';
  order({ admin: 'transfer-leadership', to: follower }, 11);
  ask(follower, read, 3);

  isLost = (_type, to) => to === laggard;
  for (const nonce of ['a', 'b', 'c']) ask(leader, { kind: 'open-session', id: 1, nonce }, 1);
  order({ admin: 'compact' }, 1);
  isLost = (type) => type === 'snapshot';
  wait(3);

  isLost = (type) => type === 'append';
  wait(3);
  isLost = () => false;
  wait(6);
  const successor = replicas[0]?.status().leader as string;
  ask(successor, { kind: 'admin', id: 1, request: { admin: 'change-members', voters: [successor], learners: [] } }, 6);
  return [...summaries].join('\n');
}

it('accepts timers of the right length', () => {
  expect(runScript({})).toBe('');
});

it('reports each timer that is too short', () => {
  const summaries = runScript({ tickNs: 3 * MS });
  for (const step of [
    'started, and then campaigned',
    'heard from its leader, and then campaigned',
    'began an election, and then campaigned',
    'although it had heard from a leader',
    'although a majority had just replied',
    'sent its next heartbeat',
    'resent a snapshot chunk',
    'aborted a leadership transfer',
    'stopped notifying a removed node',
    'asked again for a read index',
    'gave up on a read',
    'gave up on an admin request',
  ])
    expect.soft(summaries.includes(step), step).toBe(true);
});

it('reports each timer that is too long', () => {
  const summaries = runScript({ tickNs: 40 * MS });
  for (const lapse of [
    'has not started an election',
    'sent a follower no heartbeat',
    'did not resend a snapshot chunk',
    'neither finishes nor aborts a leadership transfer',
    'keeps notifying removed nodes',
    'did not ask again for a read index',
    'kept waiting for a read index',
    'leaves an admin request without an answer',
  ])
    expect.soft(summaries.includes(lapse), lapse).toBe(true);
});

it('reports a leader that does not use its lease', () => {
  expect(runScript({ reads: 'read-index' })).toContain('stopped using its lease');
});

it('reports a follower that protects a lost leader for too long', () => {
  expect(runScript({ electionTicks: 300 }, ['n3'])).toMatch(/n3, .* request for a pre-vote .* said no/);
});
