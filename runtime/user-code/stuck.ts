/**
 * Finds out where this thread is while it does not return to its event loop. Another thread interrupts it through the
 * inspector.
 */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync } from 'node:fs';
import { url as debuggerUrl } from 'node:inspector';
import { MessageChannel, type MessagePort, receiveMessageOnPort, threadId, Worker } from 'node:worker_threads';
import { compiled } from '../compiled.ts';
import { foreignPlace, isOrdeals, stackFrames } from '../stack.ts';
import { EXIT_BROKEN } from './foreign-exit.ts';

export interface StuckSettings {
  readonly threadId: number;
  /** Counts up while the watched thread's event loop turns. */
  readonly beats: Int32Array;
  readonly port: MessagePort;
  readonly afterMs: number;
  /** The user's code is in these folders. */
  readonly folders: readonly string[];
  /** Whether to print the place and end the process. */
  readonly isFatal: boolean;
  /**
   * The key of a symbol of `process`. The function there is called in the middle of the stuck code, and decides
   * instead.
   */
  readonly handler?: string;
}

export interface StuckWatch {
  readonly ready: Promise<unknown>;
  /** Where the thread was last stuck, as "my-node.js:12:7". Null if it was not, or not in the user's code. */
  place(): string | null;
  stop(): void;
}

export function watchForStuck(
  settings: Pick<StuckSettings, 'afterMs' | 'folders' | 'isFatal' | 'handler'>,
): StuckWatch {
  const beats = new Int32Array(new SharedArrayBuffer(4));
  const { port1: here, port2: port } = new MessageChannel();
  const workerData: StuckSettings = { ...settings, threadId, beats, port };
  const worker = new Worker(compiled('stuck-watch.mjs'), { workerData, transferList: [port], execArgv: [] });
  const timer = setInterval(() => Atomics.add(beats, 0, 1), settings.afterMs / 4).unref();
  return {
    // Without an inspector, the place stays unknown.
    ready: once(
      worker.on('error', () => {}),
      'message',
    ).then(
      () => worker.unref(),
      () => {},
    ),
    place() {
      let last = null;
      for (let next = receiveMessageOnPort(here); next !== undefined; next = receiveMessageOnPort(here))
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
 * Calls `looped` in the middle of code that is not Ordeal's and has run for `afterMs` without a break. Then ends the
 * process as broken, because nothing can break out of such code. Returns a function that stops watching.
 */
export function onEndlessLoop(afterMs: number, looped: (place: string) => void): () => void {
  // A breakpoint looks like a loop.
  if (debuggerUrl() !== undefined) return () => {};
  const handler = randomUUID();
  Reflect.set(process, Symbol.for(handler), () => {
    const running = stackFrames()
      .slice(1)
      .filter(({ file }) => !file.startsWith('node:'));
    // Ordeal's code may be busy with another trial in this process, and must not be interrupted while it writes to the
    // store.
    const place = isOrdeals(running[0]?.file ?? '') ? null : foreignPlace(running);
    if (place === null) return;
    try {
      looped(place);
    } finally {
      exitBroken();
    }
  });
  const watch = watchForStuck({ afterMs, folders: [], isFatal: false, handler });
  return () => {
    Reflect.deleteProperty(process, Symbol.for(handler));
    watch.stop();
  };
}

function exitBroken(): void {
  // Node would add that it waits for a debugger, which is only the watching thread.
  if (threadId === 0) process.once('exit', () => closeSync(2));
  try {
    process.exit(EXIT_BROKEN);
  } finally {
    // A test runner may have replaced `process.exit` with a function that throws.
    process.kill(process.pid, 'SIGKILL');
  }
}
