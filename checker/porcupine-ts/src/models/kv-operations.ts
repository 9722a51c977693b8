/** The operations of the kv model, and their outputs. */

import type { Value } from '../model.ts';

export type KvStep =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'put'; readonly key: string; readonly value: Value }
  | { readonly f: 'cas'; readonly key: string; readonly expected: Value; readonly value: Value }
  | { readonly f: 'append'; readonly key: string; readonly value: string }
  | { readonly f: 'delete'; readonly key: string };

export type KvInput = KvStep | { readonly f: 'txn'; readonly steps: readonly KvStep[] };

/**
 * get: the value. cas: true, or false if it is known not to have matched. append: the new value, or null if the system
 * does not return it. put, delete: ignored. txn: the list of its steps' outputs, or "aborted" if a cas in it did not
 * match, in which case no step took effect.
 */
export type KvOutput = Value;
