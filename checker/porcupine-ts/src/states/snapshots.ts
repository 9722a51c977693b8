/**
 * Finds out afterwards whether any of many states was changed in place. States share most of their parts, and each
 * part is copied and compared only once, without the parts inside it. So this costs about as much as the model's own
 * copying.
 */

import { StateSerializer } from '../state-serializer.ts';
import { collectionKindOf, isPlainObject } from '../value.ts';

/** Beyond this many values, the snapshots are compared and forgotten. */
const KEPT_VALUES_MAX = 2 ** 18;

export class Snapshots {
  /** Whether a state had a function or private fields, which a snapshot cannot show. */
  hasOpaqueParts = false;
  readonly #contents = new Map<object, readonly unknown[]>();
  readonly #serializer = new StateSerializer(() => {
    this.hasOpaqueParts = true;
  });
  #keptValues = 0;
  #keptValuesMax = KEPT_VALUES_MAX;
  #changedPart: object | undefined;

  /** Must be called before each step from this state. */
  add(state: unknown): void {
    const isFull = this.#keptValues > this.#keptValuesMax;
    if (isFull) this.#compareAndForget();
    const waiting = [state];
    while (waiting.length > 0) {
      const part = waiting.pop();
      if (typeof part === 'function') this.hasOpaqueParts = true;
      if (typeof part !== 'object' || part === null || this.#contents.has(part)) continue;
      const contents = this.#listContents(part);
      this.#contents.set(part, contents);
      this.#keptValues += 1 + contents.length;
      for (const value of contents) if (typeof value === 'object' || typeof value === 'function') waiting.push(value);
    }
    // A huge state must not be copied again at each step.
    if (isFull) this.#keptValuesMax = Math.max(KEPT_VALUES_MAX, 4 * this.#keptValues);
  }

  findChangedPart(): object | undefined {
    this.#compareAndForget();
    return this.#changedPart;
  }

  #compareAndForget(): void {
    const serializer = this.#serializer;
    // A getter may return a new copy each time.
    const isSame = (a: unknown, b: unknown): boolean =>
      Object.is(a, b) || serializer.serialize(a) === serializer.serialize(b);
    for (const [part, before] of this.#contents) {
      const now = this.#listContents(part);
      if (now.length !== before.length || !now.every((value, at) => isSame(value, before[at])))
        this.#changedPart ??= part;
    }
    this.#contents.clear();
    this.#keptValues = 0;
  }

  #listContents(part: object): readonly unknown[] {
    if (Array.isArray(part) && part.constructor.name === 'Array') return part.slice();
    const names = Reflect.ownKeys(part);
    if (isPlainObject(part)) return names.map((name): unknown => Reflect.get(part, name)).concat(names);
    const isCollection = names.length === 0 && collectionKindOf(part) !== null;
    const collection = part as Map<unknown, unknown>;
    return isCollection ? [...collection.keys()].concat([...collection.values()]) : [this.#serializer.serialize(part)];
  }
}
