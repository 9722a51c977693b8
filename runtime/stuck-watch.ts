/** The thread behind `watchForStuck`. It counts its own ticks, so a process that was stopped does not seem stuck. */

import { writeSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import type { StuckSettings } from './stuck.ts';
import { placeIn } from './user-file.ts';

const TICK_MS = 20;
/** Runs in the middle of the stuck code, so the stack is that code's, with source maps applied. */
const STACK = { expression: 'new Error().stack' };

const { threadId, beats, port, afterMs, folders, isFatal } = workerData as StuckSettings;

const stackIn = (answer: unknown): string =>
  String((answer as { result?: { value?: unknown } } | undefined)?.result?.value);

/** Returns a function that reads the watched thread's stack. The main thread passes questions on to the others. */
async function connect(): Promise<() => Promise<string>> {
  const session = new Session();
  session.connectToMainThread();
  if (threadId === 0) return async () => stackIn(await session.post('Runtime.evaluate', STACK));
  const sessionId = await new Promise<string>((resolve) => {
    session.on('NodeWorker.attachedToWorker', ({ params }) => {
      if (params.workerInfo.workerId === String(threadId)) resolve(params.sessionId);
    });
    void session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  });
  const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: STACK });
  return () =>
    new Promise((resolve) => {
      session.once('NodeWorker.receivedMessageFromWorker', ({ params }) =>
        resolve(stackIn(JSON.parse(params.message).result)),
      );
      void session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
}

// Waiting for the inspector does not keep a thread alive.
setInterval(() => {}, 60_000);
parentPort?.postMessage('ready');
let stackOf: (() => Promise<string>) | undefined;
for (let [last, stuckMs] = [-1, 0]; ; await sleep(TICK_MS)) {
  stuckMs = Atomics.load(beats, 0) === last ? stuckMs + TICK_MS : 0;
  last = Atomics.load(beats, 0);
  // From here on, a tick waits for the thread's answer. So time in a system call, or without a processor, does not count.
  if (stuckMs < afterMs / 2) continue;
  stackOf ??= await connect();
  const error = Object.assign(new Error(), { stack: await stackOf() });
  const [place] = folders.flatMap((folder) => placeIn(error, folder) ?? []);
  if (place === undefined || stuckMs < afterMs) continue;
  port.postMessage(place);
  stuckMs = Number.NEGATIVE_INFINITY;
  if (!isFatal) continue;
  writeSync(2, `it loops forever at ${place}\n`);
  process.kill(process.pid, 'SIGALRM');
}
