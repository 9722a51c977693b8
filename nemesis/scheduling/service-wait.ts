/**
 * Holds a fault back until the system serves again. A store that is still down from the last fault has nothing new to
 * lose.
 */

import { MS } from '../../history/time-units.ts';
import type { Clock } from '../../world/world.ts';
import type { ChangedAt } from './failover.ts';

const LOOK_EVERY_NS = 50 * MS;
/** Time for clients to see what the last fault did, and to write what the next may lose. A late system gets more. */
const SERVES_NS = { min: 400 * MS, max: 2000 * MS } as const;

export class ServiceWait {
  readonly #clock: Clock;
  readonly #changedAt: ChangedAt;
  /** When a healed system last let a wait run out. */
  #gaveUpAt = -1;

  constructor(clock: Clock, changedAt: ChangedAt) {
    this.#clock = clock;
    this.#changedAt = changedAt;
  }

  /**
   * Calls `done` between `dueAt` and `limitNs` later, as soon as the system has served for a moment since `isHealed`
   * turned true. Returns a function that cancels the wait.
   */
  wait(dueAt: number, limitNs: number, isHealed: () => boolean, done: () => void): () => void {
    const clock = this.#clock;
    let healedAt = Infinity;
    let servedAt = Infinity;
    const look = (): void => {
      const now = clock.now();
      const wroteAt = Math.max(-1, ...this.#changedAt.values());
      if (healedAt > now && isHealed()) healedAt = now;
      // A store that is down for good costs one wait, and a workload without writes none.
      const isHopeless = healedAt <= now && wroteAt <= this.#gaveUpAt;
      if (wroteAt >= healedAt) servedAt = Math.min(servedAt, now);
      const servesNs = Math.max(SERVES_NS.min, Math.min(SERVES_NS.max, Math.floor((servedAt - dueAt) / 2)));
      const startAt = isHopeless ? dueAt : Math.min(dueAt + limitNs, Math.max(dueAt, servedAt + servesNs));
      if (now < startAt) cancel = clock.after(Math.min(LOOK_EVERY_NS, startAt - now), look);
      else {
        if (healedAt <= now && servedAt > now) this.#gaveUpAt = now;
        done();
      }
    };
    let cancel = clock.after(0, look);
    return () => cancel();
  }
}
