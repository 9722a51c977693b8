/**
 * Commands exactly at, and just beyond, the replica's fixed bounds: key length, nesting depth and steps in a
 * transaction. systems/raft/padding.ts sends them, and limits.ts checks that a node refuses only those beyond the
 * bounds. They use keys that no workload uses, and change nothing.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Json } from '../../history/operation.ts';
import type { KvCommand } from '../kv/command.ts';
import type { ClientRequest } from '../replica/client-protocol.ts';
import { KEY_LENGTH_MAX, TXN_STEPS_MAX, VALUE_DEPTH_MAX } from '../replica/requests.ts';

const KEY = 'bounds';

const buildNestedValue = (depth: number): Json => {
  if (depth === 0) return 0;
  return depth % 2 === 0 ? [buildNestedValue(depth - 1)] : { in: buildNestedValue(depth - 1) };
};

const buildCommandsExceedingBy = (excess: number): readonly KvCommand[] => [
  { f: 'delete', key: KEY.padEnd(KEY_LENGTH_MAX + excess, '.') },
  { f: 'cas', key: KEY, expected: buildNestedValue(VALUE_DEPTH_MAX + excess), value: 0 },
  { f: 'txn', steps: Array.from({ length: TXN_STEPS_MAX + excess }, () => ({ f: 'delete', key: KEY })) },
];

export const COMMANDS_AT_BOUNDS = buildCommandsExceedingBy(0);
export const COMMANDS_BEYOND_BOUNDS = buildCommandsExceedingBy(1);

export function isRequestForAny(commands: readonly KvCommand[], request: ClientRequest): boolean {
  if (request.kind !== 'command') return false;
  const { command } = request;
  // This runs for every answer, and nearly all have other keys.
  const key = command.f === 'txn' ? command.steps[0]?.key : command.key;
  return String(key).startsWith(KEY) && commands.some((candidate) => isDeepStrictEqual(candidate, command));
}
