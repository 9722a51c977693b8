/** A one-shot timer on the simulator's clock. Setting it again replaces its earlier deadline. */

import type { Clock } from '../../../world.ts';

export class Alarm {
  readonly #clock: Clock;
  readonly #fire: () => void;
  #cancel: (() => void) | null = null;

  constructor(clock: Clock, fire: () => void) {
    this.#clock = clock;
    this.#fire = () => {
      this.#cancel = null;
      fire();
    };
  }

  get isSet(): boolean {
    return this.#cancel !== null;
  }

  set(atNs: number): void {
    this.clear();
    this.#cancel = this.#clock.after(Math.max(0, atNs - this.#clock.now()), this.#fire);
  }

  clear(): void {
    this.#cancel?.();
    this.#cancel = null;
  }
}
