/** A thread may have answered just before it is ended. That answer must not end the program. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { Piscina } from 'piscina';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ignoreLateReplies } from '../../checker/porcupine-ts/src/late-replies.ts';
import { TrialThreadPool } from '../../series/executors/threads.ts';
import { BackgroundTasks } from '../../service/work/background-thread.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

/** Piscina counts a thread's requests and replies in a buffer that it sends to the thread at its start. */
function blockUntilAnswered(counts: Int32Array): void {
  const countUnanswered = (): number => Atomics.load(counts, 0) - Atomics.load(counts, 1);
  const deadline = performance.now() + 60_000;
  while (countUnanswered() > 0 && performance.now() < deadline) Atomics.wait(counts, 1, Atomics.load(counts, 1), 5);
  expect(countUnanswered()).toBe(0);
}

/** Closes a pool between the replies to two tasks, and returns the errors that nobody caught. */
async function closeBetweenReplies<Pool extends { close(): Promise<void> }>(
  createPool: () => Pool,
  runOn: (pool: Pool) => Promise<unknown>,
): Promise<unknown[]> {
  const uncaught = vi.fn();
  process.on('uncaughtExceptionMonitor', uncaught);
  onTestFinished(() => void process.off('uncaughtExceptionMonitor', uncaught));
  const posted = vi.spyOn(Worker.prototype, 'postMessage');
  onTestFinished(() => posted.mockRestore());
  const pool = createPool();
  const run = () => runOn(pool);
  // The first task waits for the thread and is slow.
  await run().catch(() => {});
  await Promise.race([run(), run()]).catch(() => {});
  // Blocks the event loop, so that the second reply arrives but stays unread.
  blockUntilAnswered(posted.mock.calls[0]?.[0].sharedBuffer);
  await pool.close();
  return uncaught.mock.calls;
}

it('a series closes its threads while a reply is on its way', async () => {
  const spec = parseSpec({ seed: 1, world: 'simulator', nodes: 3, faults: [], timeMs: 200 });
  expect(
    await closeBetweenReplies(
      () => new TrialThreadPool(1),
      (threads) => threads.run(spec, 20_000, undefined),
    ),
  ).toEqual([]);
});

it('the service closes its thread while a reply is on its way', async () => {
  const createTasks = () => new BackgroundTasks(join(tmpdir(), 'ordeal-missing-folder'));
  expect(await closeBetweenReplies(createTasks, (tasks) => tasks.describeVerdict('missing'))).toEqual([]);
});

it('other errors of a pool are still thrown', () => {
  const pool = new Piscina({ minThreads: 0 }).on('error', ignoreLateReplies);
  expect(() => pool.emit('error', new Error('cannot load'))).toThrow('cannot load');
});
