/** Commands on both sides of the bounds that no setting changes. They have keys of their own, and change nothing. */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../history/operation.ts';
import type { KvCommand } from '../kv/command.ts';
import type { ClientRequest } from '../replica/client-protocol.ts';
import { KEY_LENGTH_MAX, TXN_STEPS_MAX, VALUE_DEPTH_MAX } from '../replica/requests.ts';

const KEY = 'bounds';

const nested = (depth: number): Json => {
  if (depth === 0) return 0;
  return depth % 2 === 0 ? [nested(depth - 1)] : { in: nested(depth - 1) };
};

const exceedingBy = (excess: number): readonly KvCommand[] => [
  { f: 'delete', key: KEY.padEnd(KEY_LENGTH_MAX + excess, '.') },
  { f: 'cas', key: KEY, expected: nested(VALUE_DEPTH_MAX + excess), value: 0 },
  { f: 'txn', steps: Array.from({ length: TXN_STEPS_MAX + excess }, () => ({ f: 'delete', key: KEY })) },
];

export const AT_BOUNDS = exceedingBy(0);
export const BEYOND_BOUNDS = exceedingBy(1);

export function asksOneOf(commands: readonly KvCommand[], request: ClientRequest): boolean {
  if (request.kind !== 'command') return false;
  const { command } = request;
  // This runs for every answer, and nearly all have other keys.
  const key = command.f === 'txn' ? command.steps[0]?.key : command.key;
  return String(key).startsWith(KEY) && commands.some((one) => isDeepStrictEqual(one, command));
}
