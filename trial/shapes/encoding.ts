/**
 * Lengthens keys and values on their way to the store, and restores them on the way back. A key gets a prefix. That of
 * a workload's keys is always the same, so they keep their order, and ranges keep their meaning. A number becomes a
 * text. Neither needs escaping in a URL or a shell.
 */

import { createHash } from 'node:crypto';
import { operationTraitsOf } from '../../history/declarations/built-in.ts';
import { replaceInAnswer, replaceInArgument } from '../../history/declarations/keys-and-values.ts';
import type { Invocation, Json } from '../../history/operation.ts';
import { truncate } from '../../runtime/text.ts';
import type { ClientAnswer, Connection } from '../../systems/running-system.ts';
import { groupOfKey } from '../../workload/rotating-keys.ts';
import type { World } from '../../world/world.ts';
import { SHORTEST_VALUE_BYTES, type Shapes } from '../spec/shapes.ts';
import type { Lengths } from './limits.ts';
import { lengthsOf } from './shapes.ts';

/** Under a key with lengths of its own, the values from here on become the shortest texts. */
export const FIRST_SHORT_VALUE = 100_000;

/** Errors and the results of changes may quote a key or a value. */
const QUOTED_VALUE = /(v\d+_)[\w-]{40,}/g;
const QUOTED_PREFIX = /x{12,}/g;

/** A user's workload may write other values too, which are sent as they are. */
export const isPaddable = (value: Json): value is number => typeof value === 'number' && /^\d{1,15}$/.test(`${value}`);

/** The filler hardly compresses, and differs for each key and value. */
export function padValue(key: string | null, value: number | string, bytes: number): string {
  const filler = createHash('shake256', { outputLength: Math.ceil(0.75 * bytes) }).update(`${key} ${value}`);
  return `v${value}_${filler.digest('base64url')}`.slice(0, bytes);
}

export class DataEncoding {
  /** The preflight reduces them to what the client does not refuse. */
  shapes: Shapes;
  /** By group of keys: the lengths that hold in place of the shapes. */
  readonly pinned = new Map<string, Lengths>();
  /** Each key that is used meanwhile stays plain for good. */
  pinsPlainKeys = false;
  /** Such a workload may have any keys and values, and may move a value to another key. */
  readonly isForUserWorkload: boolean;
  /** By the start of each padded value: its key. It is kept only where long keys could be confused. */
  readonly #owners = new Map<string, string | null>();

  constructor(shapes: Shapes, isForUserWorkload = false) {
    this.isForUserWorkload = isForUserWorkload;
    this.shapes = shapes;
  }

  lengthsOf(key: string | null, value?: number): Lengths {
    const group = groupOfKey(key ?? '');
    if (this.pinsPlainKeys) this.pinned.set(group, {});
    const pinned = this.pinned.get(group);
    if (pinned?.valueBytes && (value ?? 0) >= FIRST_SHORT_VALUE) return { ...pinned, valueBytes: SHORTEST_VALUE_BYTES };
    const lengths = pinned ?? lengthsOf(this.shapes, key, value);
    return this.isForUserWorkload
      ? { ...lengths, valueBytes: lengthsOf(this.shapes, null, value).valueBytes }
      : lengths;
  }

  encodeKey(key: string): string {
    return key.padStart(this.lengthsOf(key).keyBytes ?? 0, 'x');
  }

  /** Anything but an intact key becomes a text, which no client has used. */
  decodeKey(found: string): string {
    const key = this.isForUserWorkload ? found.slice(this.shapes.keyPrefixBytes) : found.replace(/^x+/, '');
    if (this.encodeKey(key) === found) return key;
    return `damaged key of ${found.length} bytes: ${truncate(found.replace(QUOTED_PREFIX, 'x…'), 30)}`;
  }

  encodeValue(key: string | null, value: Json): Json {
    if (!isPaddable(value)) return value;
    const { keyBytes, valueBytes } = this.lengthsOf(key, value);
    if (valueBytes === undefined) return value;
    const padded = this.#pad(key, value, valueBytes);
    if (keyBytes !== undefined && !this.isForUserWorkload) this.#owners.set(padded.slice(0, SHORTEST_VALUE_BYTES), key);
    return padded;
  }

  /** Anything but null and an intact value becomes a text, which no client has written. */
  decodeValue(key: string | null, found: Json): Json {
    if (found === null) return null;
    const digits = typeof found === 'string' ? /^v(\d{1,15})_/.exec(found)?.[1] : undefined;
    const { valueBytes } = this.lengthsOf(key, Number(digits ?? 0));
    if (this.isForUserWorkload && (digits === undefined || valueBytes === undefined)) return found;
    if (typeof found !== 'string' || digits === undefined)
      return valueBytes === undefined ? found : `damaged: ${truncate(JSON.stringify(found), 30)}`;
    const expected = valueBytes === undefined ? '' : this.#pad(key, Number(digits), valueBytes);
    if (found === expected) return Number(digits);
    const owner = this.#owners.get(found.slice(0, SHORTEST_VALUE_BYTES)) ?? key;
    if (owner !== key) return `${digits}, the value of ${owner}`;
    let offset = 0;
    while (found[offset] === expected[offset]) offset++;
    return `${digits}, ${offset === found.length ? 'cut off' : 'damaged'} at byte ${offset}`;
  }

  /** A user's operation may compare values, so their texts sort like the numbers. */
  #pad(key: string | null, value: number, bytes: number): string {
    return this.isForUserWorkload ? padValue(null, `${value}`.padStart(15, '0'), bytes) : padValue(key, value, bytes);
  }
}

export function withEncoding(connection: Connection, encoding: DataEncoding, world: World): Connection {
  const isDown = (node: string) =>
    world.nodes.includes(node) && ['killed', 'starting'].includes(world.view(node).state);
  const decodeAnswer = (invocation: Invocation, answer: ClientAnswer): ClientAnswer => {
    if (operationTraitsOf(invocation).answer === undefined || answer.outcome !== 'ok')
      return JSON.parse(JSON.stringify(answer).replace(QUOTED_VALUE, '$1…').replace(QUOTED_PREFIX, 'x…'));
    // A value's filler depends on its plain key, so the keys come first.
    const withPlainKeys = replaceInAnswer(invocation, answer.result, { key: (found) => encoding.decodeKey(found) });
    const result = replaceInAnswer(invocation, withPlainKeys, {
      value: (found, key) => encoding.decodeValue(key, found),
    });
    // A client that reads until the connection closes takes half an answer for a whole one. Stored damage shows again.
    if (typeof result === 'string' && result !== answer.result && isDown(answer.redirectedTo ?? answer.node))
      return { ...answer, outcome: 'info', result: null, error: `the node crashed while it answered (${result})` };
    return { ...answer, result };
  };
  return {
    open: (timeoutNs, done) => connection.open(timeoutNs, done),
    close: () => connection.close(),
    invoke(invocation, timeoutNs, done, late) {
      const key = invocation.key === null ? null : encoding.encodeKey(invocation.key);
      const value = replaceInArgument(invocation, {
        key: (plain) => encoding.encodeKey(plain),
        value: (plain, owner) => encoding.encodeValue(owner, plain),
      });
      connection.invoke(
        { ...invocation, key, value },
        timeoutNs,
        (answer) => done(decodeAnswer(invocation, answer)),
        (answer) => late?.(decodeAnswer(invocation, answer)),
      );
    },
  };
}
