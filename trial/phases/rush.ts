/**
 * Where operations are expensive, clients run at a low rate, and speed up only just before a fault: a "rush". They are
 * paced by this clock, which runs faster than the world's during a rush. Changing the clock instead of the rate lets
 * each operation keep its time slot when a shrunk trial omits others.
 */

import { MS } from '../../history/time-units.ts';
import type { Clock } from '../../world/world.ts';
import { RUSH_PER_SECOND } from '../spec/time-limit.ts';

/** While a fault waits for its crash point or its target, the rush goes on for at most this long. */
const OVERTIME_NS = 100 * MS;

interface Timer {
  readonly dueAt: number;
  readonly fire: () => void;
  cancel(): void;
}

export class RushClock implements Clock {
  readonly #clock: Clock;
  readonly #speedInRush: number;
  readonly #timers = new Set<Timer>();
  /** The causes of rushes, such as the index of a fault that is about to strike, each with its latest rush. */
  readonly #causes = new Map<number | symbol, symbol>();
  /** The last change of speed: its time on the world's clock and on this one. */
  #lastSpeedChange = { worldNs: 0, ownNs: 0, speed: 1 };

  constructor(clock: Clock, ratePerSecond: number) {
    this.#clock = clock;
    this.#speedInRush = Math.ceil(RUSH_PER_SECOND / (ratePerSecond || RUSH_PER_SECOND));
  }

  now(): number {
    const { worldNs, ownNs, speed } = this.#lastSpeedChange;
    return ownNs + speed * (this.#clock.now() - worldNs);
  }

  after(delayNs: number, fire: () => void): () => void {
    const timer = { dueAt: this.now() + delayNs, fire, cancel: () => {} };
    this.#timers.add(timer);
    this.#arm(timer);
    return () => {
      this.#timers.delete(timer);
      timer.cancel();
    };
  }

  /** A second call for the same fault prolongs its rush. */
  begin(cause: number | symbol, rushNs: number): void {
    const rush = Symbol();
    this.#causes.set(cause, rush);
    this.#changeSpeed(this.#speedInRush);
    this.#clock.after(rushNs + OVERTIME_NS, () => this.#causes.get(cause) === rush && this.end(cause));
  }

  /** Begins a rush that lasts until the returned function is called. */
  hurry(limitNs: number): () => void {
    const cause = Symbol();
    this.begin(cause, limitNs);
    return () => this.end(cause);
  }

  end(cause: number | symbol): void {
    if (this.#causes.delete(cause) && this.#causes.size === 0) this.#changeSpeed(1);
  }

  #changeSpeed(speed: number): void {
    this.#lastSpeedChange = { worldNs: this.#clock.now(), ownNs: this.now(), speed };
    for (const timer of this.#timers) this.#arm(timer);
  }

  #arm(timer: Timer): void {
    timer.cancel();
    timer.cancel = this.#clock.after(
      Math.max(0, Math.ceil((timer.dueAt - this.now()) / this.#lastSpeedChange.speed)),
      () => {
        this.#timers.delete(timer);
        timer.fire();
      },
    );
  }
}
