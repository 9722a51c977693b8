/**
 * Short-lived keys. A fixed number are in use at a time, and each is retired after its quota of operations, so that
 * every key's history stays short enough to check, however long the trial runs.
 */

import type { Invocation } from '../history/operation.ts';
import { below, type Draw } from '../runtime/draw.ts';
import { listGeneratedKeys } from './script/script.ts';

/** Workload parameters, all taken from the spec. */
export interface WorkloadParameters {
  readonly seed: number;
  /** Keys in use at the same time. */
  readonly keys: number;
  /** A key is replaced after this many operations, so that its history stays short enough to check. */
  readonly operationsPerKey: number;
  /** Overrides the workload's share of reads. This field and the next three are for run.ts. */
  readonly readPercent?: number | undefined;
  /** Whether clients sometimes act at once on one key. */
  readonly bursts?: boolean | undefined;
  /** Whether some changes become deletes. */
  readonly deletes?: boolean | undefined;
  /** How long a lease lasts, if that is known. */
  readonly holdMs?: number | undefined;
  /** The most keys in the rotation, and the most write-once keys. The last keys of the rotation then stay in use. */
  readonly keysMax?: number | undefined;
  /** The calls that replace the drawn operations. Probes avoid their keys and values. */
  readonly script?: readonly Invocation[] | undefined;
}

/** A workload may turn one key into a group of neighbours: k3-a and k3-b belong to k3. */
export const groupOfKey = (key: string): string => /^(k\d+)-/.exec(key)?.[1] ?? key;

export class RotatingKeys {
  readonly #parameters: WorkloadParameters;
  readonly #draw: Draw;
  /** The number of operations invoked on each slot. A slot moves on to a new key each time its quota is used up. */
  readonly #usesBySlot: number[];
  /** Keys outside the rotation, oldest first. */
  readonly #extra: string[] = [];
  /** How many key numbers were taken before the rotation began. */
  #skipped = 0;
  /** The keys of a script, which take the place of the rotation. */
  readonly #scripted: ReadonlySet<string> | undefined;

  /** The uncontended key (see uncontended-key.ts) has a slot of its own, which `next` never picks. */
  constructor(parameters: WorkloadParameters, draw: Draw, hasUncontendedKey = false) {
    this.#parameters = parameters;
    this.#draw = draw;
    this.#scripted = parameters.script && new Set(parameters.script.flatMap(listGeneratedKeys));
    this.#usesBySlot = new Array<number>(parameters.keys + (hasUncontendedKey ? 1 : 0)).fill(0);
  }

  /**
   * Picks the `keyIndex`-th key (from 0) of a client's `count`-th operation, and counts the use towards that key's
   * quota. All operations of a burst, in which clients act at once, have the same first key.
   */
  next(client: number, count: number, keyIndex: number, burst?: number): string {
    // A burst draws as client -1, which no real client is.
    const drawn = burst === undefined || keyIndex > 0 ? this.#draw(client, count, keyIndex) : this.#draw(-1, burst);
    return this.#use(below(drawn, this.#parameters.keys));
  }

  /**
   * True for every other key of the rotation. A delete that timed out can explain an empty key at any later time, so
   * the other keys are needed to show that data was lost.
   */
  isDeletable(key: string): boolean {
    // The inverse of `#keyOf`.
    const number = Number(groupOfKey(key).slice(1)) - 1 - this.#skipped;
    const slots = this.#usesBySlot.length;
    const generation = Math.floor(number / slots);
    const slot = number % slots;
    return (generation + slot) % 2 === 0;
  }

  get uncontendedKey(): string {
    return this.#keyOf(this.#parameters.keys, this.#usesBySlot[this.#parameters.keys] ?? 0);
  }

  useUncontendedKey(): string {
    return this.#use(this.#parameters.keys);
  }

  /** A key outside the rotation, for use before it begins or after it has ended. */
  allocateExtraKey(): string {
    const usesMax = Math.max(...this.#usesBySlot);
    const rotated = usesMax === 0 ? 0 : (this.#generationOf(usesMax) + 1) * this.#usesBySlot.length;
    if (usesMax === 0) this.#skipped++;
    const key = `k${rotated + this.#extra.length + 1}`;
    this.#extra.push(key);
    return this.#scripted?.has(key) ? this.allocateExtraKey() : key;
  }

  /** All keys used so far: those of the rotation, newest first, then the others. */
  newestFirst(): readonly string[] {
    if (this.#scripted !== undefined) return [...new Set([...this.#scripted, ...this.#extra])];
    const { operationsPerKey } = this.#parameters;
    const keys: string[] = [];
    const generations = this.#usesBySlot.map((invoked) => this.#generationOf(invoked));
    for (let back = 0; generations.some((last) => last >= back); back++)
      generations.forEach((last, slot) => {
        if (last >= back) keys.push(this.#keyOf(slot, (last - back) * operationsPerKey));
      });
    return [...keys, ...this.#extra];
  }

  #use(slot: number): string {
    const invoked = this.#usesBySlot[slot] ?? 0;
    this.#usesBySlot[slot] = invoked + 1;
    return this.#keyOf(slot, invoked);
  }

  #keyOf(slot: number, invoked: number): string {
    return `k${this.#generationOf(invoked) * this.#usesBySlot.length + slot + 1 + this.#skipped}`;
  }

  #generationOf(invoked: number): number {
    const { operationsPerKey, keysMax = Infinity } = this.#parameters;
    return Math.max(0, Math.floor(Math.min(invoked / operationsPerKey, keysMax / this.#usesBySlot.length - 1)));
  }
}
