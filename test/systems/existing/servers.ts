/** Starts servers as their owners would, with logins and TLS, and uses them through `--set url=`. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, vi } from 'vitest';
import { findProgram } from '../../../systems/installed-server.ts';
import type { SystemRun } from '../../../systems/running-system.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { startSystem } from '../../../trial/start-system.ts';
import { until } from '../../until.ts';

export const PASSWORD = 'hunter2:@/x';

/** Repeats a request until a server that is starting accepts it. */
export async function retryUntilServed<T>(request: () => T | Promise<T>, server: string): Promise<T> {
  const attempt = async () => ({ answer: await request() });
  return (await until(() => attempt().catch(() => null), `${server} to start`)).answer;
}

/** A folder with a self-signed certificate for this machine. The folder and its servers go away after the test file. */
export function createServerFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-existing-'));
  const cert = join(folder, 'cert.pem');
  const key = join(folder, 'key.pem');
  const request = 'req -x509 -newkey rsa:2048 -nodes -subj /O=test -addext subjectAltName=IP:127.0.0.1,DNS:localhost';
  // Vitest also runs the body of a suite that it skips.
  if (findProgram('openssl') !== null)
    execFileSync('openssl', [...request.split(' '), '-out', cert, '-keyout', key], { stdio: 'ignore' });
  chmodSync(folder, 0o755);
  const stops: (() => Promise<unknown>)[] = [];
  afterEach(() => void vi.unstubAllEnvs());
  afterAll(async () => {
    await Promise.all(stops.map((stop) => stop()));
    // MariaDB makes the second.
    for (const made of [folder, `${folder}.tmp`]) rmSync(made, { recursive: true, force: true });
  });
  const serve = (command: readonly (string | number)[], signal: NodeJS.Signals = 'SIGKILL'): void => {
    const [program = '', ...args] = command.map(String);
    const child = spawn(program, args, { cwd: folder, stdio: 'ignore' });
    const ended = once(child, 'exit');
    stops.push(() => {
      child.kill(signal);
      return ended;
    });
  };
  return { folder, cert, key, serve };
}

export async function findFreePort(): Promise<number> {
  const server = net.createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as net.AddressInfo;
  await once(server.close(), 'close');
  return port;
}

export function attachToServer(system: string, url: string, more: object = {}): Promise<SystemRun> {
  const quiet = { nodeEvent() {}, logLine() {}, message() {}, invariantBroken() {}, failure() {} };
  return startSystem(parseSpec({ seed: 1, system, options: { url, ...more } }), '', quiet);
}

export async function write({ system }: SystemRun): Promise<void> {
  const connection = system.connect({ client: 0, process: 0, home: 'n1' });
  const answer = await new Promise((resolve) => connection.invoke({ f: 'write', key: 'x', value: 1 }, 20e9, resolve));
  expect(answer).toMatchObject({ outcome: 'ok', error: null });
}

export async function expectWritable(system: string, url: string): Promise<void> {
  const run = await attachToServer(system, url);
  await write(run).finally(() => run.stop());
}
