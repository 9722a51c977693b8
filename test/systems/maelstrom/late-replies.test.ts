/** The real router, clients, driver and judge, around a node that is a function. */

import { describe, expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { MemoryRecorder } from '../../../history/store/memory-recorder.ts';
import { MS } from '../../../history/time-units.ts';
import { between, draws } from '../../../runtime/draw.ts';
import { FAULT_FREE_SIMULATION } from '../../../systems/hosted-system.ts';
import { MaelstromCluster } from '../../../systems/maelstrom/cluster.ts';
import type { MessageBody } from '../../../systems/maelstrom/message.ts';
import { RaftMonitor } from '../../../systems/maelstrom/raft/monitor.ts';
import { SimulatedTransport } from '../../../systems/maelstrom/simulator/transport.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import { TrialRun } from '../../../trial/trial-run.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';
import { seriesLength } from '../../series-length.ts';

/** A spec must name a program, but this one never runs. */
const node = 'test/systems/maelstrom/nodes/quirky.mjs';
await addFile('node', node);

/** Carries out a request that was held back, or does not, and returns the replies. */
type Lateness = (request: MessageBody, apply: () => MessageBody) => MessageBody[];

const refusal = (code: number): MessageBody => ({ type: 'error', code });
const honest: Lateness = (_, apply) => [apply()];

function correctStore(): (request: MessageBody) => MessageBody {
  const values = new Map<unknown, Json | undefined>();
  const elements: Json[] = [];
  return ({ type, key, value, from, to, element = null }) => {
    if (type === 'add') elements.push(element);
    if (key === undefined) return { type: `${type}_ok`, value: [...elements] };
    if (type !== 'write' && !values.has(key)) return refusal(20);
    if (type === 'cas' && values.get(key) !== from) return refusal(22);
    if (type !== 'read') values.set(key, to ?? value);
    return { type: `${type}_ok`, value: values.get(key) };
  };
}

/** The node holds back every fifth request beyond its timeout, and takes some milliseconds for the others. */
async function trialWith(late: Lateness, more: Partial<SpecInput> = {}, leastMs = 50) {
  const load = { nodes: 1, clients: 6, keys: 1, timeMs: 800, ratePerSecond: 200, operationTimeoutMs: 40, faults: [] };
  const options = { node, ...more.options };
  const spec = ownSpec({
    system: 'maelstrom',
    world: 'simulator',
    workload: 'lin-kv',
    seed: 1,
    ...load,
    ...more,
    options,
  });
  const recorder = new MemoryRecorder();
  const run = new TrialRun(spec, recorder);
  const { observer } = run;
  const { seed, workload } = spec;
  const nodes = ['n0'];
  const idle = { onFrame() {}, onRequest() {}, status: () => ({ role: 'running', term: 0, voters: [] }) };
  const world = new SimulatedWorld(
    { ...FAULT_FREE_SIMULATION, nodes, founders: nodes, seed, recordMessages: false, settings: {}, frames: 'share' },
    { ...observer, invariantBroken() {} },
    { createNode: () => idle, linkAbilities: [], usesHostDisks: false },
  );
  const { clock } = world;
  const transport = new SimulatedTransport(world, seed, () => false, null);
  const raft = new RaftMonitor({ node }, observer, world, () => {});
  const cluster = new MaelstromCluster({ nodes, seed, clock, workload, options: { node }, observer, transport, raft });
  const apply = correctStore();
  const draw = draws(seed, 'delay');
  let count = 0;
  const greet = cluster.attach('n0', (line) => {
    const { src, body } = JSON.parse(line);
    const isLate = ++count % 5 === 0 && clock.now() < spec.timeMs * MS;
    const send = (reply: MessageBody): void =>
      cluster.router.onLine(
        'n0',
        JSON.stringify({ src: 'n0', dest: src, body: { ...reply, in_reply_to: body.msg_id } }),
      );
    if (isLate)
      clock.after(between(draw(count), leastMs, leastMs + 400) * MS, () => late(body, () => apply(body)).forEach(send));
    else {
      const reply = apply(body);
      clock.after(between(draw(count), 5, 30) * MS, () => send(reply));
    }
    return true;
  });
  greet();
  const advance = async (over: () => boolean): Promise<void> => void world.runUntil(over, 600_000 * MS);
  await run.drive(
    {
      system: cluster.createRunningSystem(world, () => null),
      advance,
      stopBackgroundFaults() {},
      simulated: null,
      async stop() {},
    },
    {},
  );
  return { ...(await run.conclude(recorder.recording().operations, false)), drive: run.result };
}

const invents: Lateness = ({ type }, apply) => [type === 'read' ? { type: 'read_ok', value: 999 } : apply()];

describe('a reply after the timeout', () => {
  it.each(['lin-kv', 'g-set'])('accuses no correct node of %s, in whichever phase it comes', async (workload) => {
    for (let seed = 1; seed <= seriesLength({ suite: 6, nightly: 25 }); seed++) {
      const { outcome, coverage, statistics, drive } = await trialWith(honest, { workload, seed });
      expect({ seed, outcome, ok: drive?.ok }).toEqual({ seed, outcome: 'pass', ok: statistics.ok });
      expect(coverage?.lateReplies).toBeGreaterThan(0);
    }
  });

  it.each<[string, string, Lateness]>([
    ['has a value that nobody wrote', 'violation', invents],
    ['has the wrong type', 'violation', () => [{ type: 'echo_ok' }]],
    ['denies a change that happened', 'violation', (_, apply) => [{ ...apply(), ...refusal(11) }]],
    ['denies a change that did not happen', 'pass', () => [refusal(11)]],
    ['leaves the outcome open', 'pass', (_, apply) => [{ ...apply(), ...refusal(0) }]],
    ['is followed by another', 'pass', (_, apply) => [apply(), refusal(11)]],
  ])('that %s gives a %s', async (_, outcome, late) => {
    expect((await trialWith(late)).outcome).toBe(outcome);
  });

  it('is awaited after the trial only on request', async () => {
    expect((await trialWith(invents, {}, 5000)).outcome).toBe('pass');
    expect((await trialWith(invents, { lateRepliesMs: 6000 }, 5000)).outcome).toBe('violation');
  });

  it('does not count as available', async () => {
    const asked = { workload: 'g-set', lateRepliesMs: 1000, options: { availability: 0.9 } };
    const { statistics, anomalies } = await trialWith(honest, asked);
    expect({ info: statistics.info, shape: anomalies[0]?.shape }).toEqual({ info: 0, shape: 'unavailable' });
  });
});
