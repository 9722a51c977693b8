/**
 * On a hot key with slow links, the value changes before any compare-and-set arrives, and a trial in which none
 * succeeds has not tested them. So some go to a key that has one operation at a time, and whose value is therefore
 * known.
 */

import type { Completion, Invocation, Json } from '../history/operation.ts';
import type { RotatingKeys } from './rotating-keys.ts';

/** Once one has succeeded there, one compare-and-set in this many goes to the calm key. */
const ONE_IN = 4;

export class CalmKey {
  readonly #keys: RotatingKeys;
  #open: Invocation | null = null;
  /** Null after an operation that did not succeed, because it may still take effect. */
  #known: { readonly key: string | null; readonly value: Json } | null = null;
  #seen = 0;
  #hasSwapped = false;

  constructor(keys: RotatingKeys) {
    this.#keys = keys;
  }

  /** Returns an operation of the same kind on the calm key, or null if this one should stay on its own. */
  take(f: string, unique: (key: string) => number): Invocation | null {
    if (this.#open !== null) return null;
    const known = this.#known?.key === this.#keys.calm ? this.#known : null;
    if (f !== (known === null ? 'write' : 'cas')) return null;
    if (this.#hasSwapped && ++this.#seen % ONE_IN !== 0) return null;
    const key = this.#keys.useCalm();
    this.#open = { f, key, value: known === null ? unique(key) : [known.value, unique(key)] };
    return this.#open;
  }

  completed(operation: Invocation, { outcome }: Completion): void {
    if (operation !== this.#open) return;
    const { f, key, value } = operation;
    this.#open = null;
    this.#known = outcome === 'ok' ? { key, value: Array.isArray(value) ? (value[1] ?? null) : value } : null;
    this.#hasSwapped ||= outcome === 'ok' && f === 'cas';
  }
}
