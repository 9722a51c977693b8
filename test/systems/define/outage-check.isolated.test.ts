/**
 * A system file that hangs is broken, and a store that is really down is still caught. The store is in memory, and time
 * is faked.
 */

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { MemoryRecorder } from '../../../history/store/memory-recorder.ts';
import type { System } from '../../../systems/define/system.ts';
import { startSystem } from '../../../trial/start-system.ts';
import { TrialRun } from '../../../trial/trial-run.ts';
import { addSystem, ownSpec } from '../../own-definitions.ts';

const node = vi.hoisted(() => ({ isUp: true, wasKilled: false }));
vi.mock('../../../world/processes/supervisor/readiness.ts', async (original) => ({
  ...(await original<object>()),
  acceptsConnections: async () => node.isUp,
  tryToConnect: async () => (node.isUp ? 'connect' : 'ECONNREFUSED'),
  connectAndHalfClose: async () => (node.isUp ? 'end' : 'error'),
  refusesConnections: async () => false,
}));
beforeEach(
  () =>
    void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'hrtime', 'Date'] }),
);
afterEach(() => void vi.useRealTimers());

const never = () => new Promise<never>(() => {});
const after = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const data = new Map<string, Json>();
const serve = async (act: () => unknown) =>
  after(50).then(() => (node.isUp ? act() : Promise.reject(new Error('down'))));
const client = () => ({
  read: (key: string) => serve(() => data.get(key) ?? null),
  write: (key: string, value: Json) => serve(() => void data.set(key, value)),
});
const SOUND: System = {
  name: 'memory',
  urls: ['http://127.0.0.1:1'],
  ready: () => node.isUp,
  kill: () => after(500).then(() => Object.assign(node, { isUp: false, wasKilled: true })),
  restart: () => Object.assign(node, { isUp: true }),
  client,
};
const hangsLater = { client: () => (node.wasKilled ? never() : client()) };
const fault = (kind: string, at: number) => ({ kind, at, durationNs: 5e8, asked: { target: 'leader', order: ['n1'] } });

async function trialOf(changes: Partial<System>, schedule = [fault('kill', 1e9)]) {
  Object.assign(node, { isUp: true, wasKilled: false });
  const system = addSystem('memory', { ...SOUND, ...changes }, '.');
  const spec = ownSpec({
    seed: 1,
    system,
    clients: 4,
    keys: 1,
    ratePerSecond: 12,
    bursts: true,
    timeMs: 4000,
    recoveryMs: 2000,
    startMs: 2000,
    schedule,
  });
  const recorder = new MemoryRecorder();
  const running = new TrialRun(spec, recorder);
  const run = await startSystem(spec, '', running.observer);
  let isOver = false;
  const driven = running.drive(run, {}).finally(() => (isOver = true));
  while (!isOver) await vi.advanceTimersByTimeAsync(100);
  await driven.finally(run.stop);
  vi.useRealTimers();
  return {
    verdict: await running.conclude(recorder.recording().operations, false),
    faults: [...running.faults.values()],
  };
}

it.each<[string, Partial<System>, string, RegExp]>([
  [
    'a client() that hangs after a fault',
    hangsLater,
    'broken',
    /client\(\) of .* although n1 accepts connections, ready\(\) answers/,
  ],
  [
    'that client(), if restart() does nothing',
    { ...hangsLater, restart: () => {} },
    'broken',
    /try restart\(\) by hand/,
  ],
  [
    'a node that goes down for good after a restart that worked',
    { client: () => (node.isUp ? client() : never()), afterHealing: () => Object.assign(node, { isUp: false }) },
    'violation',
    /n1 accepts no connection/,
  ],
  [
    'that client(), if ready() hangs too',
    { ...hangsLater, ready: () => !node.wasKilled || never() },
    'violation',
    /does not answer/,
  ],
  [
    'a ready() that hangs while the node serves',
    { ready: () => !node.wasKilled || never() },
    'broken',
    /ready\(\) of .* served a client/,
  ],
  ['a hook that hangs', { restart: never }, 'broken', /restart of .* did not end/],
  ['a hook that is refused', { restart: () => new Response('', { status: 500 }) }, 'broken', /restart of .* HTTP 500/],
])('%s', async (_, changes, outcome, words) => {
  const { verdict } = await trialOf(changes);
  const sentences = [
    ...verdict.reasons,
    ...verdict.anomalies.flatMap(({ argument }) => argument.map(({ text }) => text)),
  ];
  expect(verdict.outcome).toEqual(outcome);
  expect(sentences.join(' ')).toEqual(expect.stringMatching(words));
});

it('a sound store passes with its restart counted, no leader named, and no pause while it is being killed', async () => {
  const calls: string[] = [];
  const hooks = {
    pause() {
      calls.push(`pause, killed before: ${node.wasKilled}`);
      node.isUp = false;
    },
    resume: () => Object.assign(node, { isUp: true }),
  };
  const { verdict, faults } = await trialOf(hooks, [fault('kill', 1e9), fault('pause', 1.1e9)]);
  expect(verdict).toMatchObject({ outcome: 'pass', coverage: { restarts: 1 } });
  expect(calls).toEqual(['pause, killed before: true']);
  expect(faults.map(({ raw: { asked } }) => asked)).toMatchObject([
    { summary: 'n1 killed (one)' },
    { summary: 'n1 paused (one)' },
  ]);
});
