/**
 * The watchdog thread that `startWatchdog` (watchdog.ts) starts. The watched thread increments `beats` whenever its
 * event loop runs a timer. Once the counter has stood still for `afterMs`, this thread interrupts it through the
 * inspector, either to read its stack or to call its handler. Time is counted in this thread's ticks, so a process that
 * was suspended does not seem stuck.
 */

import { writeSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { IS_WINDOWS } from '../platform.ts';
import { findErrorLocation } from './user-file.ts';
import type { WatchdogSettings } from './watchdog.ts';

const TICK_MS = 20;
/** Runs in the middle of the stuck code, so the stack is that code's, with source maps applied. */
const STACK_EXPRESSION = 'new Error().stack';
/** Native code and system calls cannot be interrupted. They may take long, as when `prepare` builds something. */
const BLOCKED_SECONDS_MAX = 300;
const FATAL_SIGNAL = IS_WINDOWS ? 'SIGKILL' : 'SIGALRM';

const { threadId, beats, port, afterMs, folders, isFatal, handler } = workerData as WatchdogSettings;

const evaluatedValueOf = (response: unknown): string =>
  String((response as { result?: { value?: unknown } } | undefined)?.result?.value);

/**
 * Returns a function that evaluates an expression in the watched thread. A worker thread is reached through the main
 * thread's inspector.
 */
async function connectInspector(): Promise<(expression: string) => Promise<string>> {
  const session = new Session();
  session.connectToMainThread();
  if (threadId === 0)
    return async (expression) => evaluatedValueOf(await session.post('Runtime.evaluate', { expression }));
  const sessionId = await new Promise<string>((resolve) => {
    session.on('NodeWorker.attachedToWorker', ({ params }) => {
      // Only the title has the thread's id. `workerId` counts the workers in the order of their attachment.
      if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) resolve(params.sessionId);
    });
    void session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  });
  return (expression) =>
    new Promise((resolve) => {
      const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression } });
      session.once('NodeWorker.receivedMessageFromWorker', ({ params }) =>
        resolve(evaluatedValueOf(JSON.parse(params.message).result)),
      );
      void session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    });
}

let blockedSeconds = 0;
// This also keeps the thread alive, which waiting for the inspector does not.
setInterval(() => {
  if (handler === undefined || ++blockedSeconds < BLOCKED_SECONDS_MAX) return;
  writeSync(2, `ordeal: a synchronous call has blocked this process for ${BLOCKED_SECONDS_MAX} s\n`);
  process.kill(process.pid, FATAL_SIGNAL);
}, 1000);
parentPort?.postMessage('ready');
let evaluate: Awaited<ReturnType<typeof connectInspector>> | undefined;
let lastBeat = -1;
for (let stuckMs = 0; ; await sleep(TICK_MS)) {
  stuckMs = Atomics.load(beats, 0) === lastBeat ? stuckMs + TICK_MS : 0;
  lastBeat = Atomics.load(beats, 0);
  if (stuckMs === 0) blockedSeconds = 0;
  // From here on, a tick waits for the thread's answer. So time in a system call, or without a processor, does not
  // count.
  if (stuckMs < afterMs / 2) continue;
  evaluate ??= await connectInspector();
  if (handler !== undefined) {
    // Evaluating '0' does nothing but wait for the thread to answer.
    await evaluate(stuckMs < afterMs ? '0' : `process[Symbol.for('${handler}')]?.()`);
    continue;
  }
  const error = Object.assign(new Error(), { stack: await evaluate(STACK_EXPRESSION) });
  const [location] = folders.flatMap((folder) => findErrorLocation(error, folder) ?? []);
  if (location === undefined || stuckMs < afterMs) continue;
  port.postMessage(location);
  // Report each loop only once. The next beat resets the count.
  stuckMs = Number.NEGATIVE_INFINITY;
  if (!isFatal) continue;
  writeSync(2, `it loops forever at ${location}\n`);
  process.kill(process.pid, FATAL_SIGNAL);
}
