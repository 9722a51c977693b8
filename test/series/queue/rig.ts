/** Senders and workers in this process, with short limits, on a real Redis that one test has to itself. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import type { TestContext } from 'vitest';
import { z } from 'zod';
import { decodePayload } from '../../../series/queue/payload.ts';
import { Sender } from '../../../series/queue/sender.ts';
import { type Assignment, runWorker } from '../../../series/queue/worker.ts';
import { findFreePort } from '../../systems/existing/servers.ts';
import { until } from '../../until.ts';

export const LIMITS = { silenceMs: 1500, lockMs: 1500, leaseMs: 3000, aloneMs: 60_000 };

export async function createQueueRig({ onTestFinished }: TestContext, ...settings: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-queue-'));
  const port = await findFreePort();
  const url = `redis://127.0.0.1:${port}`;
  writeFileSync(join(folder, 'redis.conf'), `bind 127.0.0.1\nport ${port}\n`);
  const serve = () => spawn('redis-server', ['redis.conf', ...settings], { cwd: folder, stdio: 'ignore' });
  const kill = async () => server.kill('SIGKILL') && (await once(server, 'exit'));
  let server = serve();
  const redis = new Redis(url, { maxRetriesPerRequest: null, retryStrategy: () => 50 }).on('error', () => {});
  // These run in reverse order, so Redis goes last.
  onTestFinished(async () => {
    redis.disconnect();
    await kill();
    rmSync(folder, { recursive: true, force: true });
  });
  await redis.ping();

  function listener() {
    const told: string[] = [];
    const says = (text: string) => until(() => told.some((line) => line.includes(text)), `the message "${text}"`);
    return { told, says, tell: (text: string) => void told.push(text) };
  }

  return {
    folder,
    url,
    port,
    redis,
    signal: (name: NodeJS.Signals) => server.kill(name),
    /** Only what a test has saved with SAVE is still there. */
    async restart() {
      await kill();
      server = serve();
      await redis.ping();
    },

    async sender({ at = url, isExclusive = false, offered = {}, limits = LIMITS } = {}) {
      const { tell, ...heard } = listener();
      const sender = await Sender.open(offered, { url: at, files: [], notify: tell, limits }, isExclusive);
      onTestFinished(() => sender.close(false));
      const { signal } = new AbortController();
      const run = async (id: string): Promise<unknown> => {
        const end = await sender.run(id, { id }, { signal, closing: signal });
        return end !== null && 'result' in end ? decodePayload('result', end.result, z.unknown()) : end;
      };
      return { ...heard, sender, run };
    },

    worker(run: Assignment['run'], at = url) {
      const { tell, ...heard } = listener();
      const stop = new AbortController();
      const accept = async () => ({ title: 'a test', capacity: () => 2, run, close: async () => {} });
      const ended = runWorker({ url: at, files: [], signal: stop.signal, notify: tell, accept, limits: LIMITS });
      onTestFinished(() => {
        stop.abort();
        return ended;
      });
      return heard;
    },

    /** An address that leads to Redis. Only new connections follow a change of `target`; null cuts all of them off. */
    async proxy() {
      const sockets: net.Socket[] = [];
      let target: number | null = port;
      const proxy = net.createServer((near) => {
        if (target === null) return void near.destroy();
        const far = net.connect(target, '127.0.0.1');
        near.on('error', () => far.destroy()).pipe(far);
        far.on('error', () => near.destroy()).pipe(near);
        sockets.push(near, far);
      });
      await once(proxy.listen(0, '127.0.0.1'), 'listening');
      onTestFinished(() => void proxy.close());
      const leadTo = (next: number | null): void => {
        target = next;
        if (next === null) for (const socket of sockets.splice(0)) socket.destroy();
      };
      return { url: `redis://127.0.0.1:${(proxy.address() as net.AddressInfo).port}`, leadTo };
    },
  };
}
