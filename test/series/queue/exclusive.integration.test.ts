import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue } from 'bullmq';
import { describe, expect, it, type TestContext } from 'vitest';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { createQueueRig } from './rig.ts';

/** How long a stopped trial takes to heal its faults. */
const HEALING_MS = 700;

/** The first trial runs until it is stopped or `finish` is called. Later ones end at once. */
async function duringFirstTrial(context: TestContext) {
  const queue = await createQueueRig(context);
  const senderLink = await queue.proxy();
  const workerLink = await queue.proxy();
  const trials = { begun: 0, running: 0, overlaps: 0 };
  const finished = new AbortController();
  const trial = async (_job: unknown, signal: AbortSignal) => {
    const number = ++trials.begun;
    if (++trials.running > 1) trials.overlaps++;
    if (number === 1) await once(AbortSignal.any([signal, finished.signal]), 'abort').then(() => sleep(HEALING_MS));
    trials.running--;
    return { number };
  };
  const first = await queue.sender({ at: senderLink.url, isExclusive: true });
  const results = Promise.all([first.run('a'), first.run('b')]);
  queue.worker(trial, workerLink.url);
  await until(() => trials.begun === 1, 'the first trial');
  return { ...queue, senderLink, workerLink, trials, trial, results, finish: () => finished.abort() };
}

type Scene = Awaited<ReturnType<typeof duringFirstTrial>>;

const TROUBLES: [string, (scene: Scene) => unknown][] = [
  ["the job's lock is lost", async ({ redis }) => redis.del(await redis.keys('*:lock'))],
  ['the lease is lost', ({ redis }) => redis.del('ordeal:lease')],
  ['the worker is cut off from Redis', ({ workerLink }) => workerLink.leadTo(null)],
  ['Redis restarts without its data', ({ restart }) => restart()],
  [
    'Redis restarts without its data, and the worker cannot learn of it',
    ({ workerLink, restart }) => Promise.all([workerLink.leadTo(null), restart()]),
  ],
  [
    'Redis restarts with old data, in which the lease is free',
    async ({ redis, workerLink, restart }) => {
      const [, id] = /master_replid:(\w+)/.exec(await redis.info()) ?? [];
      workerLink.leadTo(null);
      await redis.multi().flushall().set('ordeal:lease', `free ${id}`).exec();
      await redis.save();
      await restart();
    },
  ],
];

describe.skipIf(lacks('redis-server')).concurrent('trials on an existing cluster', () => {
  it.for(TROUBLES)('do not overlap, and the disturbed one does not count, when %s', async ([, trouble], context) => {
    const scene = await duringFirstTrial(context);
    await scene.worker(scene.trial).says('joined');
    await trouble(scene);
    await until(() => scene.trials.begun === 3 || scene.trials.overlaps > 0, 'both jobs to run');
    scene.workerLink.leadTo(scene.port);
    scene.finish();
    expect(scene.trials.overlaps).toBe(0);
    expect(await scene.results).toEqual([{ number: 2 }, { number: 3 }]);
  });

  it('stop when their worker takes the same job again, before it has noticed the loss of the lock', async (context) => {
    const { redis, trials, results } = await duringFirstTrial(context);
    const [run = ''] = await redis.zrange('ordeal:runs', 0, 0);
    const queue = new Queue(run, { connection: redis, prefix: 'ordeal' });
    context.onTestFinished(() => queue.close());
    const job = await queue.getJob('a');
    await job?.moveToWait((await redis.get(`ordeal:${run}:a:lock`)) ?? '');
    await until(() => trials.begun === 3, 'both jobs to run');
    expect(trials.overlaps).toBe(0);
    expect(await results).toEqual([{ number: 2 }, { number: 3 }]);
  });

  it('are handed out one at a time, and a resumed sender takes over the one that runs', async (context) => {
    const { redis, senderLink, sender, worker, trial, trials, finish, port } = await duringFirstTrial(context);
    senderLink.leadTo(null);
    const resumed = await sender({ isExclusive: true });
    const results = Promise.all([resumed.run('a'), resumed.run('b')]);
    await worker(trial).says('joined');
    const handedOut = await redis.keys('*:b');
    finish();
    expect(handedOut).toEqual([]);
    expect(await results).toEqual([{ number: 1 }, { number: 2 }]);
    expect(trials.overlaps).toBe(0);
    senderLink.leadTo(port);
  });

  it('do not overlap with those of a killed sender whose command was changed', async (context) => {
    const { redis, senderLink, sender, worker, trial, trials, finish, port, results } = await duringFirstTrial(context);
    senderLink.leadTo(null);
    const result = (await sender({ isExclusive: true, offered: { seeds: 9 } })).run('c');
    worker(trial);
    await until(
      async () => trials.overlaps > 0 || (await redis.keys('*:c:lock')).length > 0,
      'a worker to take the new job',
    );
    finish();
    senderLink.leadTo(port);
    await Promise.all([result, results]);
    expect(trials).toEqual({ begun: 3, running: 0, overlaps: 0 });
  });
});
