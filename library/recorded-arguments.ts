/** Turns the arguments of a recorded call into the operation's key and value. */

import { isUtf8 } from 'node:buffer';
import type { Json } from '../history/operation.ts';
import { hasRole } from '../history/operation-names.ts';

/** An argument as it was at the call. It has no `json` if JSON cannot hold it. */
export interface Argument {
  readonly type: string;
  readonly json?: Json;
}

const takesAtMostOne = hasRole('puts', 'asks', 'counts');
const takesNone = hasRole('reads', 'takes');

/**
 * The text that stands for a key: null if there is no key, and undefined if different keys would look the same. Keys
 * count by value, as most stores see them, so 1, 1n, "1" and a Buffer that holds "1" are one key.
 */
export function keyOf(key: unknown): string | null | undefined {
  try {
    if (key === undefined) return null;
    const plain = plainKey(key);
    return typeof plain === 'object' ? JSON.stringify(plain) : String(plain);
  } catch {
    return undefined;
  }
}

/** Throws for a function, a symbol, a cycle, and an instance that shows nothing of its contents, such as a Map. */
function plainKey(key: unknown): Json {
  if (typeof key === 'string' || typeof key === 'boolean' || Number.isFinite(key)) return key as Json;
  if (typeof key === 'function' || typeof key === 'symbol') throw new TypeError();
  if (typeof key !== 'object' || key === null) return key === null ? null : String(key);
  if (key instanceof Uint8Array) return isUtf8(key) ? Buffer.from(key).toString() : { bytes: [...key] };
  if (key instanceof Date) return key.toJSON();
  if (Array.isArray(key)) return key.map(plainKey);
  // A class with a text of its own, such as URL or ObjectId.
  if (typeof key.toString === 'function' && String(key) !== Object.prototype.toString.call(key)) return String(key);
  const fields = Object.entries(key).sort(([a], [b]) => (a < b ? -1 : 1));
  if (fields.length === 0 && (key.constructor?.name ?? 'Object') !== 'Object') throw new TypeError();
  return Object.fromEntries(fields.flatMap(([name, part]) => (part === undefined ? [] : [[name, plainKey(part)]])));
}

export function refuseKey(f: string): never {
  throw new TypeError(
    `${f} was called with a key that cannot be recorded: use a string, a number, bytes, a list or a plain object`,
  );
}

export function copied(argument: unknown): Argument {
  const type = typeof argument;
  try {
    return { type, json: JSON.parse(JSON.stringify(argument ?? null)) as Json };
  } catch {
    return { type };
  }
}

/**
 * A user's model gets all arguments. The built-in models ignore a further object, as in `write(key, value, { timeout
 * })`.
 */
export function valueOfCall(f: string, given: readonly Argument[], isOwnModel: boolean): Json {
  const count = isOwnModel ? given.length : countFor(f, given.length);
  const extra = given.slice(count).find(({ type }) => type !== 'object' && type !== 'undefined');
  if (extra !== undefined)
    throw new TypeError(
      `${f} was called with an extra ${extra.type}, which the model does not know: pass it inside the method that you record`,
    );
  const values = given.slice(0, count).map(({ type, json }) => {
    if (json === undefined) throw new TypeError(`${f} was called with an argument (${type}) that is not a JSON value`);
    return json;
  });
  return values.length > 1 ? values : (values[0] ?? null);
}

function countFor(f: string, given: number): number {
  if (f === 'cas') return 2;
  if (takesAtMostOne(f) || f === 'remove') return 1;
  return takesNone(f) ? 0 : given;
}
