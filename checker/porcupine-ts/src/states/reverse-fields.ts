/** Copies a state with the fields of its objects in reverse order. */

import { collectionKindOf } from '../value.ts';

type Entry = readonly [name: unknown, value: unknown];

/**
 * The returned function shares the parts that stay as they are, and returns the state itself if all do.
 * @param shouldReverse chooses objects by the names of their fields
 * @param replacePrototype gives the prototype of a reversed object
 */
export const createFieldReverser = (
  shouldReverse: (names: readonly PropertyKey[]) => boolean,
  replacePrototype: (prototype: object | null) => object,
): (<S>(state: S) => S) => {
  const copies = new WeakMap<object, unknown>();
  const reverse = <S>(part: S): S => {
    if (typeof part !== 'object' || part === null) return part;
    if (!copies.has(part)) {
      // A part may contain itself.
      copies.set(part, part);
      copies.set(part, Array.isArray(part) ? copyList(part) : copyObject(part));
    }
    return copies.get(part) as S;
  };
  const copyList = (list: readonly unknown[]): readonly unknown[] => {
    const copy = list.map(reverse);
    return copy.every((item, at) => Object.is(item, list[at])) ? list : copy;
  };
  const isUnchanged = (entries: readonly Entry[]): boolean =>
    entries.every((entry) => entry.every((one) => Object.is(reverse(one), one)));
  const copyObject = (part: object): object => {
    if (ArrayBuffer.isView(part)) return part;
    const kind = collectionKindOf(part);
    const names = Reflect.ownKeys(part);
    const isReversed = names.length > 1 && shouldReverse(names);
    const fields = (isReversed ? names.reverse() : names).map((name): Entry => [name, Reflect.get(part, name)]);
    const entries = kind === null ? [] : [...(part as Map<unknown, unknown>).entries()];
    if (!isReversed && isUnchanged(fields) && isUnchanged(entries)) return part;
    const prototype = Object.getPrototypeOf(part);
    const copy = createContainer(
      kind,
      entries.map(([name, value]) => [reverse(name), reverse(value)]),
    );
    Object.setPrototypeOf(copy, isReversed ? replacePrototype(prototype) : prototype);
    for (const [name, field] of fields) {
      const value = reverse(field);
      const enumerable = Object.prototype.propertyIsEnumerable.call(part, name as PropertyKey);
      Object.defineProperty(copy, name as PropertyKey, { value, enumerable, writable: true, configurable: true });
    }
    return copy;
  };
  return reverse;
};

const createContainer = (kind: string | null, entries: readonly Entry[]): object =>
  kind === 'Map' ? new Map(entries) : kind === 'Set' ? new Set(entries.map(([member]) => member)) : {};
