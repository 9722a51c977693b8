/** Piscina replaces an ended thread only for a new task, so the tasks that are already waiting might wait forever. */

import type { Piscina } from 'piscina';

/** The module that the pool's threads load must export this. */
export function doNothing(): void {}

export function replaceEndedThread(pool: Piscina): void {
  if (pool.queueSize > 0) pool.run(null, { name: 'doNothing' }).catch(() => {});
}
