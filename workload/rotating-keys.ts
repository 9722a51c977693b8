/**
 * Short-lived keys. A fixed number are in use at a time, and each is retired after its quota of operations, so that
 * every key's history stays short enough to check, however long the trial runs.
 */

import { below, type Draw } from '../seed/draw.ts';

/** Workload parameters, all taken from the spec. */
export interface WorkloadShape {
  readonly seed: number;
  /** Keys in use at the same time. */
  readonly keys: number;
  /** A key is replaced after this many operations, so that its history stays short enough to check. */
  readonly operationsPerKey: number;
  readonly readPercent?: number | undefined;
  readonly bursts?: boolean | undefined;
  readonly deletes?: boolean | undefined;
  readonly holdMs?: number | undefined;
}

export class RotatingKeys {
  readonly #shape: WorkloadShape;
  readonly #draw: Draw;
  /** The number of operations invoked on each slot. A slot moves on to a new key each time its quota is used up. */
  readonly #invokedOn: number[];
  /** Keys outside the rotation, oldest first. */
  readonly #extra: string[] = [];
  /** How many key numbers were taken before the rotation began. */
  #skipped = 0;

  /** The calm key has a slot of its own, which `next` never picks. */
  constructor(shape: WorkloadShape, draw: Draw, hasCalmKey = false) {
    this.#shape = shape;
    this.#draw = draw;
    this.#invokedOn = new Array<number>(shape.keys + (hasCalmKey ? 1 : 0)).fill(0);
  }

  /**
   * Picks key number `which` (from 0) for a client's `count`-th operation, and counts the use towards that key's quota.
   * All operations of a burst have the same first key.
   */
  next(client: number, count: number, which: number, burst?: number): string {
    const drawn = burst === undefined || which > 0 ? this.#draw(client, count, which) : this.#draw(-1, burst);
    return this.#use(below(drawn, this.#shape.keys));
  }

  /**
   * True for every other key of the rotation. A delete that timed out can explain an empty key at any later time, so
   * the other keys are needed to show that data was lost.
   */
  isDeletable(key: string): boolean {
    const number = Number(key.slice(1)) - 1 - this.#skipped;
    const slots = this.#invokedOn.length;
    return (Math.floor(number / slots) + (number % slots)) % 2 === 0;
  }

  get calm(): string {
    return this.#keyOf(this.#shape.keys, this.#invokedOn[this.#shape.keys] ?? 0);
  }

  useCalm(): string {
    return this.#use(this.#shape.keys);
  }

  /** A key outside the rotation, for use before it begins or after it has ended. */
  extra(): string {
    const { operationsPerKey } = this.#shape;
    const most = Math.max(...this.#invokedOn);
    const rotated = most === 0 ? 0 : (Math.floor(most / operationsPerKey) + 1) * this.#invokedOn.length;
    if (most === 0) this.#skipped++;
    const key = `k${rotated + this.#extra.length + 1}`;
    this.#extra.push(key);
    return key;
  }

  /** All keys used so far: those of the rotation, newest first, then the others. */
  newestFirst(): readonly string[] {
    const { operationsPerKey } = this.#shape;
    const keys: string[] = [];
    const generations = this.#invokedOn.map((invoked) => Math.floor(invoked / operationsPerKey));
    for (let back = 0; generations.some((last) => last >= back); back++)
      generations.forEach((last, slot) => {
        if (last >= back) keys.push(this.#keyOf(slot, (last - back) * operationsPerKey));
      });
    return [...keys, ...this.#extra];
  }

  #use(slot: number): string {
    const invoked = this.#invokedOn[slot] ?? 0;
    this.#invokedOn[slot] = invoked + 1;
    return this.#keyOf(slot, invoked);
  }

  #keyOf(slot: number, invoked: number): string {
    return `k${Math.floor(invoked / this.#shape.operationsPerKey) * this.#invokedOn.length + slot + 1 + this.#skipped}`;
  }
}
