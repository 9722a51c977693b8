/** Converts keys to strings. Both `1` and `"1"` become "1", unless they occur in the same file. */

import type { Json } from '../../operation.ts';
import { canonicalJson } from '../syntax/map-keys.ts';

export class KeyNames {
  /** An object finds a text by its address, while a Map would read the other texts in its bucket. */
  readonly #textNames: { [key: string]: string | undefined } = Object.create(null);
  /** Numbers are looked up directly, and other keys by their canonical JSON. */
  readonly #otherNames = new Map<number | string, string>();
  readonly #taken = new Set<string>();
  readonly #onLookalike: () => void;

  /** `onLookalike` is called for each key that differs from an earlier one only in its type. */
  constructor(onLookalike: () => void) {
    this.#onLookalike = onLookalike;
  }

  nameOf(key: Json): string {
    if (typeof key === 'string') {
      const known = this.#textNames[key];
      if (known !== undefined) return known;
      this.#textNames[key] = this.#takeName(key);
      return this.#textNames[key];
    }
    const id = typeof key === 'number' ? key : canonicalJson(key);
    return this.#otherNames.get(id) ?? this.#otherNames.getOrInsert(id, this.#takeName(canonicalJson(key)));
  }

  #takeName(wanted: string): string {
    let name = wanted;
    if (this.#taken.has(name)) this.#onLookalike();
    while (this.#taken.has(name)) name = JSON.stringify(name);
    this.#taken.add(name);
    return name;
  }
}
