/**
 * Detects and locates endless loops in a user's code. If this thread does not return to its event loop, a watchdog
 * thread (watchdog-thread.ts) interrupts it through the inspector and reads its stack.
 */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync } from 'node:fs';
import { url as debuggerUrl } from 'node:inspector';
import { MessageChannel, type MessagePort, receiveMessageOnPort, threadId, Worker } from 'node:worker_threads';
import { compiledPath } from '../compiled.ts';
import { captureFrames, findUserLocation, isOrdealFile } from '../stack.ts';
import { EXIT_BROKEN } from './foreign-exit.ts';

export interface WatchdogSettings {
  readonly threadId: number;
  /** Counts up while the watched thread's event loop turns. */
  readonly beats: Int32Array;
  /** Carries the locations at which the thread was stuck. */
  readonly port: MessagePort;
  readonly afterMs: number;
  /** The user's code is in these folders. */
  readonly folders: readonly string[];
  /** Whether to print the location and end the process. */
  readonly isFatal: boolean;
  /**
   * If set, the watchdog reports nothing itself, and calls `process[Symbol.for(handler)]` in the middle of the stuck
   * code.
   */
  readonly handler?: string;
}

export interface Watchdog {
  readonly ready: Promise<unknown>;
  /** Where the thread was last stuck, as "my-node.js:12:7". Null if it was not, or not in the user's code. */
  lastLocation(): string | null;
  stop(): void;
}

export function startWatchdog(
  settings: Pick<WatchdogSettings, 'afterMs' | 'folders' | 'isFatal' | 'handler'>,
): Watchdog {
  const beats = new Int32Array(new SharedArrayBuffer(4));
  const { port1: localPort, port2: port } = new MessageChannel();
  const workerData: WatchdogSettings = { ...settings, threadId, beats, port };
  const worker = new Worker(compiledPath('watchdog-thread.mjs'), { workerData, transferList: [port], execArgv: [] });
  const timer = setInterval(() => Atomics.add(beats, 0, 1), settings.afterMs / 4).unref();
  return {
    // Without an inspector, the location stays unknown.
    ready: once(
      worker.on('error', () => {}),
      'message',
    ).then(
      () => worker.unref(),
      () => {},
    ),
    lastLocation() {
      let last = null;
      for (let next = receiveMessageOnPort(localPort); next !== undefined; next = receiveMessageOnPort(localPort))
        last = next.message;
      return last;
    },
    stop() {
      clearInterval(timer);
      void worker.terminate();
    },
  };
}

/**
 * Calls `report` in the middle of code that is not Ordeal's and has run for `afterMs` without a break. Then ends the
 * process as broken, because nothing can break out of such code. Returns a function that stops watching.
 */
export function onEndlessLoop(afterMs: number, report: (location: string) => void): () => void {
  // A breakpoint looks like a loop.
  if (debuggerUrl() !== undefined) return () => {};
  const handler = randomUUID();
  Reflect.set(process, Symbol.for(handler), () => {
    const running = captureFrames()
      .slice(1)
      .filter(({ file }) => !file.startsWith('node:'));
    // Ordeal's code may be busy with another trial in this process, and must not be interrupted while it writes to the
    // results database.
    const location = isOrdealFile(running[0]?.file ?? '') ? null : findUserLocation(running);
    if (location === null) return;
    try {
      report(location);
    } finally {
      exitBroken();
    }
  });
  const watchdog = startWatchdog({ afterMs, folders: [], isFatal: false, handler });
  return () => {
    Reflect.deleteProperty(process, Symbol.for(handler));
    watchdog.stop();
  };
}

function exitBroken(): void {
  // Close standard error, or Node would print that it waits for a debugger, which is only the watchdog thread.
  if (threadId === 0) process.once('exit', () => closeSync(2));
  try {
    process.exit(EXIT_BROKEN);
  } finally {
    // A test runner may have replaced `process.exit` with a function that throws.
    process.kill(process.pid, 'SIGKILL');
  }
}
