/**
 * Compares one worker with a local hunt over the same seeds, in turns, and counts what a batch costs Redis. Starts its
 * own redis-server.
 *
 *   npx tsx bench/series/queue.ts [--seeds 1600] [--rounds 2]
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { parseArgs } from 'node:util';
import { Redis } from 'ioredis';
import { SEEDS_PER_BATCH } from '../../series/queue/hunt.ts';
import { reservePort } from '../../world/processes/network/bytes/ports.ts';
import { COMMAND, directory, load, ordeal } from '../command.ts';

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '1600' }, rounds: { type: 'string', default: '2' } },
});
const port = await reservePort(createServer().unref());
const url = `redis://127.0.0.1:${port}`;
const server = spawn('redis-server', ['--bind', '127.0.0.1', '--port', `${port}`, '--appendonly', 'yes'], {
  cwd: directory,
  stdio: 'ignore',
});
const redis = new Redis(url).on('error', () => {});
await redis.ping();
const worker = spawn(process.execPath, [COMMAND, 'worker', '--queue', url]);
await once(worker.stderr, 'data');

/** Commands include those inside BullMQ's scripts. */
async function counters() {
  const info = await redis.info('all');
  const sum = (pattern: RegExp): number => [...info.matchAll(pattern)].reduce((all, [, one]) => all + Number(one), 0);
  return {
    commands: sum(/^total_commands_processed:(\d+)/gm),
    bytes: sum(/^total_net_(?:in|out)put_bytes:(\d+)/gm),
    redisMs: 1000 * sum(/^used_cpu_(?:sys|user):([\d.]+)/gm),
  };
}

const hunt = (...words: string[]) =>
  ordeal<{ seeds: number; ms: number; cpuMs: number }>('hunt', '--seeds', values.seeds, '--keep-going', ...words);

try {
  for (let round = 0; round < Number(values.rounds); round++) {
    const local = await hunt();
    const before = await counters();
    const queued = await hunt('--queue', url);
    const after = await counters();
    const [here = 0, there = 0] = [local, queued].map(({ seeds, ms }) => (1000 * seeds) / ms);
    console.log(
      `local ${here.toFixed(1)} seeds/s, worker ${there.toFixed(1)}: ${Math.round((100 * there) / here)} %; ${load()}`,
    );
    const costs = (['commands', 'bytes', 'redisMs'] as const).map(
      (name) => [name, after[name] - before[name]] as const,
    );
    const all = (scale: number): string =>
      [...costs, ['senderMs', queued.cpuMs] as const]
        .map(([name, cost]) => `${name} ${(cost * scale).toFixed(1)}`)
        .join(', ');
    console.log(`  measured per batch, idle work included: ${all(SEEDS_PER_BATCH / queued.seeds)}`);
    console.log(`  calculated per second for 1,000 such workers, at most: ${all(1e6 / queued.ms)}`);
  }
} finally {
  await (worker.kill() && once(worker, 'exit'));
  redis.disconnect();
  await (server.kill() && once(server, 'exit'));
}
