/** Equality, interning and formatting for the values of the built-in models. */

import type { Value } from './model.ts';
import { HistoryError } from './operation.ts';

/** Values nested deeper than this are rejected, since they may be cyclic. */
const DEPTH_MAX = 1000;

/** Whether this is a plain object, from any realm. */
export const isPlain = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

/** Describes why a value is not JSON data; null if it is. Non-JSON values have no unique JSON text, so they could not be compared. */
export const oddityOf = (value: unknown, depth = 0): string | null => {
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return null;
    case 'number':
      return Number.isFinite(value) ? null : String(value);
    case 'undefined':
      return 'undefined';
    case 'object':
      break;
    default:
      return `a ${typeof value}`;
  }
  if (value === null) return null;
  if (depth > DEPTH_MAX) return `something in itself, or more than ${DEPTH_MAX} deep`;
  if (!Array.isArray(value)) {
    if (!isPlain(value)) return `a ${value.constructor?.name || 'thing of some class'}`;
    return oddityIn(Object.values(value), depth);
  }
  return oddityIn(value, depth);
};

const oddityIn = (values: readonly unknown[], depth: number): string | null => {
  for (let at = 0; at < values.length; at++) {
    const oddity = oddityOf(values[at], depth + 1);
    if (oddity !== null) return oddity;
  }
  return null;
};

export const isValue = (value: unknown): value is Value => oddityOf(value) === null;

/**
 * A string that is the same for two values exactly when they are equal, ignoring the order of object keys.
 * @throws HistoryError if the value is not JSON data
 */
export const canonical = (value: Value): string => textOf(value, 0);

const textOf = (value: Value, depth: number): string => {
  if (typeof value !== 'object' || value === null) {
    if (!isValue(value)) throw notAValue(value);
    return JSON.stringify(value);
  }
  if (depth > DEPTH_MAX) throw notAValue(value);
  if (Array.isArray(value)) {
    const texts: string[] = [];
    for (let at = 0; at < value.length; at++) texts.push(textOf(value[at], depth + 1));
    return `[${texts.join(',')}]`;
  }
  if (!isPlain(value)) throw notAValue(value);
  const fields = value as { readonly [name: string]: Value };
  const names = Object.keys(fields).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${textOf(fields[name]!, depth + 1)}`).join(',')}}`;
};

export const JSON_VALUES = 'null, a boolean, a finite number, a string, or an array or plain object of such values';

const notAValue = (value: unknown): HistoryError =>
  new HistoryError(`a value is ${oddityOf(value) ?? `more than ${DEPTH_MAX} deep`}; expected ${JSON_VALUES}`);

export const sameValue = (a: Value, b: Value): boolean =>
  a === b ||
  (typeof a === 'object' && typeof b === 'object' && a !== null && b !== null && canonical(a) === canonical(b));

/** Equivalent to `text.startsWith(piece, place)`, which compares character by character and is twenty times slower. */
export const isAt = (text: string, piece: string, place: number): boolean =>
  text.slice(place, place + piece.length) === piece;

const SHOWN_MAX = 120;

/** Formats a value for display: null becomes `nil`, and long values are truncated. */
export const show = (value: Value | undefined): string => {
  if (value === undefined) return '?';
  if (value === null) return 'nil';
  const text = canonical(value);
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}… (${text.length} characters)` : text;
};

/** Numbers values in order of first appearance: equal values get equal numbers. */
export class Interner {
  private readonly primitives = new Map<Value, number>();
  private readonly structures = new Map<string, number>();
  size = 0;

  idOf(value: Value): number {
    if (typeof value === 'object' && value !== null) return this.numberIn(this.structures, canonical(value));
    return this.numberIn(this.primitives, value);
  }

  private numberIn<K>(numbers: Map<K, number>, value: K): number {
    let id = numbers.get(value);
    if (id === undefined) {
      if (!isValue(value)) throw notAValue(value);
      id = this.size++;
      numbers.set(value, id);
    }
    return id;
  }
}
