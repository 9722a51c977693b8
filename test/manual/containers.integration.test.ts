/**
 * The manual's hooks for containers, on local processes. A stand-in for `docker` hands each command to this test.
 */

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { MS } from '../../history/time-units.ts';
import { COMMAND } from '../cli/command.ts';
import { lacks } from '../needs.ts';

const pathOf = (name: string): string => fileURLToPath(new URL(`../../${name}`, import.meta.url));
const EXAMPLE = readFileSync(pathOf('examples/containers.mjs'), 'utf8');
const IDS = ['n1', 'n2', 'n3'];

/** Written for bash, because Node starts so slowly on a busy machine that `reaches` would seem to hang. */
const standIn = (address: string): string => `#!/usr/bin/env bash
line="$*" input=
if [ "$2" = -i ]; then read -rd '' input; fi
exec 3<>/dev/tcp/${address.replace(':', '/')}
printf 'POST /%s HTTP/1.0\\r\\nContent-Length: %d\\r\\n\\r\\n%s' "\${line// /%20}" \${#input} "$input" >&3
read -r _ status _ <&3
[ "$status" = 200 ]`;

/** Starts a server that answers 503 if `answer` throws, and returns its address. */
async function serve(answer: (path: string, body: string) => Promise<unknown>): Promise<string> {
  const server = http.createServer(async (request, response) => {
    try {
      response.end(JSON.stringify(await answer(decodeURI(request.url ?? '').slice(1), await text(request))));
    } catch {
      response.writeHead(503).end();
    }
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function freePort(): Promise<number> {
  const server = http.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Starts the toy store with a relay on each link, writes `docker` into the folder, and returns the nodes' URLs. */
async function startCluster(folder: string): Promise<string[]> {
  const ports = new Map<string, number>();
  const commands = new Map<string, string[]>();
  const nodes = new Map<string, ChildProcess>();
  const rules = new Map<string, string>();
  const urlOf = (id: string): string => `http://127.0.0.1:${ports.get(id)}`;
  const requireLink = (from: string, to: string): void => {
    if (rules.get(to)?.includes(`-s net-${from} -j DROP`)) throw new Error('dropped');
  };
  const relay = (from: string, to: string) =>
    serve(async (path, body) => {
      requireLink(from, to);
      return (await fetch(`${urlOf(to)}/${path}`, body === '' ? {} : { method: 'PUT', body })).json();
    });
  const start = async (id: string): Promise<void> => {
    const node = spawn(process.execPath, commands.get(id)!, { stdio: ['ignore', 'pipe', 'inherit'] });
    nodes.set(id, node);
    await once(node.stdout, 'readable');
  };
  const kill = async (id: string): Promise<void> => {
    const node = nodes.get(id);
    if (node?.kill('SIGKILL')) await once(node, 'exit');
  };
  for (const id of IDS) {
    const peers = await Promise.all(IDS.filter((to) => to !== id).map((to) => relay(id, to)));
    ports.set(id, await freePort());
    mkdirSync(join(folder, id));
    const flags = [`--id=${id}`, `--port=${ports.get(id)}`, `--peers=${peers}`, `--data=${join(folder, id)}`];
    commands.set(id, [pathOf('examples/store.mjs'), ...flags]);
    onTestFinished(() => kill(id));
    await start(id);
  }
  const address = await serve(async (line, input) => {
    const [id = '', other = ''] = line.match(/\bn\d/g) ?? [];
    if (line === `kill store-${id}`) await kill(id);
    else if (line === `start store-${id}`) await start(id);
    else if (line === `pause store-${id}`) nodes.get(id)?.kill('SIGSTOP');
    else if (line === `unpause store-${id}`) nodes.get(id)?.kill('SIGCONT');
    else if (line === `exec -i net-${id} iptables-restore`) rules.set(id, input);
    else if (line === `exec net-${id} ping -c1 -W1 net-${other}`) requireLink(id, other);
    else throw new Error('unknown command');
  });
  writeFileSync(join(folder, 'docker'), standIn(address), { mode: 0o755 });
  return IDS.map(urlOf);
}

it('the guide quotes the example', () => {
  const [, quoted] = /^```js\n(urls: .*?)^```/ms.exec(readFileSync(pathOf('docs/guides/your-store.md'), 'utf8')) ?? [];
  expect(EXAMPLE).toContain(quoted?.replaceAll(/^(?=.)/gm, '  '));
});

/** One after another, so that no fault hides another's effect. Each waits until the cluster serves. */
const SCHEDULE = [
  { kind: 'pause', asked: { target: 'one', order: IDS } },
  { kind: 'partition', asked: { shape: 'one', mode: 'cut', order: IDS } },
  { kind: 'kill', asked: { target: 'one', order: IDS } },
].map((fault, index) => ({
  ...fault,
  at: (500 + index * 2500) * MS,
  durationNs: 2000 * MS,
  awaitServiceNs: 60_000 * MS,
}));

it.skipIf(lacks('linux', 'bash'))("the example's hooks cause and heal a pause, a partition and a kill", async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'ordeal-containers-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  const system = EXAMPLE.replace(/urls: \[.*?\]/s, `urls: ${JSON.stringify(await startCluster(cwd))}`);
  expect(system).not.toBe(EXAMPLE);
  writeFileSync(join(cwd, 'containers.mjs'), system);
  const faults = SCHEDULE.map(({ kind }) => kind);
  const spec = { seed: 1, faults, schedule: SCHEDULE, timeMs: 8000, ratePerSecond: 40, bursts: true };
  writeFileSync(join(cwd, 'spec.json'), JSON.stringify(spec));
  const words = 'run --system ./containers.mjs --spec spec.json'.split(' ');
  const env = { ...process.env, PATH: `${cwd}:${process.env.PATH}` };
  const { stdout } = await promisify(execFile)(process.execPath, [COMMAND, ...words], { cwd, env });
  expect(stdout).toMatch(/^PASS .* faults that took effect/);
});
