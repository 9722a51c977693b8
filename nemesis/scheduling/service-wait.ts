/**
 * Delays a fault until the store acknowledges writes again. A store that is still down from the previous fault has no
 * new data to lose. The nemesis uses this for schedule entries with `awaitServiceNs`.
 */

import { MS } from '../../history/time-units.ts';
import type { Clock } from '../../world/world.ts';
import type { LastWriteTimes } from './failover.ts';

const POLL_INTERVAL_NS = 50 * MS;
/**
 * How long the store must have served, so that clients see what the last fault did, and write what the next may lose. A
 * store that recovers late gets longer.
 */
export const SERVICE_PERIOD_NS = { min: 400 * MS, max: 2000 * MS } as const;

export class ServiceWait {
  readonly #clock: Clock;
  readonly #lastWriteTimes: LastWriteTimes;
  /** When a wait last ended without a write, although all faults had healed. */
  #gaveUpAt = -1;

  constructor(clock: Clock, lastWriteTimes: LastWriteTimes) {
    this.#clock = clock;
    this.#lastWriteTimes = lastWriteTimes;
  }

  /**
   * Calls `done` between `dueAt` and `limitNs` later, as soon as the system has served for a moment since `isHealed`
   * turned true. Returns a function that cancels the wait.
   */
  wait(dueAt: number, limitNs: number, isHealed: () => boolean, done: () => void): () => void {
    const clock = this.#clock;
    let healedAt = Infinity;
    let servedAt = Infinity;
    const poll = (): void => {
      const now = clock.now();
      const lastWriteAt = Math.max(-1, ...this.#lastWriteTimes.values());
      if (healedAt > now && isHealed()) healedAt = now;
      // Do not wait if no write has succeeded since the last wait gave up, or ever: the store is down for good, or the
      // workload has no writes.
      const expectsNoWrites = healedAt <= now && lastWriteAt <= this.#gaveUpAt;
      if (lastWriteAt >= healedAt) servedAt = Math.min(servedAt, now);
      const servicePeriodNs = Math.max(
        SERVICE_PERIOD_NS.min,
        Math.min(SERVICE_PERIOD_NS.max, Math.floor((servedAt - dueAt) / 2)),
      );
      const startAt = expectsNoWrites ? dueAt : Math.min(dueAt + limitNs, Math.max(dueAt, servedAt + servicePeriodNs));
      if (now < startAt) cancel = clock.after(Math.min(POLL_INTERVAL_NS, startAt - now), poll);
      else {
        const isHealedButSilent = healedAt <= now && servedAt > now;
        if (isHealedButSilent) this.#gaveUpAt = now;
        done();
      }
    };
    let cancel = clock.after(0, poll);
    return () => cancel();
  }
}
