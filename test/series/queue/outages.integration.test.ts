import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import net from 'node:net';
import { describe, expect, it, type TestContext } from 'vitest';
import { connectQueue } from '../../../series/queue/connection.ts';
import { InputError } from '../../../trial/input-error.ts';
import { lacks } from '../../needs.ts';
import { findFreePort } from '../../systems/existing/servers.ts';
import { until } from '../../until.ts';
import { createQueueRig, LIMITS } from './rig.ts';

type Rig = Awaited<ReturnType<typeof createQueueRig>>;
const echo = async () => ({ isDone: true });

/** By what both sides must say. Each begins an outage and returns what ends it. */
const OUTAGES: Record<string, (queue: Rig) => Promise<() => unknown>> = {
  async READONLY({ redis }) {
    await redis.replicaof('127.0.0.1', await findFreePort());
    return () => redis.replicaof('NO', 'ONE');
  },
  async OOM({ redis }) {
    await redis.config('SET', 'maxmemory', 1);
    return () => redis.config('SET', 'maxmemory', 0);
  },
  async MISCONF({ redis, folder }) {
    // A folder is in the way of the snapshot.
    mkdirSync(`${folder}/dump.rdb`);
    await redis.bgsave();
    return () => redis.config('SET', 'stop-writes-on-bgsave-error', 'no');
  },
  async BUSY({ redis }) {
    await redis.config('SET', 'lua-time-limit', 50);
    const other = redis.duplicate();
    void other.eval('while true do end', 0).catch(() => other.disconnect());
    return () => redis.script('KILL');
  },
  async LOADING({ redis, restart }) {
    await redis.eval("for i = 1, 3000 do redis.call('SET', i, string.rep(i, 100)) end", 0);
    await redis.save();
    await restart();
    return () => {};
  },
  async timeout({ signal }) {
    signal('SIGSTOP');
    return () => signal('SIGCONT');
  },
};
const SLOW_LOADING = '--key-load-delay 500 --loading-process-events-interval-bytes 1024 --rdbcompression no';

describe.skipIf(lacks('redis-server')).concurrent('the Redis of a queue', () => {
  it.for(Object.entries(OUTAGES))('is waited for by both sides, who say so: %s', async ([why, begin], context) => {
    const queue = await createQueueRig(context, ...SLOW_LOADING.split(' '));
    // Another database than the first, which must be chosen again on each connection.
    const at = `${queue.url}/3`;
    const sender = await queue.sender({ at });
    const worker = queue.worker(echo, at);
    await until(() => sender.sender.capacity > 0, 'the worker to join');
    const end = await begin(queue);
    const result = sender.run('a');
    // A restart first shows as a closed connection.
    await Promise.all([sender, worker].map(({ says }) => says(why === 'LOADING' ? 'unavailable' : why)));
    if (why !== 'LOADING') {
      await until(() => sender.sender.capacity === 0, 'the sender to count no worker');
      expect(sender.sender.status).toBe('waiting for Redis to come back');
    }
    await end();
    expect(await result).toEqual({ isDone: true });
    await Promise.all([sender, worker].map(({ says }) => says('Redis is back')));
    expect(await queue.redis.keys('ordeal:*')).toEqual([]);
  });

  it('is followed to a new primary, although the old one stays connected', async (context) => {
    const next = await createQueueRig(context);
    const old = await createQueueRig(context);
    const address = await old.proxy();
    const sender = await old.sender({ at: address.url });
    await old.worker(echo, address.url).says('joined');
    address.leadTo(next.port);
    await old.redis.replicaof('127.0.0.1', next.port);
    expect(await sender.run('a')).toEqual({ isDone: true });
  });

  it('is given up in the end, with the advice to resume', async (context) => {
    const queue = await createQueueRig(context);
    const sender = await queue.sender({ limits: { ...LIMITS, aloneMs: 1000 } });
    queue.signal('SIGSTOP');
    await expect(sender.run('a')).rejects.toThrow('the same command resumes');
    queue.signal('SIGCONT');
  });

  async function refusal(url: string): Promise<string> {
    const error = await connectQueue({ url, notify() {}, limits: LIMITS }).catch((error) => error);
    expect(error).toBeInstanceOf(InputError);
    return error.message;
  }

  it.for([
    ['--cluster-enabled yes --cluster-port FREE', /cluster mode.*standalone/],
    ['--sentinel', /sentinel mode.*standalone/],
    ['--maxmemory-policy allkeys-lru', /allkeys-lru.*noeviction/],
    ['--replicaof 127.0.0.1 FREE', /READONLY.*name the primary/],
    ['--maxmemory 1', /OOM.*maxmemory/],
    ['--rename-command EVAL hidden', /unknown command.*scripts/],
  ] as const)('is refused with a remedy if it runs with %s', async ([settings, remedy], context) => {
    const { url } = await createQueueRig(context, ...settings.replace('FREE', `${await findFreePort()}`).split(' '));
    expect(await refusal(url)).toMatch(remedy);
  });

  it('is refused if it is too old', async ({ onTestFinished }: TestContext) => {
    const info = 'redis_version:4.0.14\r\n';
    const server = net.createServer((socket) =>
      socket.on('data', (sent) =>
        socket.write(`$${info.length}\r\n${info}\r\n`.repeat(`${sent}`.split('*').length - 1)),
      ),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    expect(await refusal(`redis://127.0.0.1:${(server.address() as net.AddressInfo).port}`)).toContain('Redis 5');
  });

  it('is refused for a user without INFO, and the rights in the remedy are enough', async (context) => {
    const queue = await createQueueRig(context);
    const at = queue.url.replace('//', '//ann:hers@');
    await queue.redis.call('ACL', 'SETUSER', 'ann', 'on', '>hers', '+@all', '-@dangerous');
    const [, rights = ''] = (await refusal(at)).split('the rights ');
    await queue.redis.call('ACL', 'SETUSER', 'ann', ...rights.split(' '));
    queue.worker(echo, at);
    expect(await (await queue.sender({ at, isExclusive: true })).run('a')).toEqual({ isDone: true });
  });
});
