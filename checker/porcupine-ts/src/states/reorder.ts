/** Copies a state with its fields, Map entries and Set members in another order. */

import { collectionKindOf } from '../value.ts';

export type Entry = readonly [name: unknown, value: unknown];

/**
 * The returned function shares the parts that stay as they are, and returns the state itself if all do.
 * @param arrange the new order of one container's entries; null to keep it
 */
export const createReorderer = (
  arrange: (entries: readonly Entry[]) => readonly Entry[] | null,
): (<S>(state: S) => S) => {
  const copies = new WeakMap<object, unknown>();
  const reorder = <S>(part: S): S => {
    if (typeof part !== 'object' || part === null) return part;
    if (!copies.has(part)) {
      // A part may contain itself.
      copies.set(part, part);
      copies.set(part, Array.isArray(part) ? copyList(part) : copyObject(part));
    }
    return copies.get(part) as S;
  };
  const copyList = (list: readonly unknown[]): readonly unknown[] => {
    const copy = list.map(reorder);
    return copy.every((item, at) => Object.is(item, list[at])) ? list : copy;
  };
  /** Null if neither the order nor any entry changes. */
  const reorderEntries = (entries: readonly Entry[]): readonly Entry[] | null => {
    const arranged = entries.length > 1 ? arrange(entries) : null;
    const isSame = arranged === null && entries.every((entry) => entry.every((one) => Object.is(reorder(one), one)));
    return isSame ? null : (arranged ?? entries).map(([name, value]) => [reorder(name), reorder(value)]);
  };
  const copyObject = (part: object): object => {
    if (ArrayBuffer.isView(part)) return part;
    const kind = collectionKindOf(part);
    const fields = Reflect.ownKeys(part).map((name): Entry => [name, Reflect.get(part, name)]);
    const entries = kind === null ? [] : [...(part as Map<unknown, unknown>).entries()];
    const newFields = reorderEntries(fields);
    const newEntries = reorderEntries(entries);
    if (newFields === null && newEntries === null) return part;
    const copy = Object.setPrototypeOf(createContainer(kind, newEntries ?? entries), Object.getPrototypeOf(part));
    for (const [name, value] of newFields ?? fields) {
      const enumerable = Object.prototype.propertyIsEnumerable.call(part, name as PropertyKey);
      Object.defineProperty(copy, name as PropertyKey, { value, enumerable, writable: true, configurable: true });
    }
    return copy;
  };
  return reorder;
};

const createContainer = (kind: string | null, entries: readonly Entry[]): object =>
  kind === 'Map' ? new Map(entries) : kind === 'Set' ? new Set(entries.map(([member]) => member)) : {};
