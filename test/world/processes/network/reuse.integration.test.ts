/** One network process serves the trials of a hunt in turn. */

import { once } from 'node:events';
import net from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { keepNetworkProcesses, NetworkProcess } from '../../../../world/processes/network/network-process.ts';
import { hasEnded } from '../../../../world/processes/supervisor/process-tree.ts';
import { CLEAR_LINK, type LinkCounts, type WorldObserver } from '../../../../world/world.ts';
import { projectWith } from '../../../project/projects.ts';

const HOST = '127.0.0.1';
const DROP = [{ from: 'a', to: 'b', rule: { ...CLEAR_LINK, drop: true } }];

/** A network of two nodes, of which b echoes. */
async function open(token: string) {
  const failures: unknown[] = [];
  const observer = { logLine() {}, failure: (reason: unknown) => failures.push(reason) } as unknown as WorldObserver;
  const directory = projectWith({});
  const config = { nodes: ['a', 'b'], ports: ['peer'], directory, seed: 1, origin: process.hrtime(), token };
  const network = new NetworkProcess({ ...config, links: 'proxies' }, observer);
  const { b } = (await network.listening).nodes;
  const echo = net.createServer((socket) => socket.on('error', () => {}).pipe(socket)).listen(b?.own.peer, HOST);
  onTestFinished(() => void echo.close());
  await once(echo, 'listening');
  const dial = (): net.Socket => net.connect(b?.from.a?.peer ?? 0, HOST).on('error', () => {});
  return { network, failures, dial, pid: network.pid as number };
}

async function sendAndReadEcho(socket: net.Socket): Promise<string> {
  socket.write('hello');
  return String(await once(socket, 'data'));
}

it('the next trial gets the same process, and nothing else of the last one', async () => {
  const endAll = keepNetworkProcesses();
  onTestFinished(async () => void (await endAll()));
  const first = await open('reuse-first');
  const old = first.dial();
  expect(await sendAndReadEcho(old)).toBe('hello');
  await new Promise<void>((done) => first.network.setLinks(DROP, done));
  const closed = new Promise((resolve) => old.on('close', resolve));
  await first.network.end();
  await closed;
  expect(await once(first.dial(), 'connect').catch(({ code }) => code)).toBe('ECONNREFUSED');

  const second = await open('reuse-second');
  expect(second.pid).toBe(first.pid);
  await new Promise<void>((done) => first.network.setLinks(DROP, done));
  await first.network.end();
  expect(await sendAndReadEcho(second.dial())).toBe('hello');
  const counts = await new Promise<readonly LinkCounts[]>((done) => second.network.counts(done));
  expect(counts).toMatchObject([
    { sent: 1, dropped: 0 },
    { sent: 1, dropped: 0 },
  ]);

  await second.network.end();
  await endAll();
  expect(hasEnded(first.pid)).toBe(true);
  expect(first.failures).toEqual([]);
  expect(second.failures).toEqual([]);
});
