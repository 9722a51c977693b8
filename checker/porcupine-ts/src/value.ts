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

/**
 * Describes why a value is not JSON data; null if it is. Non-JSON values have no unique JSON text, so they could not be
 * compared.
 */
export const nonJsonIn = (value: unknown, depth = 0): string | null => {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return null;
  if (value === undefined || typeof value === 'number') return String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (depth > DEPTH_MAX) return `something in itself, or more than ${DEPTH_MAX} deep`;
  if (!Array.isArray(value) && !isPlain(value)) return `a ${value.constructor?.name || 'class instance'}`;
  for (const item of Array.isArray(value) ? value : Object.values(value)) {
    const why = nonJsonIn(item, depth + 1);
    if (why !== null) return why;
  }
  return null;
};

/**
 * A string that is the same for two values exactly when they are equal, ignoring the order of object keys.
 * @throws HistoryError if the value is not JSON data
 */
export const canonical = (value: Value): string => {
  requireJson(value);
  return textOf(value);
};

const isFlat = (value: Value): boolean => typeof value !== 'object' || value === null;

const textOf = (value: Value): string => {
  if (isFlat(value) || (Array.isArray(value) && value.every(isFlat))) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join(',')}]`;
  const fields = value as { readonly [name: string]: Value };
  const names = Object.keys(fields).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${textOf(fields[name]!)}`).join(',')}}`;
};

export const JSON_VALUES = 'null, a boolean, a finite number, a string, or an array or plain object of such values';

const requireJson = (value: unknown): void => {
  if (nonJsonIn(value) !== null) throw new HistoryError(`a value is ${nonJsonIn(value)}; expected ${JSON_VALUES}`);
};

export const sameValue = (a: Value, b: Value): boolean =>
  a === b || (!isFlat(a) && !isFlat(b) && canonical(a) === canonical(b));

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
      requireJson(value);
      id = this.size++;
      numbers.set(value, id);
    }
    return id;
  }
}
