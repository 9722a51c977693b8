import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { NotDone } from '../../../systems/define/system.ts';
import { openConnection, parseFieldList, sendCommand } from '../../../systems/redis/connection.ts';
import { formCluster, sendOnce } from '../../../systems/redis/local-cluster.ts';
import type { RedisNode } from '../../../systems/redis/options.ts';
import type { ClientAnswer, SystemRun } from '../../../systems/running-system.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { startSystem } from '../../../trial/start-system.ts';
import { reservePort } from '../../../world/processes/network/bytes/ports.ts';
import type { ProcessesWorld } from '../../../world/processes/world.ts';
import { CLEAR_LINK, type DirectedLink } from '../../../world/world.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { EXPECTED, runOperations } from '../operations.ts';

it('a Redis command whose connection breaks has an unknown outcome, and is never sent again', async () => {
  const received: string[] = [];
  const server = net.createServer((socket) => {
    received.push('connection');
    socket.on('data', (bytes) => {
      received.push(String(bytes).split('\r\n')[2] as string);
      socket.destroy();
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as net.AddressInfo).port };
  const connection = await openConnection(address);
  await expect(connection.pipeline(['INCR', 'x'])).rejects.not.toBeInstanceOf(NotDone);
  await expect(connection.pipeline(['SET', 'x', 1])).rejects.toBeInstanceOf(NotDone);
  // A driver that reconnects does so at once, so it would arrive before this connection.
  await expect((await openConnection(address)).pipeline(['PING'])).rejects.toThrow();
  expect(received).toEqual(['connection', 'INCR', 'connection', 'PING']);
  server.close();
});

it('forming a Redis cluster waits for a Sentinel that starts after its server', async () => {
  const answering = (reply: string) =>
    net.createServer((socket) => socket.on('error', () => {}).on('data', () => socket.write(reply)));
  const server = answering('*3\r\n+master\r\n:0\r\n*0\r\n');
  const sentinel = answering('*6\r\n+num-other-sentinels\r\n+0\r\n+num-slaves\r\n+0\r\n+flags\r\n+master\r\n');
  const listen = async (listener: net.Server): Promise<number> => {
    await once(listener.listen(0, '127.0.0.1'), 'listening');
    return (listener.address() as net.AddressInfo).port;
  };
  const reservation = net.createServer();
  const sentinelPort = await listen(sentinel);
  // The first attempt goes to a port on which nothing listens.
  const closedPorts = [await reservePort(reservation)];
  const ports = {
    get sentinel() {
      return closedPorts.pop() ?? sentinelPort;
    },
  };
  const port = await listen(server);
  const node = { id: 'n1', nodes: ['n1'], host: '127.0.0.1', port, ports, sharedAddress: () => `127.0.0.1:${port}` };
  await expect(formCluster([node as unknown as RedisNode])).resolves.toBeUndefined();
  for (const listener of [server, sentinel, reservation]) listener.close();
});

it.each([
  ['a refusal', '-OOM no room\r\n', 'fail'],
  ["a replica's refusal", '-READONLY not the master\r\n', 'fail'],
  ["a module's timeout", '-TIMEOUT no reply from the leader\r\n', 'unknown'],
  ["a proxy's general error", '-ERR upstream is LOADING or gone\r\n', 'unknown'],
  ['half a reply', '$5\r\nab', 'unknown'],
  ['a reply that is not RESP', 'HTTP/1.1 400\r\n', 'unknown'],
  ['silence until the client closes', null, 'unknown'],
])('a Redis command that gets %s', async (_, reply, outcome) => {
  const server = net.createServer((socket) =>
    socket.on('error', () => {}).on('data', () => (reply === null ? connection.close() : socket.end(reply))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = { host: '127.0.0.1', port: (server.address() as net.AddressInfo).port };
  const connection = await openConnection(address);
  const end = await sendCommand(connection, 'INCR', 'x').catch((error: unknown) => error);
  expect(end).toBeInstanceOf(Error);
  expect(end instanceof NotDone).toBe(outcome === 'fail');
  connection.close();
  await expect(connection.pipeline(['PING'])).rejects.toBeInstanceOf(NotDone);
  await once(server.close(), 'close');
  await expect(openConnection(address)).rejects.toSatisfy(
    (e) => e instanceof NotDone && /ECONNREFUSED/.test(e.message),
  );
});

describe.skipIf(lacks('redis-server'))('Redis with Sentinel', () => {
  let directory: string;
  let run: SystemRun;
  beforeEach(() => {
    directory = fs.mkdtempSync(path.join(os.tmpdir(), `ordeal's "redis" [ü] `));
  });
  afterEach(async () => {
    await run.stop();
    fs.rmSync(directory, { recursive: true, force: true });
  });

  const start = (options: { readonly [name: string]: string | number }): Promise<SystemRun> => {
    const quiet = { nodeEvent() {}, logLine() {}, message() {}, invariantBroken() {}, failure() {} };
    return startSystem(parseSpec({ seed: 1, system: 'redis', options }), directory, quiet);
  };
  const ask = (node: string, f: string, value: Json, { system } = run): Promise<ClientAnswer> =>
    new Promise((resolve) => {
      const connection = system.connect({ client: 0, process: 0, home: node });
      connection.invoke({ f, key: 'x', value }, 60e9, (answer) => {
        connection.close();
        resolve(answer);
      });
    });
  /** Whether a node and the others can reach each other. */
  const connect = (node: string, whole: boolean): Promise<void> =>
    new Promise((resolve) => {
      const others = run.system.world.nodes.filter((other) => other !== node);
      const links: DirectedLink[] = others.flatMap((other) => [
        { from: node, to: other },
        { from: other, to: node },
      ]);
      run.system.world.links!.set(
        links.map((link) => ({ ...link, rule: { ...CLEAR_LINK, drop: !whole } })),
        resolve,
      );
    });
  /**
   * On a busy machine, Sentinel would otherwise replace a master between any two steps. Returns the function that
   * undoes this.
   */
  async function suspendFailovers(): Promise<() => Promise<unknown>> {
    const world = run.system.world as ProcessesWorld;
    const suspend = async (node: string) => {
      const { host, ports } = world.place(node);
      const tell = (...words: string[]) => sendOnce(host, Number(ports.sentinel), ['SENTINEL', ...words]);
      const setting = 'down-after-milliseconds';
      const usual = String(parseFieldList(await tell('MASTER', 'ordeal'))[setting]);
      await tell('SET', 'ordeal', setting, '3600000');
      return () => tell('SET', 'ordeal', setting, usual);
    };
    const resumes = await Promise.all(world.nodes.map(suspend));
    return () => Promise.all(resumes.map((resume) => resume()));
  }
  const masters = (): string[] =>
    run.system.world.nodes.filter((node) => run.system.operator.status(node)?.role === 'leader');

  it('loses writes that an isolated master acknowledged', async () => {
    run = await start({});
    const resumeFailovers = await suspendFailovers();
    await connect('n1', false);
    expect(await ask('n1', 'add', 1)).toMatchObject({ outcome: 'ok', node: 'n1' });
    await resumeFailovers();
    await until(() => masters().some((node) => node !== 'n1'), 'a new master');
    await suspendFailovers();
    await connect('n1', true);
    await until(() => !masters().includes('n1'), 'the old master to learn of the new one');
    expect(await ask('n1', 'read', null)).toMatchObject({ outcome: 'ok', result: null });
  });

  it('reports a write confirmed by too few replicas as indeterminate, and a rejected write as failed', async () => {
    run = await start({ wait: 1, 'min-replicas': 1 });
    await suspendFailovers();
    expect(await ask('n1', 'add', 'confirmed')).toMatchObject({ outcome: 'ok' });
    await connect('n1', false);
    expect(await ask('n1', 'add', 'unconfirmed')).toMatchObject({ outcome: 'info' });
    await until(async () => {
      const { outcome, error } = await ask('n1', 'add', 'refused');
      return outcome === 'fail' && error?.startsWith('NOREPLICAS') === true;
    }, 'the master to refuse writes');
  });

  it("supports the workloads' operations, and can use an existing deployment through its Sentinels or servers", async () => {
    run = await start({});
    await suspendFailovers();
    expect(await runOperations(run.system)).toEqual(EXPECTED);
    const world = run.system.world as ProcessesWorld;
    for (const port of ['server', 'sentinel']) {
      const url = world.nodes.map((node) => `redis://127.0.0.1:${world.place(node).ports[port]}`).join();
      const elsewhere = await start({ url });
      expect(await ask('n3', 'write', port, elsewhere)).toMatchObject({ outcome: 'ok' });
      expect(await ask('n2', 'read', null, elsewhere)).toMatchObject({ outcome: 'ok', result: port });
      expect(await ask('n2', 'read', null)).toMatchObject({ outcome: 'ok', result: null });
      await elsewhere.stop();
    }
  });
});
