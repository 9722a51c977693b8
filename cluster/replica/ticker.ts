/**
 * Turns a node's own clock into ticks of the core. Ticks are counted from the clock, not from timers, so a late timer
 * (a pause, a busy machine) or a clock that jumps forward delivers many ticks at once; a clock that jumps backward
 * restarts the current tick.
 *
 * There is no timer per tick. One timer is set for the next timeout, and elapsed ticks are delivered when it fires or
 * before any earlier event. This is equivalent to ticking one by one (cluster/raft/time.ts).
 */

import type { Host } from './host.ts';

/** Clock jumps are capped at this length, because a longer jump would trigger no further timeouts. */
const CATCH_UP_MAX_NS = 10_000_000_000;

export class Ticker {
  readonly #host: Host;
  readonly #tickNs: number;
  readonly #onTicks: (count: number) => void;
  readonly #ticksUntilDue: () => number;
  /** Start of the current tick, in nanoseconds of the node's clock. */
  #anchor: number;
  /** When the newest timer fires; Infinity while none is armed. */
  #armedFor = Number.POSITIVE_INFINITY;
  /** Id of the newest timer; older timers are ignored when they fire. */
  #timer = 0;

  /**
   * `ticksUntilDue` returns the ticks until the next timeout (at least 1). Call `arm` once the first timeout is known,
   * and whenever the next one may have moved closer.
   */
  constructor(host: Host, tickNs: number, onTicks: (count: number) => void, ticksUntilDue: () => number) {
    this.#host = host;
    this.#tickNs = tickNs;
    this.#onTicks = onTicks;
    this.#ticksUntilDue = ticksUntilDue;
    this.#anchor = host.now();
  }

  /** Delivers all elapsed ticks. Called before every other event, so that none is handled with a stale view of time. */
  catchUp(): void {
    const now = this.#host.now();
    const since = now - this.#anchor;
    if (since < this.#tickNs) {
      if (since >= 0) return;
      // The clock jumped back. The armed timer might not fire until the clock catches up, which is too late.
      this.#anchor = now;
      this.#armedFor = Number.POSITIVE_INFINITY;
      this.arm();
      return;
    }
    const counted = Math.min(since, CATCH_UP_MAX_NS);
    const ticks = Math.floor(counted / this.#tickNs);
    this.#anchor = now - (counted % this.#tickNs);
    this.#onTicks(ticks);
  }

  /** Sets a timer for the next due tick, unless one is already set to fire by then; that one will re-arm. */
  arm(): void {
    // Cap the wait, so that it is not mistaken for a clock jump.
    const waitNs = Math.min(this.#ticksUntilDue() * this.#tickNs, Math.max(this.#tickNs, CATCH_UP_MAX_NS / 2));
    const at = this.#anchor + waitNs;
    if (at >= this.#armedFor) return;
    this.#armedFor = at;
    const timer = ++this.#timer;
    this.#host.after(Math.max(0, at - this.#host.now()), () => {
      if (timer !== this.#timer) return;
      this.#armedFor = Number.POSITIVE_INFINITY;
      this.catchUp();
      this.arm();
    });
  }
}
