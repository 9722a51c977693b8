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
  | { readonly f: 'scan'; readonly key: string; readonly end: string }
  | CollectionStep
  | { readonly f: 'txn'; readonly steps: readonly Exclude<KvCommand, { readonly f: 'txn' }>[] };

/**
 * The result of a command. A get returns the value, an append the new value, and a cas whether it matched. Put and
 * delete return null. A scan returns the `[key, value]` pairs from its key on, without its end, in ascending order.
 * A txn returns its steps' results, or `aborted` if a cas in it did not match, in which case no step takes effect.
 * For sets, queues, counters and locks, see kv/collections.ts.
 */
export type KvResult = Json;
