/** A hook's fault counts only with evidence. The store is in memory and has no ports, and time is faked. */

import * as fc from 'fast-check';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { MemoryRecorder } from '../../../history/store/memory-recorder.ts';
import { type Node, NotDone, type System } from '../../../systems/define/system.ts';
import { BUILT_IN_DEFINITIONS, withSystem } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { startSystem } from '../../../trial/start-system.ts';
import { TrialRun } from '../../../trial/trial-run.ts';
import { seriesLength } from '../../series-length.ts';

afterEach(() => void vi.useRealTimers());

const NODES = ['n1', 'n2', 'n3'];
const KINDS = ['pause', 'kill', 'partition'] as const;
const EMPTY = { pause: { pause() {} }, kill: { kill() {} }, partition: { cut() {} } };
const after = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** A node serves if it reaches a majority. Hooks return at once, and act `lagMs` later. */
function store({ lagMs = 0, failsOver = false, ignoresCuts = false, neverRecovers = false } = {}) {
  const data = new Map<string, Json>();
  const states = new Map(NODES.map((id) => [id, 'up']));
  let cut: string[] = [];
  let isStuck = false;
  const isLinked = (a: string, b: string) => !cut.includes(a + b) && !cut.includes(b + a);
  const peers = (id: string) => NODES.filter((to) => states.get(to) === 'up' && (ignoresCuts || isLinked(id, to)));
  const serves = (id: string) => states.get(id) === 'up' && peers(id).length > 1;
  const become =
    (state: string) =>
    ({ id }: { id: string }) =>
      void after(lagMs).then(() => states.set(id, state));
  const system: System = {
    name: 'memory',
    urls: NODES.map((id) => `memory:${id}`),
    ready: ({ id }) => states.get(id) === 'up',
    kill: become('down'),
    restart: become('up'),
    pause: become('paused'),
    resume: become('up'),
    cut: (links) => void after(lagMs).then(() => (cut = links.map(({ from, to }) => from.id + to.id))),
    client({ id, turnsTo }) {
      const serve = async (act: () => unknown) => {
        await after(40);
        const node = failsOver && !serves(id) ? (NODES.find(serves) ?? id) : id;
        turnsTo(node);
        if (states.get(node) === 'down') throw new NotDone('refused');
        isStuck ||= neverRecovers && NODES.some((one) => peers(one).length < NODES.length);
        return serves(node) && !isStuck ? act() : new Promise(() => {});
      };
      return {
        read: (key: string) => serve(() => data.get(key) ?? null),
        write: (key: string, value: Json) => serve(() => void data.set(key, value)),
      };
    },
  };
  const reaches: NonNullable<System['reaches']> = ({ from, to }) => isLinked(from.id, to.id);
  return { system, reaches };
}

async function trialOf(system: System, fields: object) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'hrtime', 'Date'] });
  const definitions = withSystem(BUILT_IN_DEFINITIONS, 'memory', system, '.');
  const usual = { seed: 1, clients: 6, keys: 1, timeMs: 6000, ratePerSecond: 40 };
  const spec = parseSpec({ ...usual, system: 'memory', definitions, ...fields });
  const recorder = new MemoryRecorder();
  const running = new TrialRun(spec, recorder);
  const run = await startSystem(spec, '', running.observer);
  let isOver = false;
  const driven = running.drive(run, {}).finally(() => (isOver = true));
  while (!isOver) await vi.advanceTimersByTimeAsync(100);
  await driven.finally(run.stop);
  vi.useRealTimers();
  const { outcome, reasons, coverage } = await running.conclude(recorder.recording().operations, false);
  const proved = [...running.faults.values()].filter(({ tookEffect }) => tookEffect).map(({ kind }) => kind);
  return { outcome, told: reasons.join('\n'), proved, restarts: coverage?.restarts, gaps: coverage?.allowedGaps ?? [] };
}

const RUNS = { numRuns: seriesLength({ suite: 3, nightly: 6 }), endOnFailure: true };
const stores = fc.record({ lagMs: fc.constantFrom(0, 300, 1200), failsOver: fc.boolean() });
const trials = fc.record({ seed: fc.nat(1e6), clients: fc.constantFrom(3, 6), faults: fc.constant(KINDS) });

it('an empty hook never takes effect, whatever the working hooks do meanwhile', () =>
  fc.assert(
    fc.property(stores, trials, fc.constantFrom(...KINDS), async (quirks, fields, kind) => {
      const { outcome, proved } = await trialOf({ ...store(quirks).system, ...EMPTY[kind] }, fields);
      expect(proved).not.toContain(kind);
      expect(outcome).toBe('vacuous');
    }),
    RUNS,
  ));

it('working hooks pass, also if they act late or clients fail over', () =>
  fc.assert(
    fc.property(stores, trials, async (quirks, fields) => {
      expect(await trialOf(store(quirks).system, fields)).toMatchObject({ outcome: 'pass', told: '' });
    }),
    RUNS,
  ));

it.each([
  ['pause', /n\d answered \d+ operations while it should have been paused/],
  ['kill', /n\d answered \d+ operations while it should have been down/],
  ['partition', /cannot tell whether cut\(\) worked: the nodes answered \d+ operations/],
] as const)('the reason says what was seen instead of the %s', async (kind, words) => {
  const trial = await trialOf({ ...store().system, ...EMPTY[kind] }, { faults: [kind] });
  expect(trial).toMatchObject({ outcome: 'vacuous', told: expect.stringMatching(words), restarts: 0 });
});

it.each([
  ['pause', 'resume()'],
  ['kill', 'restart()'],
  ['partition', 'cut([])'],
] as const)('after a %s, the store is accused only if %s was seen to work', async (kind, name) => {
  const fields = { faults: [kind], startMs: 2000, recoveryMs: 2000 };
  const { system, reaches } = store();
  const everCut: Parameters<typeof reaches>[0][] = [];
  const cut: System['cut'] = (links) => everCut.push(...links) && system.cut?.(everCut);
  const neverHeals = await trialOf({ ...system, reaches, resume() {}, restart() {}, cut }, fields);
  expect(neverHeals).toMatchObject({ outcome: 'broken', told: expect.stringContaining(`try ${name} by hand`) });

  const flawed = store({ neverRecovers: true });
  expect((await trialOf({ ...flawed.system, reaches: flawed.reaches }, fields)).outcome).toBe('violation');
});

it('hooks that never heal get no store accused, also if faults hide each other or act late', () =>
  fc.assert(
    fc.property(stores, fc.shuffledSubarray([...KINDS], { minLength: 2 }), async (quirks, faults) => {
      const { system } = store(quirks);
      const cut: System['cut'] = (links) => links.length > 0 && system.cut?.(links);
      const definitions = withSystem(BUILT_IN_DEFINITIONS, 'memory', system, '.');
      const planned = parseSpec({ system: 'memory', definitions, seed: 1, faults }).schedule;
      const schedule = faults.map((kind) => ({ ...planned.find((one) => one.kind === kind), at: 1e9 }));
      const fields = { faults, schedule, startMs: 2000, recoveryMs: 2000 };
      const { outcome } = await trialOf({ ...system, resume() {}, restart() {}, cut }, fields);
      expect(outcome).not.toBe('violation');
    }),
    RUNS,
  ));

it('a pass says so if other nodes fell silent together with the target', async () => {
  const schedule = [{ kind: 'pause', at: 1e9, durationNs: 2e9, asked: { target: 'one', order: NODES } }];
  const fields = { faults: ['pause'], schedule };
  expect(await trialOf(store().system, fields)).toMatchObject({ outcome: 'pass', gaps: [] });

  const { system } = store();
  const onAll = (hook: 'pause' | 'resume') => (node: Node) => NODES.map((id) => system[hook]?.({ ...node, id }));
  const { gaps } = await trialOf({ ...system, pause: onAll('pause'), resume: onAll('resume') }, fields);
  expect(gaps).toEqual([expect.stringMatching(/may have hit another node.*: pause$/)]);
});

it('a chase counts only if a hook works', async () => {
  const idle = { ...store().system, ...EMPTY.kill, ...EMPTY.pause, ...EMPTY.partition };
  expect((await trialOf(idle, { faults: ['chase'] })).proved).toEqual([]);
  expect((await trialOf(store().system, { faults: ['chase'] })).proved).toContain('chase');
});

it('reaches() shows the cut of a store that serves through it', async () => {
  const { system, reaches } = store({ ignoresCuts: true });
  const outcomeOf = async (changes: object) =>
    (await trialOf({ ...system, ...changes }, { faults: ['partition'] })).outcome;
  expect(await outcomeOf({})).toBe('vacuous');
  expect(await outcomeOf({ reaches })).toBe('pass');
  expect(await outcomeOf({ reaches, cut() {} })).toBe('vacuous');
  expect(await outcomeOf({ reaches: () => false })).toBe('vacuous');
  const failing = { ...system, reaches: () => Promise.reject(new Error('failed\nping: not found\n')) };
  expect((await trialOf(failing, { faults: ['partition'] })).told).toMatch(/never true.*: failed; ping: not found/);
});

it.each(['transfer', 'membership'])('%s counts only if its hooks in "admin" do something', async (kind) => {
  let leader = 'n1';
  const members = new Set(NODES);
  const status: System['status'] = ({ id }) => ({ role: id === leader ? 'leader' : 'follower', members: [...members] });
  const outcomeOf = async (admin: NonNullable<System['admin']>) =>
    (await trialOf({ ...store().system, status, admin }, { faults: [kind] })).outcome;
  expect(await outcomeOf({ add() {}, remove() {}, transfer() {} })).toBe('vacuous');
  const working: System['admin'] = {
    add: (_, { id }) => members.add(id),
    remove: (_, { id }) => members.delete(id),
    transfer: (_, { id }) => void after(1000).then(() => (leader = id)),
  };
  expect(await outcomeOf(working)).toBe('pass');
});

it.each([
  ['every node', NODES, [[expect.stringContaining('finds no node ready: it gets HTTP 404')]]],
  ['one node', ['n1'], []],
])(
  'a ready() that rejects %s from the start keeps the verdict, and only rejecting all is warned of',
  async (_, rejected, warnings) => {
    const warned = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => warned.mockRestore());
    const ready = ({ id }: Node) => new Response(null, { status: rejected.includes(id) ? 404 : 200 });
    const { outcome } = await trialOf({ ...store().system, ready }, { faults: [] });
    expect({ outcome, calls: warned.mock.calls }).toEqual({ outcome: 'pass', calls: warnings });
  },
);
