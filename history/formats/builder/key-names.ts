/** Converts keys to strings. Both `1` and `"1"` become "1", unless they occur in the same file. */

import type { Json } from '../../operation.ts';
import { canonicalJson } from '../syntax/map-keys.ts';

export class KeyNames {
  /** Primitive keys are looked up directly; lists and maps by their canonical JSON. */
  readonly #primitiveNames = new Map<Json, string>();
  readonly #compositeNames = new Map<string, string>();
  readonly #taken = new Set<string>();
  readonly #onLookalike: () => void;

  /** `onLookalike` is called for each key that differs from an earlier one only in its type. */
  constructor(onLookalike: () => void) {
    this.#onLookalike = onLookalike;
  }

  nameOf(key: Json): string {
    const isPrimitive = typeof key !== 'object' || key === null;
    const known = isPrimitive ? this.#primitiveNames.get(key) : this.#compositeNames.get(canonicalJson(key));
    if (known !== undefined) return known;
    let name = typeof key === 'string' ? key : canonicalJson(key);
    if (this.#taken.has(name)) this.#onLookalike();
    while (this.#taken.has(name)) name = JSON.stringify(name);
    this.#taken.add(name);
    if (isPrimitive) this.#primitiveNames.set(key, name);
    else this.#compositeNames.set(canonicalJson(key), name);
    return name;
  }
}
