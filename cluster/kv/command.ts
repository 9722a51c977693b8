/** Commands and results of the replicated state machine. */

import type { Json } from '../../history/operation.ts';
import type { CollectionStep } from './collections.ts';

/** One step on the key-value machine. Values are any JSON; a key that was never written reads as null. */
export type KvCommand =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: Json }
  | { readonly f: 'cas'; readonly key: string; readonly expected: Json; readonly value: Json }
  | { readonly f: 'append'; readonly key: string; readonly value: string }
  | { readonly f: 'delete'; readonly key: string }
  | CollectionStep
  | { readonly f: 'txn'; readonly steps: readonly Exclude<KvCommand, { readonly f: 'txn' }>[] };

/**
 * The result of a command. get: the value; put, delete: null; cas: true, or false when the expected value did not match; append: the new
 * value; sets, queues, counters and locks: kv/collections.ts; txn: the list of its steps' results (all or nothing: `aborted` if a cas in it
 * did not match).
 */
export type KvResult = Json;
