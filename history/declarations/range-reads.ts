/** A read of a range answers for every key in it: with a value, or by leaving the key out. */

import type { Json } from '../json.ts';
import { countLeading } from '../lists.ts';
import type { Operation } from '../operation.ts';
import { REGISTER_READ } from './built-in.ts';
import { compareKeys, type KeyRange, listReads, rangeOf } from './keys-and-values.ts';
import { actsOn } from './questions.ts';

export type RangeEntry = readonly [key: string, value: Json];

export const ENTRIES_FORM = 'a list of [key, value] pairs';

export const isEntryList = (result: Json): result is readonly RangeEntry[] =>
  Array.isArray(result) &&
  result.every((entry) => Array.isArray(entry) && entry.length === 2 && typeof entry[0] === 'string');

export const isRangeRead = (operation: Pick<Operation, 'f'>): boolean => actsOn(operation, 'range');

/** The operation as a plain read of one key of its range. It keeps its name and its index. */
export function narrowToKey(operation: Operation, key: string): Operation & { readonly traits: typeof REGISTER_READ } {
  const result = listReads(operation).find(([found]) => found === key)?.[1] ?? null;
  return { ...operation, key, value: null, result, traits: REGISTER_READ };
}

/** Returns a function that lists the keys of a range which the history writes, reads or returns, in order. */
export function indexKeys(operations: readonly Operation[]): (range: KeyRange) => string[] {
  const known = new Set<string | null>();
  for (const operation of operations) {
    if (!isRangeRead(operation)) known.add(operation.key);
    else if (isEntryList(operation.result)) for (const [key] of operation.result) known.add(key);
  }
  const keys = [...known].filter((key) => key !== null).sort(compareKeys);
  const countBefore = (bound: string): number => countLeading(keys, (key) => compareKeys(key, bound) < 0);
  return ({ from, to }) => keys.slice(countBefore(from), countBefore(to));
}

/**
 * Replaces each successful read of a range by a `read` of each key in it, with the same times. Failed and
 * indeterminate ones show nothing, and are left out.
 */
export function splitRangeReads(
  operations: readonly Operation[],
  indexOf = (whole: Operation) => whole.index,
): readonly Operation[] {
  if (!operations.some(isRangeRead)) return operations;
  const listKeys = indexKeys(operations);
  const split: Operation[] = [];
  for (const operation of operations) {
    const range = isRangeRead(operation) ? rangeOf(operation) : null;
    if (range === null) split.push(operation);
    else if (operation.outcome === 'ok' && isEntryList(operation.result)) {
      const values = new Map(operation.result);
      for (const key of listKeys(range))
        split.push({
          ...operation,
          index: indexOf(operation),
          f: 'read',
          key,
          value: null,
          result: values.get(key) ?? null,
        });
    }
  }
  return split;
}
