/** Finds out where this thread is while it does not return to its event loop. Another thread interrupts it through the inspector. */

import { once } from 'node:events';
import { MessageChannel, type MessagePort, receiveMessageOnPort, threadId, Worker } from 'node:worker_threads';
import { compiled } from './compiled.ts';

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
}

export interface StuckWatch {
  readonly ready: Promise<unknown>;
  /** Where the thread was last stuck, as "my-node.js:12:7". Null if it was not, or not in the user's code. */
  place(): string | null;
  stop(): void;
}

export function watchForStuck(settings: Pick<StuckSettings, 'afterMs' | 'folders' | 'isFatal'>): StuckWatch {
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
