/** Turns the arguments of a recorded call into the operation's key and value. */

import { isUtf8 } from 'node:buffer';
import { isBoundName, isLimitName, isRangeOptionName } from '../history/conventions/range-fields.ts';
import { operationTraitsOf } from '../history/declarations/built-in.ts';
import { actsOn, declaresRole, isCompareAndSet } from '../history/declarations/questions.ts';
import { encodeBigInt } from '../history/large-integers.ts';
import { isRecord, type Json } from '../history/operation.ts';

/** An argument as it was at the call. It has no `json` if JSON cannot hold it. */
export interface RecordedArgument {
  readonly type: string;
  readonly json?: Json;
}

/** Operations with one argument after the key, such as write, contains and inc. */
const takesAtMostOne = declaresRole('puts', 'asks', 'counts');
/** Operations without one, such as read and dequeue. */
const takesNone = declaresRole('reads', 'takes');

/**
 * The text that stands for a key: null if there is no key, and undefined if different keys would look the same. Keys
 * count by value, as most stores see them, so 1, 1n, "1" and a Buffer that holds "1" are one key.
 */
export function formatKey(key: unknown): string | null | undefined {
  try {
    if (key === undefined) return null;
    const plain = normalizeKey(key);
    return typeof plain === 'object' ? JSON.stringify(plain) : String(plain);
  } catch {
    return undefined;
  }
}

/** Throws for a function, a symbol, a cycle, and an instance that shows nothing of its contents, such as a Map. */
function normalizeKey(key: unknown): Json {
  if (typeof key === 'string' || typeof key === 'boolean' || Number.isFinite(key)) return key as Json;
  if (typeof key === 'function' || typeof key === 'symbol') throw new TypeError();
  if (typeof key !== 'object' || key === null) return key === null ? null : String(key);
  if (key instanceof Uint8Array) return isUtf8(key) ? Buffer.from(key).toString() : { bytes: [...key] };
  if (key instanceof Date) return key.toJSON();
  if (Array.isArray(key)) return key.map(normalizeKey);
  // A class that overrides `toString`, such as URL or ObjectId.
  if (typeof key.toString === 'function' && String(key) !== Object.prototype.toString.call(key)) return String(key);
  const fields = Object.entries(key).sort(([a], [b]) => (a < b ? -1 : 1));
  if (fields.length === 0 && (key.constructor?.name ?? 'Object') !== 'Object') throw new TypeError();
  return Object.fromEntries(fields.flatMap(([name, part]) => (part === undefined ? [] : [[name, normalizeKey(part)]])));
}

export function throwUnrecordableKey(f: string): never {
  throw new TypeError(
    `${f} was called with a key that cannot be recorded: use a string, a number, bytes, a list or a plain object`,
  );
}

/** A small BigInt is left for JSON to refuse: the model would get a number, which equals no BigInt. */
const encodeLargeBigInt = (name: string, part: unknown): unknown =>
  typeof part === 'bigint' && !Number.isSafeInteger(Number(part)) ? encodeBigInt(name, part) : part;

export function snapshotArgument(argument: unknown): RecordedArgument {
  const type = typeof argument;
  try {
    return { type, json: JSON.parse(JSON.stringify(argument ?? null, encodeLargeBigInt)) as Json };
  } catch {
    return { type };
  }
}

/**
 * Builds an operation's value from the arguments after the key. A user's model gets them all. The built-in models
 * ignore a trailing options object, as in `write(key, value, { timeout })`.
 */
export function buildCallValue(f: string, args: readonly RecordedArgument[], isUserModel: boolean): Json {
  if (!isUserModel && operationTraitsOf({ f }).argument === 'end' && args.length === 2) {
    const limit = findLimit(f, args[1]?.json ?? null);
    if (limit !== null) return [buildCallValue(f, args.slice(0, 1), false), limit];
  }
  const count = isUserModel ? args.length : countModelArguments(f, args.length);
  const extra = args.slice(count).find(({ type }) => type !== 'object' && type !== 'undefined');
  if (extra !== undefined)
    throw new TypeError(
      `${f} was called with an extra ${extra.type}, which the model does not know: pass it inside the method that you record`,
    );
  const values = args.slice(0, count).map(({ type, json }) => {
    if (json === undefined)
      throw new TypeError(
        `${f} was called with an argument (${type}) that is not a JSON value; for a BigInt below 2^53, pass Number(x)`,
      );
    return json;
  });
  return values.length > 1 ? values : (values[0] ?? null);
}

/** The limit of a range, as in `scan(from, to, 10)` or `scan(from, to, { limit: 10 })`. Null if there is none. */
function findLimit(f: string, argument: Json): Json {
  const options = Object.entries(isRecord(argument) ? argument : {});
  const limit = options.find(([name]) => isLimitName(name));
  const unknown = options.find(
    ([name, value]) => value && name !== limit?.[0] && (isRangeOptionName(name) || isBoundName(name)),
  );
  if (unknown !== undefined)
    throw new TypeError(`${f} was called with the option "${unknown[0]}", which the model does not know`);
  return typeof argument === 'number' ? argument : (limit?.[1] ?? null);
}

/** How many arguments after the key the built-in models expect for `f`. */
function countModelArguments(f: string, actualCount: number): number {
  if (isCompareAndSet({ f })) return 2;
  if (operationTraitsOf({ f }).spreads) return actualCount;
  if (takesAtMostOne({ f }) || actsOn({ f }, 'set')) return 1;
  return takesNone({ f }) ? 0 : actualCount;
}
