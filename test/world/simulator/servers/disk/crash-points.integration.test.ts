import { describe, expect, it } from 'vitest';
import { SECOND } from '../../../../../history/time-units.ts';
import type { CrashLocation, CrashPoint } from '../../../../../world/world.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { createMachine, type Machine } from './machine.ts';

/** What each store does with the value `v`, its log `f` and its client `c`. */
const STORES = {
  careful: 'write(f, v); fsync(f); write(c, v)',
  'late to sync': 'write(f, v); write(c, v); fsync(f)',
  'late to write': 'aside(lambda: write(f, v)); libc.usleep(200); write(c, v); libc.usleep(20000)',
};
const ANSWER = { call: 'send', when: 'after', to: 'clients', count: 2 } as const;

function crash(machine: Machine, point: CrashPoint, fault: 'kill' | 'cut', work: string): CrashLocation | null {
  const places: (CrashLocation | null)[] = [];
  machine.crashPoint.arm(point, SECOND, (place) => {
    places.push(place);
    machine[fault]();
  });
  machine.run(`for v in b'1', b'2', b'3': ${work}`);
  machine.bench.runFor(2 * SECOND);
  expect(places).toHaveLength(1);
  return places[0] ?? null;
}

/** Connects the node's variable to a peer. Returns a function that says what the peer has received. */
function connect(machine: Machine, variable: string, node: string | null, port: number): () => string | null {
  const peer = machine.start(node);
  machine.run(`s = listening(${port})`);
  machine.run(`c = connected(${port})`, peer);
  machine.run(`${variable} = s._accept()[0]`);
  return () => machine.run('said = drain(c)', peer);
}

describe.skipIf(lacks('python3') || (await lacksPtrace()))('a crash point', () => {
  it.each([
    ['careful', 'cut', ANSWER, '12', '12', { peer: 'clients', unsynced: [] }],
    ['careful', 'cut', { ...ANSWER, when: 'before' }, '1', '12', { peer: 'clients' }],
    ['careful', 'cut', { ...ANSWER, while: 'unsynced' }, '123', '123', null],
    ['careful', 'cut', { call: 'sync', when: 'before', count: 2 }, '1', '1', { file: 'log', unsynced: ['log'] }],
    ['careful', 'cut', { call: 'sync', when: 'after', count: 2 }, '1', '12', { file: 'log', unsynced: [] }],
    ['late to sync', 'cut', { ...ANSWER, while: 'unsynced' }, '12', '1', { unwritten: [], unsynced: ['log'] }],
    ['late to sync', 'kill', ANSWER, '12', '12', { unsynced: ['log'] }],
    ['late to sync', 'kill', { ...ANSWER, while: 'unwritten' }, '123', '123', null],
    ['late to write', 'kill', { ...ANSWER, while: 'unwritten' }, '12', '1', { unwritten: ['log'] }],
  ] as const)(
    'in a store that is %s, with a %s at %j, lets it answer %s and keep %s',
    async (store, fault, point, answered, kept, place) => {
      const machine = await createMachine(1, fault === 'cut');
      const received = connect(machine, 'c', null, 7000);
      machine.run("f = opened('log'); fsync(f)");
      expect({ place: crash(machine, point, fault, STORES[store]) }).toMatchObject({ place });
      expect(received()).toEqual(answered);
      expect(machine.run("said = drain(opened('log'))")).toEqual(kept);
    },
  );

  it.each([
    ['clients', 'clients', '12', '1'],
    ['nodes', 'n2', '12', '12'],
    [undefined, 'n2', '1', '1'],
  ] as const)('counts the sends to %s, and none within the node', async (to, peer, ...expected) => {
    const machine = await createMachine();
    const peers = [connect(machine, 'c', null, 7000), connect(machine, 'n', 'n2', 7001)];
    machine.run('own = connected(7001)');
    expect(crash(machine, { ...ANSWER, to }, 'kill', 'write(own, v); write(c, v); write(n, v)')?.peer).toBe(peer);
    expect(peers.map((received) => received())).toEqual(expected);
  });

  it.each([
    ['before', '1', '2'],
    ['after', '2', null],
  ] as const)('halts %s a rename', async (when, ...expected) => {
    const machine = await createMachine(1, false);
    const place = crash(machine, { call: 'rename', when, count: 2 }, 'kill', "write(opened('t'), v); rename('t', 'f')");
    expect([place?.file, machine.read('f'), machine.read('t')]).toEqual(['f', ...expected]);
  });

  it('counts the calls of all programs of the node, and halts them all', async () => {
    const machine = await createMachine();
    const first = machine.start();
    const second = machine.start();
    machine.crashPoint.arm({ call: 'sync', when: 'after', count: 2 }, SECOND, () => {});
    const results = [machine.run('sync()', first), machine.run('sync()', second), machine.run('pass', first)];
    expect(results).toEqual(['ok', null, null]);
  });

  it.each(['its limit', 'a kill'])('is over after %s', async (end) => {
    const machine = await createMachine();
    const places: unknown[] = [];
    machine.crashPoint.arm({ call: 'sync', when: 'before', count: 1 }, SECOND, (place) => places.push(place));
    machine.run('pass');
    if (end === 'a kill') machine.kill();
    else machine.bench.runFor(SECOND);
    expect(machine.run('sync()')).toBe('ok');
    expect(places).toEqual([null]);
  });
});
