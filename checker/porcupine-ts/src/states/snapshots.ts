/**
 * Finds out afterwards whether any of many states was changed in place. States share most of their parts, and each
 * part is copied and compared only once, without the parts inside it. So this costs about as much as the model's own
 * copying.
 */

import { StateSerializer } from '../state-serializer.ts';
import { collectionKindOf, isPlainObject } from '../value.ts';

/** Beyond this many values, the snapshots are compared and forgotten. */
const KEPT_VALUES_MAX = 2 ** 22;

export class Snapshots {
  readonly #contents = new Map<object, readonly unknown[]>();
  readonly #serializer = new StateSerializer();
  #keptValues = 0;
  #hasChanged = false;

  /** Must be called before each step from this state. */
  add(state: unknown): void {
    if (this.#keptValues > KEPT_VALUES_MAX) this.#compareAndForget();
    const waiting = [state];
    while (waiting.length > 0) {
      const part = waiting.pop();
      if (typeof part !== 'object' || part === null || this.#contents.has(part)) continue;
      const contents = this.#listContents(part);
      this.#contents.set(part, contents);
      this.#keptValues += 1 + contents.length;
      for (const value of contents) if (typeof value === 'object') waiting.push(value);
    }
  }

  areUnchanged(): boolean {
    this.#compareAndForget();
    return !this.#hasChanged;
  }

  #compareAndForget(): void {
    for (const [part, before] of this.#contents) {
      const now = this.#listContents(part);
      this.#hasChanged ||= now.length !== before.length || now.some((value, at) => !Object.is(value, before[at]));
    }
    this.#contents.clear();
    this.#keptValues = 0;
  }

  #listContents(part: object): readonly unknown[] {
    if (Array.isArray(part) && part.constructor.name === 'Array') return part.slice();
    const names = Reflect.ownKeys(part);
    if (isPlainObject(part)) return [...names, ...names.map((name) => Reflect.get(part, name))];
    const isCollection = names.length === 0 && collectionKindOf(part) !== null;
    const collection = part as Map<unknown, unknown>;
    return isCollection ? [...collection.keys(), ...collection.values()] : [this.#serializer.serialize(part)];
  }
}
