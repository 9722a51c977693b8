/**
 * Redirects some writes and compare-and-sets to an uncontended key. On a hot key with slow links, the value changes
 * before any compare-and-set arrives, and a trial in which none succeeds has not tested them. The uncontended key has
 * one operation at a time, so its value is known.
 */

import type { Completion, Invocation, Json } from '../history/operation.ts';
import type { RotatingKeys } from './rotating-keys.ts';

/** After the first successful compare-and-set there, only one eligible operation in this many is redirected. */
const REDIRECT_ONE_IN = 4;

export class UncontendedKey {
  readonly #keys: RotatingKeys;
  #inFlight: Invocation | null = null;
  /** The key's current value. Null after an operation that did not succeed, because it may still take effect. */
  #known: { readonly key: string | null; readonly value: Json } | null = null;
  #eligibleCount = 0;
  #hasSwapped = false;

  constructor(keys: RotatingKeys) {
    this.#keys = keys;
  }

  /** Returns an operation of the same kind on the uncontended key, or null if this one should keep its key. */
  redirect(f: string, unique: (key: string) => number): Invocation | null {
    if (this.#inFlight !== null) return null;
    const known = this.#known?.key === this.#keys.uncontendedKey ? this.#known : null;
    // A write makes the value known, and a compare-and-set can then expect it.
    const neededOperation = known === null ? 'write' : 'cas';
    if (f !== neededOperation) return null;
    if (this.#hasSwapped && ++this.#eligibleCount % REDIRECT_ONE_IN !== 0) return null;
    const key = this.#keys.useUncontendedKey();
    this.#inFlight = { f, key, value: known === null ? unique(key) : [known.value, unique(key)] };
    return this.#inFlight;
  }

  onCompleted(operation: Invocation, { outcome }: Completion): void {
    if (operation !== this.#inFlight) return;
    const { f, key, value } = operation;
    this.#inFlight = null;
    this.#known = outcome === 'ok' ? { key, value: Array.isArray(value) ? (value[1] ?? null) : value } : null;
    this.#hasSwapped ||= outcome === 'ok' && f === 'cas';
  }
}
