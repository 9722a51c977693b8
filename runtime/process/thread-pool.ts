/**
 * Works around a stall in Piscina, the thread pool. It replaces an ended thread only when a new task is submitted, so
 * queued tasks might wait forever. Submitting an empty task forces the replacement.
 */

import type { Piscina } from 'piscina';

/** The module that the pool's threads load must export this. */
export function doNothing(): void {}

export function replaceEndedThread(pool: Piscina): void {
  if (pool.queueSize > 0) pool.run(null, { name: 'doNothing' }).catch(() => {});
}
