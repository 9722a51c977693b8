/** A kill between a write and its sync, and a power cut after the restart. */

import { expect, it } from 'vitest';
import { KvClient } from '../../../cluster/client.ts';
import type { KvCommand } from '../../../cluster/kv/command.ts';
import { createReplica } from '../../../cluster/node.ts';
import type { RaftProtocol } from '../../../cluster/replica/host.ts';
import { draws } from '../../../runtime/draw.ts';
import { FAULT_FREE_DISK } from '../../../world/simulator/options.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import {
  buildFaultFreeOptions,
  createRecordingObserver,
  MS,
  REPLICA_OPTIONS,
  SECOND,
} from '../../world/simulator/stub-replica.ts';

/** Whether a write is lost that only the leader and a restarted follower acknowledged. */
function losesWrite(seed: number, bugs: string[], secondCrash: 'kill' | 'cutPower'): boolean {
  const options = buildFaultFreeOptions(3, seed, {
    settings: { ...REPLICA_OPTIONS, bugs },
    disk: { ...FAULT_FREE_DISK, keptSectorPpm: 500_000 },
  });
  const world = new SimulatedWorld<RaftProtocol>(options, createRecordingObserver(), { createNode: createReplica });
  const { crashes } = world;
  const ignore = (): void => {};
  const runUntil = (holds: () => boolean) => expect(world.runUntil(holds, world.now + 10 * SECOND)).toBe(true);
  let id = 0;
  const client = new KvClient({
    world,
    home: 'n1',
    nonce: 'one',
    nextRequestId: () => ++id,
    jitter: draws(seed, 'client'),
    attemptTimeoutNs: 1000 * MS,
  });
  const results: unknown[] = [];
  const execute = (command: KvCommand): void =>
    client.execute(command, 10 * SECOND, (outcome) => outcome.outcome === 'ok' && results.push(outcome.result));

  execute({ f: 'put', key: 'k', value: 'old' });
  runUntil(() => results.length === 1);
  world.run(world.now + 200 * MS);
  const leader = world.nodes.find((node) => world.status(node)?.role === 'leader') as string;
  const [follower, absent] = world.nodes.filter((node) => node !== leader) as [string, string];
  crashes.kill(absent, ignore);

  const { files } = world.node(follower);
  const bytesBefore = files.totalBytes;
  execute({ f: 'put', key: 'k', value: 'new' });
  runUntil(() => files.totalBytes > bytesBefore);
  crashes.kill(follower, ignore);
  crashes.restart(follower, ignore);
  runUntil(() => results.length === 2);

  crashes.kill(leader, ignore);
  crashes[secondCrash]?.(follower, ignore);
  for (const node of [follower, absent]) crashes.restart(node, ignore);
  execute({ f: 'get', key: 'k' });
  runUntil(() => results.length === 3);
  return results[2] !== 'new';
}

it.each([
  { bugs: ['unsynced-restart'], secondCrash: 'cutPower' as const, isLost: true },
  { bugs: ['unsynced-restart'], secondCrash: 'kill' as const, isLost: false },
  { bugs: [], secondCrash: 'cutPower' as const, isLost: false },
])(
  'with $bugs, a kill and then $secondCrash can lose an acknowledged write: $isLost',
  ({ bugs, secondCrash, isLost }) => {
    const seeds = Array.from({ length: 30 }, (_, seed) => seed);
    expect(seeds.some((seed) => losesWrite(seed, bugs, secondCrash))).toBe(isLost);
  },
);
