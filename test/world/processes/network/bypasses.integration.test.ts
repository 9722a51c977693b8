import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { discountIfBypassed, LinkTable } from '../../../../nemesis/links.ts';
import type { HostRequirement } from '../../../../world/capabilities.ts';
import { type MachineWorld, startMachineWorld } from '../../../../world/processes/machine/world.ts';
import type { NodeCommands } from '../../../../world/processes/node-commands.ts';
import type { LinkRule } from '../../../../world/world.ts';
import { lacks } from '../../../needs.ts';
import { SILENT_OBSERVER, THREE } from '../toy-cluster.ts';

const PUPPET = fileURLToPath(new URL('puppet.py', import.meta.url));
const PUPPETS: NodeCommands = { start: ({ port }) => [{ command: ['python3', PUPPET, String(port)] }] };

type Ports = Record<'own' | 'tcp' | 'udp' | 'ipv6', number>;

let directory: string;
let world: MachineWorld;
let failures: string[];
let trials = 0;

beforeAll(() => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-bypasses-'));
});
afterAll(() => fs.rmSync(directory, { recursive: true, force: true }));
afterEach(() => world.stop());

/** Resolves to the ports of n1. */
async function start(equipment: readonly HostRequirement[] = ['connection-log']): Promise<Ports> {
  failures = [];
  world = await startMachineWorld(
    { nodes: THREE, seed: 1, directory: path.join(directory, String(++trials)), system: PUPPETS, equipment },
    { ...SILENT_OBSERVER, failure: ({ text }) => failures.push(text) },
  );
  return { ...(await tell('n1', 'nothing', 0)), own: world.place('n1').port };
}

/** Resolves when the node has reached the port in that way. */
function tell(node: string, way: string, port: number, host = '127.0.0.1'): Promise<Ports> {
  return json(net.connect(world.place(node).port, '127.0.0.1').end(`${way} ${host} ${port}\n`)) as Promise<Ports>;
}

/** Whether a fault on the link from n1 to n2 counts, if it lasts as long as `act`. */
function takesEffect(act: () => unknown, rule: Partial<LinkRule> = { drop: true }): Promise<boolean> {
  return new Promise((resolve, reject) =>
    new LinkTable(world).impose([{ from: 'n1', to: 'n2' }], rule, (removeRule) => {
      const heal = (): void =>
        removeRule((traffic) => resolve(discountIfBypassed(traffic, { evidence: {}, tookEffect: true }).tookEffect));
      Promise.resolve(act()).then(heal, reject);
    }),
  );
}

const portOf = (address: string): number => Number(address.split(':')[1]);
const bypassed = (how: string) => ({
  tookEffect: false,
  failures: [expect.stringMatching(`^n2 bypassed a network fault: it reached n1 ${how}.*network: namespaces`)],
});

describe.skipIf(lacks('linux', 'perl', 'python3'))('a fault between two nodes', () => {
  it.each([
    ['close', 'own', 'at its own port'],
    ['reset', 'own', 'at its own port'],
    ['child', 'own', 'at its own port'],
    ['reset', 'tcp', 'at port \\d+, which it opened itself'],
    ['sendto', 'udp', 'over UDP'],
    ['sendmsg', 'udp', 'over UDP'],
  ] as const)('does not count after one contact by %s to the %s port', async (way, port, how) => {
    const ports = await start();
    // The same contact before the fault must not hide the one during it.
    await tell('n2', way, ports[port]);
    const tookEffect = await takesEffect(() => tell('n2', way, ports[port]));
    expect({ tookEffect, failures }).toEqual(bypassed(how));
  });

  it.skipIf(lacks('ipv6')).each([
    ['::1', 'ipv6'],
    ['::ffff:127.0.0.1', 'tcp'],
  ] as const)('does not count after one connection to %s', async (host, port) => {
    const ports = await start();
    const tookEffect = await takesEffect(() => tell('n2', 'reset', ports[port], host));
    expect({ tookEffect, failures }).toEqual(bypassed('at port'));
  });

  it.each([
    ['keep', 'tcp', 'at port'],
    ['connect-udp', 'udp', 'over UDP'],
  ] as const)('does not count if a socket is still open from before: %s', async (way, port, how) => {
    const ports = await start();
    await tell('n2', way, ports[port]);
    expect({ tookEffect: await takesEffect(() => {}), failures }).toEqual(bypassed(how));
  });

  it('does not count if a UDP socket was connected before its peer was bound', async () => {
    const { udp } = await start();
    await tell('n2', 'connect-udp', udp, '127.0.0.2');
    await tell('n1', 'bind-udp', udp, '127.0.0.2');
    expect({ tookEffect: await takesEffect(() => {}), failures }).toEqual(bypassed('over UDP'));
  });

  it('does not count if it is a delay that a connection went around', async () => {
    const { own } = await start();
    const tookEffect = await takesEffect(() => tell('n2', 'reset', own), { delayNs: 1e6 });
    expect({ tookEffect, failures }).toEqual(bypassed('at its own port'));
  });

  it('counts in spite of every contact that does not go around it', async () => {
    const ports = await start();
    const foreign = net.createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(foreign, 'listening');
    await tell('n2', 'reset', ports.own);
    await tell('n2', 'sendto', ports.udp);
    const tookEffect = await takesEffect(async () => {
      await tell('n1', 'keep', ports.own);
      await tell('n1', 'keep', ports.tcp);
      await tell('n1', 'sendto', ports.udp);
      await tell('n3', 'keep', ports.own);
      await tell('n2', 'close', portOf(world.place('n2').addressOf('n1')));
      await tell('n2', 'close', portOf(world.place('n2').sharedAddress('n1')));
      await tell('n2', 'close', (foreign.address() as net.AddressInfo).port);
    });
    foreign.close();
    const unwatched = world.links?.listUnwatchedNodes?.();
    expect({ tookEffect, failures, unwatched }).toEqual({ tookEffect: true, failures: [], unwatched: [] });
  });

  it('names the nodes whose connections were not watched', async () => {
    await start([]);
    await takesEffect(() => {});
    expect(world.links?.listUnwatchedNodes?.()).toEqual(THREE);
  });
});
