/** Each example application is caught with its bug, and passes the same trial with its fix. */

import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks, lacksPtrace } from '../needs.ts';
import { CHECKOUT, inProcessShellIn, projectWith } from '../project/projects.ts';

function runner(name: string, spec: object) {
  const ordeal = inProcessShellIn(projectWith({ 'spec.json': JSON.stringify({ seed: 1, ...spec }) }));
  const system = path.join(CHECKOUT, 'examples', name, `${name}.mjs`);
  return (setting: string, exitCode: number) =>
    ordeal(
      `run --quiet --spec spec.json --set ${setting}`,
      exitCode,
      '--store',
      scratchDirectory(),
      '--system',
      system,
    );
}

it.skipIf(lacks('redis-server', 'postgres'))('the cache of the shop serves stale values', async () => {
  // Each read through web1 then misses the cache, and fills it long after web2 has cleared it.
  const parameters = { delayNs: 12e7, jitterNs: 0, reorderPpm: 0, bytesPerSecond: 0 };
  const asked = { target: { target: 'one', order: ['web1'] }, parameters };
  const schedule = [{ kind: 'slow:web-cache', at: 0, durationNs: 3600e9, asked }];
  const runFor = (timeMs: number) => runner('shop', { timeMs, keys: 1, ratePerSecond: 200, readPercent: 70, schedule });
  expect(await runFor(600_000)('caching=aside --fail-fast', 1)).toMatch(/via web[12]/);
  await runFor(2000)('caching=versioned', 0);
});

it.skipIf(lacks('redis-server'))('a job is done twice if its worker is killed', async () => {
  const kill = {
    kind: 'kill:worker',
    at: 1e9,
    durationNs: 1e8,
    asked: { target: 'all', order: ['worker1', 'worker2'] },
  };
  const jobs = { workload: 'jobs', expect: 'exactly-once', clients: 6, ratePerSecond: 100, bursts: false };
  const run = runner('bullmq', { ...jobs, timeMs: 1500, schedule: [kill] });
  expect(await run('charge=blindly', 1)).toContain('Job done twice');
  expect(await run('charge=once', 0)).toContain('Every accepted job was done exactly once');
});

const REDIS_SERVERS = ['n1', 'n2', 'n3'];

it.skipIf(lacks('redis-server'))(
  'Redlock needs a quorum, and servers that keep their locks over a restart',
  async () => {
    const cut = {
      kind: 'partition',
      at: 0,
      durationNs: 7e8,
      asked: { shape: 'halves', mode: 'cut', order: REDIS_SERVERS },
    };
    const kill = { kind: 'kill', at: 12e8, durationNs: 1e8, asked: { target: 'all', order: REDIS_SERVERS } };
    const leases = { workload: 'lease', timeMs: 1500, options: { 'expiry-ms': 600_000 } };
    const run = runner('redlock', { ...leases, schedule: [cut, kill] });
    expect(await run('quorum=majority', 0)).toContain('No lease had two holders');
    expect(await run('quorum=any', 1)).toContain('Lease held twice');
    expect(await run('servers=forgetful', 1)).toContain('Lease held twice');
  },
);

it.skipIf(await lacksPtrace())("a kill within the embedded library's own checkpoint loses its log", async () => {
  const point = { call: 'rename', when: 'before', limitNs: 2e9 };
  const schedule = [{ kind: 'kill', at: 59e9, durationNs: 1e8, asked: { target: 'one', order: ['n1'], point } }];
  const load = { timeMs: 62_000, clients: 2, ratePerSecond: 0.5 };
  const spec = JSON.stringify({ seed: 1, world: 'simulator', ...load, schedule });
  const ordeal = inProcessShellIn(projectWith({ 'spec.json': spec }));
  const run = 'run --quiet --system ./embedded.mjs --spec spec.json';
  expect(await ordeal('init --example embedded', 0)).toContain('--set checkpoint=unsafe');
  expect(await ordeal(`${run} --set checkpoint=unsafe`, 1)).toContain('Acknowledged write lost');
  await ordeal(run, 0);
});
