/**
 * Turns a node's own clock into ticks of the core. Ticks are counted from the clock, not from timers, so a late timer
 * (a pause, a busy machine) or a clock that jumps forward delivers many ticks at once; a clock that jumps backward
 * restarts the current tick.
 *
 * There is no timer per tick. One timer is set for the next timeout, and elapsed ticks are delivered when it fires or
 * before any earlier event. This is equivalent to ticking one by one (cluster/raft/time.ts).
 */

import type { ReplicaHost } from './host.ts';

/** Clock jumps are capped at this length, because a longer jump would trigger no further timeouts. */
const CATCH_UP_MAX_NS = 10_000_000_000;

export class Ticker {
  readonly #host: ReplicaHost;
  readonly #tickNs: number;
  readonly #onTicks: (count: number) => void;
  readonly #ticksUntilDue: () => number;
  /** Start of the current tick, in nanoseconds of the node's clock. */
  #tickStartNs: number;
  /** When the newest timer fires; Infinity while none is armed. */
  #armedFor = Number.POSITIVE_INFINITY;
  /** Id of the newest timer; older timers are ignored when they fire. */
  #timerId = 0;

  /**
   * `ticksUntilDue` returns the ticks until the next timeout (at least 1). Call `arm` once the first timeout is known,
   * and whenever the next one may have moved closer.
   */
  constructor(host: ReplicaHost, tickNs: number, onTicks: (count: number) => void, ticksUntilDue: () => number) {
    this.#host = host;
    this.#tickNs = tickNs;
    this.#onTicks = onTicks;
    this.#ticksUntilDue = ticksUntilDue;
    this.#tickStartNs = host.now();
  }

  /** Delivers all elapsed ticks. Called before every other event, so that none is handled with a stale view of time. */
  catchUp(): void {
    const now = this.#host.now();
    const elapsedNs = now - this.#tickStartNs;
    if (elapsedNs < this.#tickNs) {
      if (elapsedNs >= 0) return;
      // The clock jumped back. The armed timer might not fire until the clock catches up, which is too late.
      this.#tickStartNs = now;
      this.#armedFor = Number.POSITIVE_INFINITY;
      this.arm();
      return;
    }
    const cappedNs = Math.min(elapsedNs, CATCH_UP_MAX_NS);
    const ticks = Math.floor(cappedNs / this.#tickNs);
    this.#tickStartNs = now - (cappedNs % this.#tickNs);
    this.#onTicks(ticks);
  }

  /** Sets a timer for the next due tick, unless one is already set to fire by then; that one will re-arm. */
  arm(): void {
    // Cap the wait, so that it is not mistaken for a clock jump.
    const waitNs = Math.min(this.#ticksUntilDue() * this.#tickNs, Math.max(this.#tickNs, CATCH_UP_MAX_NS / 2));
    const dueNs = this.#tickStartNs + waitNs;
    if (dueNs >= this.#armedFor) return;
    this.#armedFor = dueNs;
    const timerId = ++this.#timerId;
    this.#host.after(Math.max(0, dueNs - this.#host.now()), () => {
      if (timerId !== this.#timerId) return;
      this.#armedFor = Number.POSITIVE_INFINITY;
      this.catchUp();
      this.arm();
    });
  }
}
