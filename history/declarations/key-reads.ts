/**
 * An operation such as a scan answers for many keys at once: with a value, or by leaving the key out. Code that knows
 * only registers takes it as one read of each of these keys.
 */

import type { Json } from '../json.ts';
import { countLeading } from '../lists.ts';
import type { Operation } from '../operation.ts';
import { ENTRY_LIST, operationTraitsOf, REGISTER_READ } from './built-in.ts';
import type { DeclaredCall } from './declaration.ts';
import type { KeyComparator } from './key-order.ts';
import { findKeyOrder, fitsAnswerLayout, keysOf, limitOf, listReads, rangeOf } from './keys-and-values.ts';

export type KeyEntry = readonly [key: string, value: Json];

export function readsManyKeys(call: DeclaredCall): boolean {
  const { role, target, answer } = operationTraitsOf(call);
  return role === 'asks' && target === 'register' && answer !== undefined;
}

/** The keys and values in the answer, in its order. Null unless the operation read many keys and has a valid answer. */
export function listEntries(operation: Parameters<typeof listReads>[0]): readonly KeyEntry[] | null {
  if (operation.outcome !== 'ok' || !readsManyKeys(operation)) return null;
  const { result } = operation;
  // Most answers are such a list already.
  if (operationTraitsOf(operation).answer === ENTRY_LIST && isEntryList(result)) return result;
  return fitsAnswerLayout(operation, result) ? (listReads(operation) as KeyEntry[]) : null;
}

const isEntryList = (json: Json): json is readonly KeyEntry[] =>
  Array.isArray(json) &&
  json.every((entry) => Array.isArray(entry) && entry.length === 2 && typeof entry[0] === 'string');

/** The operation as a plain read of one of its keys. It keeps its name and its index. */
export function narrowToKey(operation: Operation, key: string): Operation & { readonly traits: typeof REGISTER_READ } {
  const result = listReads(operation).find(([found]) => found === key)?.[1] ?? null;
  return { ...operation, key, value: null, result, traits: REGISTER_READ };
}

/** The keys that a history writes, reads or returns. */
export class KnownKeys {
  readonly compare: KeyComparator;
  /** In ascending order. */
  readonly all: readonly string[];

  constructor(operations: readonly Operation[]) {
    const known = new Set<string | null>();
    for (const operation of operations) {
      if (operationTraitsOf(operation).argument === undefined) known.add(operation.key);
      else if (rangeOf(operation) === null) for (const key of keysOf(operation)) known.add(key);
      for (const [key] of listEntries(operation) ?? []) known.add(key);
    }
    this.compare = findKeyOrder(operations);
    this.all = [...known].filter((key) => key !== null).sort(this.compare);
  }

  /** Those that the call names, or that lie in its range. */
  listRequested(call: DeclaredCall): readonly string[] {
    const range = rangeOf(call);
    if (range === null) return keysOf(call).filter((key) => key !== null);
    return this.all.slice(this.#countBefore(range.from), range.to === null ? undefined : this.#countBefore(range.to));
  }

  /** One entry for each key that the answer speaks for. An answer that reached its limit says nothing of later keys. */
  listAnswered(operation: Operation): readonly KeyEntry[] {
    const entries = listEntries(operation);
    if (entries === null) return [];
    const last = entries.length >= (limitOf(operation) ?? Infinity) ? entries.at(-1) : undefined;
    const keys =
      last === undefined
        ? this.listRequested(operation)
        : this.all.slice(this.#countBefore(operation.key ?? ''), this.#countBefore(last[0]) + 1);
    const values = new Map(entries);
    return keys.map((key) => [key, values.get(key) ?? null]);
  }

  #countBefore(bound: string): number {
    return countLeading(this.all, (key) => this.compare(key, bound) < 0);
  }
}

/**
 * Replaces each successful read of many keys by a `read` of each key, with the same times. Failed and indeterminate
 * ones show nothing, and are left out.
 */
export function splitIntoKeyReads(
  operations: readonly Operation[],
  indexOf = (whole: Operation) => whole.index,
  known?: KnownKeys,
): readonly Operation[] {
  if (!operations.some(readsManyKeys)) return operations;
  const keys = known ?? new KnownKeys(operations);
  const split: Operation[] = [];
  for (const operation of operations) {
    if (!readsManyKeys(operation)) split.push(operation);
    else
      for (const [key, result] of keys.listAnswered(operation))
        split.push({ ...operation, index: indexOf(operation), f: 'read', key, value: null, result });
  }
  return split;
}
