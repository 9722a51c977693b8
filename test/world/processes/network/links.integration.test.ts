import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { NodeCommands, NodeLocation } from '../../../../world/processes/node-commands.ts';
import { SocketOwners } from '../../../../world/processes/supervisor/sockets.ts';
import type { ProcessesWorld } from '../../../../world/processes/world.ts';
import { CLEAR_LINK, type LinkCounts, type LinkRule } from '../../../../world/world.ts';
import { lacks } from '../../../needs.ts';
import { until } from '../../../until.ts';
import { SILENT_OBSERVER, startToys, THREE, TOY, toyProgram } from '../toy-cluster.ts';

let directory: string;
let world: ProcessesWorld;
let trials = 0;

beforeAll(() => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-links-'));
});
afterAll(() => fs.rmSync(directory, { recursive: true, force: true }));
afterEach(() => world.stop());

async function start(system: NodeCommands = TOY, failure: (reason: string) => void = () => {}): Promise<void> {
  world = await startToys(
    path.join(directory, String(++trials)),
    { ...SILENT_OBSERVER, failure: ({ text }) => failure(text) },
    system,
  );
}

const at = (node: string): string => `http://127.0.0.1:${world.place(node).port}`;
const read = async (node: string): Promise<string> => (await fetch(at(node))).text();
const write = async (node: string, text: string): Promise<string> =>
  (await fetch(at(node), { method: 'PUT', body: text })).text();

const untilAnswer = (ask: () => Promise<string>, wanted: string) =>
  until(async () => (await ask()) === wanted, `the answer "${wanted}"`);

const setLinks = (links: readonly string[], rule: Partial<LinkRule>): Promise<void> =>
  new Promise((resolve) =>
    world.links!.set(
      links.map((link) => {
        const [from = '', to = ''] = link.split('>');
        return { from, to, rule: { ...CLEAR_LINK, ...rule } };
      }),
      resolve,
    ),
  );

async function counts(link: string): Promise<LinkCounts> {
  const all = await new Promise<readonly LinkCounts[]>((resolve) => world.links!.counts!(resolve));
  return all.find(({ from, to }) => `${from}>${to}` === link) as LinkCounts;
}

/** A toy store that reaches its peers at other addresses. */
const reaching = (addresses: (place: NodeLocation) => readonly string[]): NodeCommands => ({
  ...TOY,
  start: (place) => [{ command: [...toyProgram(place), ...addresses(place)] }],
});
const others = ({ id }: NodeLocation): string[] => THREE.filter((node) => node !== id);
const SHARED = reaching((place) => others(place).map((node) => place.sharedAddress(node)));

const AROUND_N1 = ['n1>n2', 'n2>n1', 'n1>n3', 'n3>n1'];

describe.each([
  ['addresses for each pair', TOY],
  ['one address for each node', SHARED],
])('nodes that reach each other at %s', (_what, system) => {
  it.each(['drop', 'cut'])('are partitioned and healed: %s', async (how) => {
    const failures: string[] = [];
    await start(system, (reason) => failures.push(reason));
    await untilAnswer(() => write('n1', 'before'), 'everywhere');
    await setLinks(AROUND_N1, { [how]: true });
    expect(await write('n1', 'alone')).toBe('not on 2');
    expect(await read('n2')).toBe('before');
    expect(await read('n3')).toBe('before');
    await untilAnswer(() => write('n2', 'together'), 'not on 1');
    expect(await read('n1')).toBe('alone');
    expect(await read('n3')).toBe('together');
    expect((await counts('n1>n2')).dropped).toBeGreaterThan(0);
    expect((await counts('n2>n3')).dropped).toBe(0);
    await setLinks(AROUND_N1, {});
    await untilAnswer(() => write('n1', 'healed'), 'everywhere');
    expect(await read('n2')).toBe('healed');
    expect(await read('n3')).toBe('healed');
    expect(failures).toEqual([]);
  });

  it('still communicate in one direction if only the other is cut', async () => {
    await start(system);
    await untilAnswer(() => write('n2', 'before'), 'everywhere');
    await setLinks(['n1>n2'], { drop: true });
    // The copy arrives at n1, whose answer does not come back.
    expect(await write('n2', 'heard')).not.toBe('everywhere');
    await untilAnswer(() => read('n1'), 'heard');
    await untilAnswer(() => write('n1', 'unheard'), 'not on 1');
    expect(await read('n2')).toBe('heard');
    expect(await read('n3')).toBe('unheard');
  });
});

describe('a shared address', () => {
  it('holds back a node that gave up before it could be identified, and lets a client pass', async () => {
    await start(SHARED);
    await setLinks(AROUND_N1, { drop: true });
    const network = world.pids().at(-1) as number;
    process.kill(network, 'SIGSTOP');
    expect(await write('n2', 'unseen')).toBe('not on 2');
    process.kill(network, 'SIGCONT');
    const throughProxy = `http://${world.place('n2').sharedAddress('n1')}`;
    expect(await (await fetch(throughProxy)).text()).toBe('');
    await setLinks(AROUND_N1, {});
    await untilAnswer(() => read('n1'), 'unseen');
  });
});

describe('links between nodes', () => {
  it('delay traffic without losing any', async () => {
    await start();
    await setLinks(['n1>n2'], { delayNs: 20_000_000, jitterNs: 20_000_000, bytesPerSecond: 100_000 });
    await untilAnswer(() => write('n1', 'x'.repeat(2000)), 'everywhere');
    expect(await read('n2')).toBe('x'.repeat(2000));
    expect((await counts('n1>n2')).delayed).toBeGreaterThan(0);
    expect((await counts('n1>n3')).delayed).toBe(0);
  });

  it.each([
    ['at its own port', ({ port }: NodeLocation) => `127.0.0.1:${port}`],
    // As if n2 had given n3 its own address for n1.
    ['at the address that was given to n2 alone', (_n1: NodeLocation, n2: NodeLocation) => n2.addressOf('n1')],
  ])('report a failure if a node reaches another one %s', async (how, address) => {
    const places: NodeLocation[] = [];
    const system = reaching((place) => {
      const [n1, n2] = places;
      places.push(place);
      return n1 === undefined || n2 === undefined ? [] : [address(n1, n2)];
    });
    const failed = new Promise<string>((resolve) => {
      void start(system, resolve).then(async () => {
        await untilAnswer(() => write('n3', 'before'), 'everywhere');
        await setLinks(AROUND_N1, { drop: true });
      });
    });
    expect(await failed).toMatch(`n3 bypassed a network fault: it reached n1 ${how}`);
  });

  it.skipIf(lacks('linux', 'lsof'))('are detected equally by lsof and through /proc', async () => {
    await start();
    await untilAnswer(() => write('n1', 'x'), 'everywhere');
    const ports = new Set(world.place('n1').peers.map((peer) => Number(peer.split(':')[1])));
    const [n1 = 0] = world.pids();
    const processes = new Map([[n1, 'n1']]);
    const listed = async (platform: string) =>
      (await new SocketOwners(processes, platform).find((_local, remote) => ports.has(remote))).toSorted(
        (a, b) => a.localPort - b.localPort,
      );
    const found = await listed('linux');
    expect(found.filter(({ node }) => node === 'n1').length).toBeGreaterThanOrEqual(2);
    expect(await listed('darwin')).toEqual(found);
  });
});
