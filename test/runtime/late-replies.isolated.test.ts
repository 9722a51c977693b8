/** A thread may have answered just before it is ended. That answer must not end the program. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Piscina } from 'piscina';
import { expect, it, onTestFinished, vi } from 'vitest';
import { ignoreLateReplies } from '../../checker/porcupine-ts/src/late-replies.ts';
import { Threads } from '../../series/executors/threads.ts';
import { BackgroundTasks } from '../../service/work/background-thread.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

/** Closes a pool between the replies to two tasks, and returns the errors that nobody caught. */
async function closeBetweenReplies(pool: { close(): Promise<void> }, run: () => Promise<unknown>): Promise<unknown[]> {
  const uncaught = vi.fn();
  process.on('uncaughtExceptionMonitor', uncaught);
  onTestFinished(() => void process.off('uncaughtExceptionMonitor', uncaught));
  // The first task starts the thread and is slow.
  await run().catch(() => {});
  await Promise.race([run(), run()]).catch(() => {});
  // Blocks the event loop, so that the second reply arrives but stays unread.
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
  await pool.close();
  return uncaught.mock.calls;
}

it('a series closes its threads while a reply is on its way', async () => {
  const threads = new Threads(1);
  const spec = parseSpec({ seed: 1, world: 'simulator', nodes: 3, faults: [], timeMs: 1000 });
  expect(await closeBetweenReplies(threads, () => threads.run(spec, 20_000, undefined))).toEqual([]);
});

it('the service closes its thread while a reply is on its way', async () => {
  const tasks = new BackgroundTasks(join(tmpdir(), 'ordeal-missing-folder'));
  expect(await closeBetweenReplies(tasks, () => tasks.sayVerdict('missing'))).toEqual([]);
});

it('other errors of a pool are still thrown', () => {
  const pool = new Piscina({ minThreads: 0 }).on('error', ignoreLateReplies);
  expect(() => pool.emit('error', new Error('cannot load'))).toThrow('cannot load');
});
