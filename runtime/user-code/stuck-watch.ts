/** The thread behind `watchForStuck`. It counts its own ticks, so a process that was stopped does not seem stuck. */

import { writeSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { IS_WINDOWS } from '../platform.ts';
import type { StuckSettings } from './stuck.ts';
import { placeIn } from './user-file.ts';

const TICK_MS = 20;
/** Runs in the middle of the stuck code, so the stack is that code's, with source maps applied. */
const STACK = 'new Error().stack';
/** Native code and system calls cannot be interrupted. They may take long, as when `prepare` builds something. */
const BLOCKED_S = 300;
const LAST_SIGNAL = IS_WINDOWS ? 'SIGKILL' : 'SIGALRM';

const { threadId, beats, port, afterMs, folders, isFatal, handler } = workerData as StuckSettings;

const stackIn = (answer: unknown): string =>
  String((answer as { result?: { value?: unknown } } | undefined)?.result?.value);

/**
 * Returns a function that evaluates an expression in the watched thread. The main thread passes questions on to the
 * others.
 */
async function connect(): Promise<(expression: string) => Promise<string>> {
  const session = new Session();
  session.connectToMainThread();
  if (threadId === 0) return async (expression) => stackIn(await session.post('Runtime.evaluate', { expression }));
  const sessionId = await new Promise<string>((resolve) => {
    session.on('NodeWorker.attachedToWorker', ({ params }) => {
      if (params.workerInfo.workerId === String(threadId)) resolve(params.sessionId);
    });
    void session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  });
  return (expression) =>
    new Promise((resolve) => {
      const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression } });
      session.once('NodeWorker.receivedMessageFromWorker', ({ params }) =>
        resolve(stackIn(JSON.parse(params.message).result)),
      );
      void session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
}

let blockedS = 0;
// This also keeps the thread alive, which waiting for the inspector does not.
setInterval(() => {
  if (handler === undefined || ++blockedS < BLOCKED_S) return;
  writeSync(2, `ordeal: a synchronous call has blocked this process for ${BLOCKED_S} s\n`);
  process.kill(process.pid, LAST_SIGNAL);
}, 1000);
parentPort?.postMessage('ready');
let evaluate: Awaited<ReturnType<typeof connect>> | undefined;
for (let [last, stuckMs] = [-1, 0]; ; await sleep(TICK_MS)) {
  stuckMs = Atomics.load(beats, 0) === last ? stuckMs + TICK_MS : 0;
  last = Atomics.load(beats, 0);
  if (stuckMs === 0) blockedS = 0;
  // From here on, a tick waits for the thread's answer. So time in a system call, or without a processor, does not
  // count.
  if (stuckMs < afterMs / 2) continue;
  evaluate ??= await connect();
  if (handler !== undefined) {
    await evaluate(stuckMs < afterMs ? '0' : `process[Symbol.for('${handler}')]?.()`);
    continue;
  }
  const error = Object.assign(new Error(), { stack: await evaluate(STACK) });
  const [place] = folders.flatMap((folder) => placeIn(error, folder) ?? []);
  if (place === undefined || stuckMs < afterMs) continue;
  port.postMessage(place);
  stuckMs = Number.NEGATIVE_INFINITY;
  if (!isFatal) continue;
  writeSync(2, `it loops forever at ${place}\n`);
  process.kill(process.pid, LAST_SIGNAL);
}
