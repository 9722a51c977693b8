/** Equality, interning and formatting for the values of the built-in models. */

import type { Value } from './model.ts';
import { HistoryError } from './operation.ts';

/** Values nested deeper than this are rejected, since they may be cyclic. */
const DEPTH_MAX = 1000;

/** Whether this is a plain object, from any realm. */
export const isPlainObject = (value: object): boolean => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
};

/** Such as "Map". Unlike instanceof, this also holds for values from another realm, such as a test runner's sandbox. */
export const tagOf = (value: object): string => Object.prototype.toString.call(value).slice('[object '.length, -1);

/** Null for any other value, even if its class imitates one of these and has its tag. */
export const collectionKindOf = (value: object): 'Map' | 'Set' | null => {
  const tag = tagOf(value);
  if (tag !== 'Map' && tag !== 'Set') return null;
  try {
    (tag === 'Map' ? Map : Set).prototype.has.call(value, null);
    return tag;
  } catch {
    return null;
  }
};

/**
 * Describes why a value is not JSON data; null if it is. Non-JSON values have no unique JSON text, so they could not be
 * compared.
 */
export const whyNotJson = (value: unknown, depth = 0): string | null => {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || Number.isFinite(value)) return null;
  if (value === undefined || typeof value === 'number') return String(value);
  if (typeof value !== 'object') return `a ${typeof value}`;
  if (depth > DEPTH_MAX) return `something in itself, or more than ${DEPTH_MAX} deep`;
  if (!Array.isArray(value) && !isPlainObject(value)) return `a ${value.constructor?.name || 'class instance'}`;
  for (const item of Array.isArray(value) ? value : Object.values(value)) {
    const why = whyNotJson(item, depth + 1);
    if (why !== null) return why;
  }
  return null;
};

/**
 * A string that is the same for two values exactly when they are equal, ignoring the order of object keys.
 * @throws HistoryError if the value is not JSON data
 */
export const toCanonicalJson = (value: Value): string => {
  // This is the same text, and several times faster than JSON.stringify.
  if (Number.isFinite(value)) return `${value}`;
  requireJson(value);
  return serialize(value);
};

const isPrimitive = (value: Value): boolean => typeof value !== 'object' || value === null;

const serialize = (value: Value): string => {
  if (isPrimitive(value) || (Array.isArray(value) && value.every(isPrimitive))) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(serialize).join(',')}]`;
  const fields = value as { readonly [name: string]: Value };
  const names = Object.keys(fields).sort();
  return `{${names.map((name) => `${JSON.stringify(name)}:${serialize(fields[name]!)}`).join(',')}}`;
};

export const JSON_VALUES = 'null, a boolean, a finite number, a string, or an array or plain object of such values';

const requireJson = (value: unknown): void => {
  if (whyNotJson(value) !== null) throw new HistoryError(`a value is ${whyNotJson(value)}; expected ${JSON_VALUES}`);
};

export const isSameValue = (a: Value, b: Value): boolean =>
  a === b || (!isPrimitive(a) && !isPrimitive(b) && toCanonicalJson(a) === toCanonicalJson(b));

/** Equivalent to `text.startsWith(piece, offset)`, which compares character by character and is twenty times slower. */
export const hasSubstringAt = (text: string, piece: string, offset: number): boolean =>
  text.slice(offset, offset + piece.length) === piece;

const SHOWN_MAX = 120;

/** Formats a value for display: null becomes "nothing", and long values are truncated. */
export const displayValue = (value: Value | undefined): string => {
  if (value === undefined) return '?';
  if (value === null) return 'nothing';
  const text = toCanonicalJson(value);
  return text.length > SHOWN_MAX ? `${text.slice(0, SHOWN_MAX)}… (${text.length} characters)` : text;
};

/** Numbers values in order of first appearance: equal values get equal numbers. */
export class Interner {
  /** Each number plus one, by small integer. Histories mostly count their values up, and a Map is far slower. */
  private smallIntegers = new Int32Array(0);
  private readonly primitives = new Map<Value, number>();
  private readonly structures = new Map<string, number>();
  size = 0;

  idOf(value: Value): number {
    if (typeof value === 'number' && value >>> 0 === value) return this.internInteger(value);
    if (typeof value === 'object' && value !== null) return this.intern(this.structures, toCanonicalJson(value));
    return this.intern(this.primitives, value);
  }

  private internInteger(value: number): number {
    // The table must not be much larger than the history. A value that went to the Map stays there.
    if (value >= this.smallIntegers.length) {
      if (value > 8 * (this.size + 8)) return this.intern(this.primitives, value);
      const grown = new Int32Array(2 * value + 16);
      grown.set(this.smallIntegers);
      this.smallIntegers = grown;
    }
    this.smallIntegers[value] ||= 1 + (this.primitives.get(value) ?? this.size++);
    return this.smallIntegers[value]! - 1;
  }

  private intern<K>(numbers: Map<K, number>, value: K): number {
    let id = numbers.get(value);
    if (id === undefined) {
      requireJson(value);
      id = this.size++;
      numbers.set(value, id);
    }
    return id;
  }
}
