/**
 * Pads the values of registers to a spec's `valueBytes` on their way to the store, and restores them on the way back.
 * The store then fills its logs and tables, while the history keeps its small numbers.
 */

import { createHash } from 'node:crypto';
import { operationTraitsOf } from '../../history/declarations/built-in.ts';
import { replaceInAnswer, replaceInArgument } from '../../history/declarations/keys-and-values.ts';
import type { Invocation, Json } from '../../history/operation.ts';
import { truncate } from '../../runtime/text.ts';
import type { ClientAnswer, Connection } from '../../systems/running-system.ts';
import type { World } from '../../world/world.ts';
import { workloadOf } from '../spec/definitions.ts';
import type { CompleteSpec } from '../spec/schema.ts';

/** Errors and the results of changes may quote a value. */
const QUOTED_VALUE = /(v\d+_)[\w-]{40,}/g;

/** Undefined if the trial's values are plain. */
export const paddedBytesOf = (spec: CompleteSpec): number | undefined =>
  spec.valueBytes !== undefined && spec.largeValues !== false && workloadOf(spec).traits.isRegister
    ? spec.valueBytes
    : undefined;

export const withPlainValues = ({ valueBytes: _, ...spec }: CompleteSpec): CompleteSpec => spec;

/** The filler hardly compresses, needs no escaping, and differs for each key and value. */
export function padValue(key: string | null, value: number, bytes: number): string {
  const filler = createHash('shake256', { outputLength: Math.ceil(0.75 * bytes) }).update(`${key} ${value}`);
  return `v${value}_${filler.digest('base64url')}`.slice(0, bytes);
}

/** Anything but null and an intact padded value becomes a text, which no client has written. */
export function restoreValue(key: string | null, found: Json, bytes: number): number | string | null {
  if (found === null) return null;
  const digits = typeof found === 'string' ? /^v(\d{1,15})_/.exec(found)?.[1] : undefined;
  if (typeof found !== 'string' || digits === undefined) return `damaged: ${truncate(JSON.stringify(found), 30)}`;
  const expected = padValue(key, Number(digits), bytes);
  if (found === expected) return Number(digits);
  let offset = 0;
  while (found[offset] === expected[offset]) offset++;
  return `${digits}, ${offset === found.length ? 'cut off' : 'damaged'} at byte ${offset}`;
}

export function withPaddedValues(connection: Connection, bytes: number, world: World): Connection {
  const isDown = (node: string) =>
    world.nodes.includes(node) && ['killed', 'starting'].includes(world.view(node).state);
  const restoreAnswer = (invocation: Invocation, answer: ClientAnswer): ClientAnswer => {
    if (operationTraitsOf(invocation).answer === undefined || answer.outcome !== 'ok')
      return JSON.parse(JSON.stringify(answer).replace(QUOTED_VALUE, '$1…'));
    const result = replaceInAnswer(invocation, answer.result, {
      value: (found, key) => restoreValue(key, found, bytes),
    });
    // A client that reads until the connection closes takes half an answer for a whole one. Stored damage shows again.
    if (typeof result === 'string' && isDown(answer.node))
      return { ...answer, outcome: 'info', result: null, error: `the node crashed while it answered (${result})` };
    return { ...answer, result };
  };
  return {
    open: (timeoutNs, done) => connection.open(timeoutNs, done),
    close: () => connection.close(),
    invoke(invocation, timeoutNs, done, late) {
      const pad = (plain: Json, key: string | null): Json =>
        typeof plain === 'number' ? padValue(key, plain, bytes) : plain;
      connection.invoke(
        { ...invocation, value: replaceInArgument(invocation, { value: pad }) },
        timeoutNs,
        (answer) => done(restoreAnswer(invocation, answer)),
        (answer) => late?.(restoreAnswer(invocation, answer)),
      );
    },
  };
}
