/**
 * Measures the overhead of distributing a hunt's seeds through a Redis queue. It runs the same seeds locally and on one
 * `ordeal worker`, in turns, and counts what a batch of seeds costs Redis. It starts its own redis-server.
 *
 *   node bench/series/queue.ts [--seeds 1600] [--rounds 2]
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { SEEDS_PER_BATCH } from '../../series/queue/hunt.ts';
import { reservePort } from '../../world/processes/network/bytes/ports.ts';
import { COMMAND, describeLoadAverage, runOrdeal, scratchDirectory } from '../command.ts';

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '1600' }, rounds: { type: 'string', default: '2' } },
});
const port = await reservePort(createServer().unref());
const url = `redis://127.0.0.1:${port}`;
const server = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--appendonly', 'yes'], {
  cwd: scratchDirectory,
  stdio: 'ignore',
});
const redis = new Redis(url).on('error', () => {});
await redis.ping();
const worker = spawn(process.execPath, [COMMAND, 'worker', '--queue', url]);
await once(worker.stderr, 'data');

/** Commands include those inside BullMQ's scripts. */
async function readRedisCounters() {
  const info = await redis.info('all');
  const sum = (pattern: RegExp): number =>
    [...info.matchAll(pattern)].reduce((total, [, count]) => total + Number(count), 0);
  return {
    commands: sum(/^total_commands_processed:(\d+)/gm),
    bytes: sum(/^total_net_(?:in|out)put_bytes:(\d+)/gm),
    redisMs: 1000 * sum(/^used_cpu_(?:sys|user):([\d.]+)/gm),
  };
}

const hunt = (...args: string[]) =>
  runOrdeal<{ seeds: number; ms: number; cpuMs: number }>('hunt', '--seeds', values.seeds, '--keep-going', ...args);

try {
  for (let round = 0; round < Number(values.rounds); round++) {
    const local = await hunt();
    const before = await readRedisCounters();
    const queued = await hunt('--queue', url);
    const after = await readRedisCounters();
    const [localRate = 0, workerRate = 0] = [local, queued].map(({ seeds, ms }) => (1000 * seeds) / ms);
    console.log(
      `local ${localRate.toFixed(1)} seeds/s, worker ${workerRate.toFixed(1)}: ${Math.round((100 * workerRate) / localRate)} %; ${describeLoadAverage()}`,
    );
    const costs = (['commands', 'bytes', 'redisMs'] as const).map(
      (name) => [name, after[name] - before[name]] as const,
    );
    const formatCosts = (scale: number): string =>
      [...costs, ['senderMs', queued.cpuMs] as const]
        .map(([name, cost]) => `${name} ${(cost * scale).toFixed(1)}`)
        .join(', ');
    console.log(`  measured per batch, idle work included: ${formatCosts(SEEDS_PER_BATCH / queued.seeds)}`);
    console.log(`  calculated per second for 1,000 such workers, at most: ${formatCosts(1e6 / queued.ms)}`);
  }
} finally {
  await (worker.kill() && once(worker, 'exit'));
  redis.disconnect();
  await (server.kill() && once(server, 'exit'));
}
