/** Clients that crash, and resume from their saved request. */

import { describe, expect, it } from 'vitest';
import { type CommandOutcome, KvClient, type SavedRequest } from '../../../cluster/client.ts';
import type { KvCommand } from '../../../cluster/kv/command.ts';
import { createReplica } from '../../../cluster/node.ts';
import type { RaftProtocol } from '../../../cluster/replica/host.ts';
import { DEFAULT_LIMITS } from '../../../cluster/replica/options.ts';
import { draws } from '../../../runtime/draw.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import {
  buildFaultFreeOptions,
  createRecordingObserver,
  MS,
  REPLICA_OPTIONS,
  SECOND,
} from '../../world/simulator/stub-replica.ts';

const INCREMENT = { f: 'increment', key: 'k', value: 1 } as const;
const GET = { f: 'get', key: 'k' } as const;

/** A cluster with room for two sessions, and a client that has incremented the key once. */
function startCluster() {
  const settings = { ...REPLICA_OPTIONS, snapshotThresholdBytes: 1000, limits: { ...DEFAULT_LIMITS, sessionsMax: 2 } };
  const options = buildFaultFreeOptions(3, 1, { settings });
  const world = new SimulatedWorld<RaftProtocol>(options, createRecordingObserver(), { createNode: createReplica });
  const requests: SavedRequest[] = [];
  let id = 0;
  /** The result of a call, or its outcome if it has none. */
  const answerOf = (call: (done: (outcome: CommandOutcome) => void) => void) => {
    const outcomes: CommandOutcome[] = [];
    call((outcome) => outcomes.push(outcome));
    world.runUntil(() => outcomes.length > 0, world.now + 10 * SECOND);
    return outcomes[0]?.outcome === 'ok' ? outcomes[0].result : outcomes[0]?.outcome;
  };
  const connect = () => {
    const client = new KvClient({
      world,
      home: 'n1',
      nonce: `client ${++id}`,
      nextRequestId: () => ++id,
      jitter: draws(1, 'client'),
      attemptTimeoutNs: 200 * MS,
      saveRequest: (request) => requests.push(request),
    });
    return {
      execute: (command: KvCommand) => answerOf((done) => client.execute(command, 5 * SECOND, done)),
      resume: (saved: SavedRequest) => answerOf((done) => client.resume(saved, 5 * SECOND, done)),
    };
  };
  const first = connect();
  expect(first.execute(INCREMENT)).toBe(1);
  const forAllNodes = (action: 'kill' | 'restart'): void => {
    for (const node of world.nodes) world.crashes[action](node, () => {});
  };
  return { world, connect, forAllNodes, first, requests, saved: requests[0] as SavedRequest };
}

describe('a client that resumes', () => {
  it('gets the first answer from a new leader that has only a snapshot, and continues the session', () => {
    const { world, connect, forAllNodes, requests, saved } = startCluster();
    const other = connect();
    for (let count = 0; count < 50; count++) other.execute(INCREMENT);
    forAllNodes('kill');
    forAllNodes('restart');
    const client = connect();
    expect(client.resume(saved)).toBe(1);
    for (const node of world.nodes) expect(world.status(node)?.firstIndex).toBeGreaterThan(10);
    expect(client.execute(INCREMENT)).toBe(52);
    expect(requests.at(-1)).toMatchObject({ session: saved.session, sequence: 2 });
  });

  it('applies a request that was saved but never sent, once', () => {
    const { connect, saved } = startCluster();
    const unsent = { ...saved, sequence: 2 };
    expect([connect().resume(unsent), connect().resume(unsent), connect().execute(GET)]).toEqual([2, 2, 2]);
  });

  it('reports an unknown outcome while the cluster is down, and may ask again', () => {
    const { connect, forAllNodes, saved } = startCluster();
    const client = connect();
    forAllNodes('kill');
    expect(client.resume(saved)).toBe('info');
    forAllNodes('restart');
    expect(client.resume(saved)).toBe(1);
  });

  it('reports an unknown outcome if the session has expired, and opens a new one for the next write', () => {
    const { world, connect, saved } = startCluster();
    connect().execute(INCREMENT);
    connect().execute(INCREMENT);
    world.run(world.now + SECOND);
    const client = connect();
    expect([client.resume(saved), client.execute(GET), client.execute(INCREMENT)]).toEqual(['info', 3, 4]);
  });

  it('leaves a session that has moved past the saved request', () => {
    const { world, connect, first, saved } = startCluster();
    first.execute(INCREMENT);
    world.run(world.now + SECOND);
    const client = connect();
    expect([client.resume(saved), client.execute(INCREMENT)]).toEqual(['info', 3]);
  });

  it('refuses what is no saved request, and stays usable', () => {
    const { connect, saved } = startCluster();
    const client = connect();
    expect(() => client.resume(JSON.stringify(saved) as never)).toThrow('JSON.parse');
    for (const wrong of [null, undefined, [], { ...saved, sequence: '1' }, { ...saved, command: null }])
      expect(() => client.resume(wrong as never)).toThrow('resume needs');
    expect(client.execute(INCREMENT)).toBe(2);
  });

  it('reports an unknown outcome for a saved command that the cluster refuses', () => {
    const { connect, saved } = startCluster();
    expect(connect().resume({ ...saved, sequence: 2, command: { ...INCREMENT, key: 'k'.repeat(5000) } })).toBe('info');
  });

  it('must be a new client', () => {
    const { first, saved } = startCluster();
    expect(() => first.resume(saved)).toThrow('before its first write');
  });
});

it.each([
  { bugs: [], clientCrashPpm: 300_000, outcome: 'pass' },
  { bugs: ['no-dedupe'], clientCrashPpm: 0, outcome: 'pass' },
  { bugs: ['no-dedupe'], clientCrashPpm: 300_000, outcome: 'violation' },
])(
  'the history of a trial with $bugs and clientCrashPpm $clientCrashPpm is a $outcome',
  async ({ outcome, ...fields }) => {
    const trial = {
      seed: 1,
      world: 'simulator',
      workload: 'kv',
      faults: [],
      timeMs: 2000,
      keys: 1,
      ratePerSecond: 300,
    };
    const spec = parseSpec({ ...trial, ...fields, check: { invariants: false } });
    expect((await simulateTrial(spec, { details: false })).verdict.outcome).toBe(outcome);
  },
);
