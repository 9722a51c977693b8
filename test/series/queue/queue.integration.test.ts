import { appendFileSync, cpSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { NightlyRun } from '../../../history/store/nightly-run.ts';
import { SEEDS_PER_BATCH } from '../../../series/queue/hunt.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { lacks } from '../../needs.ts';
import { seriesLength } from '../../series-length.ts';
import { PASSWORD } from '../../systems/existing/servers.ts';
import { until } from '../../until.ts';
import { queueMachines } from './machines.ts';

const NIGHT =
  'corpus: null\nhunt: {finds: 1, time: 300ms}\nmatrices: [{name: m, world: simulator, time: 2s, seeds: 1, workloads: [register], faults: [[partition]]}]';
const NIGHTLY = ['nightly', '--seed-of', '2026-11-20'];

describe('work on a queue', async () => {
  // The body of a skipped suite would still run, and start Redis.
  if (lacks('redis-server', 'openssl')) return void it.skip('needs Redis');
  const { folder, redis, start, url, tlsUrl, restartRedis, completedJobs } = await queueMachines();
  const worker = (project = folder, queue = url) => start(project, 'worker', '--queue', queue, '--threads', '1');

  function projectWith(name: string, config: string): string {
    const project = join(folder, name);
    for (const file of ['my-store.js', 'store.mjs']) cpSync(join('examples', file), join(project, file));
    writeFileSync(join(project, 'package.json'), '{"type": "module"}');
    writeFileSync(join(project, 'ordeal.yaml'), config);
    return project;
  }

  function essence({ out }: { out: string }) {
    const { seeds, ops, outcomes, marks, finds } = JSON.parse(out);
    return { seeds, ops, outcomes, marks, finds: finds.map(({ seed, traceHash }: never) => [seed, traceHash]) };
  }

  it('counts each seed once and finds what a local hunt finds, while workers, Redis and the sender are killed', async () => {
    const seeds = seriesLength({ suite: 2 * SEEDS_PER_BATCH + 4, nightly: 250 });
    const hunt =
      `hunt --bug leader-local-read --nodes 3 --workload register --time 100ms --seeds ${seeds} --no-shrink --json`.split(
        ' ',
      );
    const doomed = worker();
    const first = start(folder, ...hunt, '--keep-going', '--queue', url);
    const lock = await until(async () => (await redis.keys('*:seed-1:lock'))[0], 'a worker to take the first batch');
    doomed.child.kill('SIGKILL');
    await doomed.ended;
    // While the dead worker's lock lasts, the hunt cannot end.
    expect(await redis.persist(lock)).toBe(1);
    worker(folder, tlsUrl);
    await until(completedJobs, 'the other worker to complete a batch');
    await restartRedis();
    await first.says('Redis is back');
    first.child.kill('SIGKILL');
    await first.ended;
    await redis.pexpire(lock, 1);
    const resumed = await ordealInProcess(folder, ...hunt, '--keep-going', '--queue', tlsUrl);
    const local = await ordealInProcess(folder, ...hunt, '--keep-going', '--threads', '1', '--store', 'local');
    expect(resumed).toMatchObject({ code: 1, err: expect.stringContaining('resuming') });
    expect(essence(resumed)).toEqual({ ...essence(local), seeds });
    expect(await redis.keys('*')).toEqual([]);

    const stopped = essence(await ordealInProcess(folder, ...hunt, '--seeds', '1000000', '--queue', url));
    const [find] = essence(local).finds;
    expect(stopped).toMatchObject({ finds: [find], seeds: find[0] });
    expect(await redis.keys('*')).toEqual([]);
  });

  it('brings a failure on processes home, from a worker with the same files only', async () => {
    const copyOf = (name: string): string => projectWith(name, 'system: ./my-store.js\nworkload: register');
    const home = copyOf('home');
    const same = copyOf('same');
    const changed = copyOf('changed');
    appendFileSync(join(changed, 'store.mjs'), '// changed');
    worker(changed);
    const sender = start(
      home,
      ...'hunt --set reads=copy --faults none --time 1s --seeds 9 --no-shrink --json --queue'.split(' '),
      url,
    );
    await sender.says("refuses: these files differ from the sender's: store.mjs");
    const able = worker(same);
    const { code, out } = await sender.ended;
    expect(code).toBe(1);
    expect(readFileSync(join(home, JSON.parse(out).finds[0].report), 'utf8')).toContain('Violation');
    expect(readdirSync(join(home, 'ordeal-data/reports'))).toHaveLength(1);
    const paths = readdirSync(home, { recursive: true, encoding: 'utf8' }).map((name) => join(home, name));
    for (const file of paths.filter((path) => statSync(path).isFile()))
      expect(readFileSync(file, 'latin1')).not.toContain(PASSWORD.slice(0, 7));
    expect(await redis.keys('*')).toEqual([]);
    able.child.kill('SIGTERM');
    expect((await able.ended).code).toBe(0);
  });

  it('runs a night, and stores its failures at the sender', async () => {
    const config = `${NIGHT}\ncanaries: [{bug: follower-read, by: linearizability, world: simulator, time: 500ms}]`;
    const home = projectWith('night', config);
    // Allowing another file does not change the night.
    start(projectWith('night-worker', config), 'worker', '--queue', url, '--threads', '1', '--allow', './my-store.js');
    const { code } = await ordealInProcess(home, ...NIGHTLY, '--bug', 'follower-read', '--queue', url);
    const { items }: NightlyRun = JSON.parse(readFileSync(join(home, 'ordeal-nightly/result.json'), 'utf8')).night;
    // A worker may report a second failure before the hunt has stopped.
    expect([code, ...items.slice(0, 4).map(({ kind, outcome }) => `${kind} ${outcome}`)]).toEqual([
      1,
      'canary pass',
      'trial violation',
      'hunt violation',
      'hunt violation',
    ]);
    // The hunt's find is there before and after shrinking.
    expect(readdirSync(join(home, 'ordeal-nightly/bundles')).length).toBeGreaterThanOrEqual(3);
    expect(readdirSync(join(home, 'ordeal-data/reports'))).toContain(`${items[1]?.trial}.html`);
    expect(await redis.keys('*')).toEqual([]);
  });

  it('gives no work to a worker that misses a canary, and that night is not green', async () => {
    const home = projectWith(
      'blind',
      `${NIGHT}\ncanaries: [{bug: no-prevote, by: linearizability, world: simulator, time: 500ms, tries: 1}]`,
    );
    worker(home);
    const night = start(home, ...NIGHTLY, '--queue', url);
    await night.says('refuses: the worker missed canary/');
    night.child.kill('SIGTERM');
    expect((await night.ended).out).toMatch(/^BROKEN .* 3 of 3 items not run/);
  });

  it('is never green without a worker', async () => {
    const { code, out } = await ordealInProcess(folder, 'hunt', '--budget', '100ms', '--queue', url);
    expect({ code, out }).toEqual({ code: 3, out: expect.stringContaining('no worker finished a trial') });
  });

  it('ends both a sender and a worker with exit code 64 on a server that cannot hold it', async () => {
    await redis.call('ACL', 'SETUSER', 'ann', 'on', `>${PASSWORD}`, '~*', '+@all', '-@dangerous');
    for (const name of ['hunt', 'worker']) {
      const { code, err } = await ordealInProcess(folder, name, '--queue', url.replace('//:', '//ann:'));
      expect({ code, err }).toEqual({
        code: 64,
        err: expect.stringMatching(/^(?:hunting .*\n)?ordeal: .*NOPERM.*\+info/),
      });
    }
  });

  it('names a wrong password without showing it', async () => {
    const { code, err } = await ordealInProcess(folder, 'worker', '--queue', url.replace('//:', '//:mistyped'));
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining('WRONGPASS') });
    expect(err).not.toContain('mistyped');
  });
});
