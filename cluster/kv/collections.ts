/**
 * Sets, queues, counters and locks in the key-value machine. Each is the value of one key, and each command reads and
 * changes it in one step, so that clients need no retries of their own.
 */

import type { Json } from '../../history/operation.ts';

export type CollectionStep =
  /** Adds an element to a set, which is stored as a list. */
  | { readonly f: 'add'; readonly key: string; readonly value: Json }
  /** Adds to a number and returns the sum. */
  | { readonly f: 'increment'; readonly key: string; readonly value: number }
  | { readonly f: 'enqueue'; readonly key: string; readonly value: Json }
  /** Removes and returns the first element of a queue; null if it is empty. */
  | { readonly f: 'dequeue'; readonly key: string }
  /** `value` names the owner. Returns a fencing token, higher than all before it; false if the lock is held. */
  | { readonly f: 'acquire'; readonly key: string; readonly value: string }
  /** Returns false if that owner does not hold the lock. */
  | { readonly f: 'release'; readonly key: string; readonly value: string };

/** A lock as it is stored: free if nobody owns it. */
interface Lock {
  readonly owner: string | null;
  /** The last owner's fencing token. */
  readonly token: number;
}

/** The key's new value, and the result for the client. */
export interface CollectionChange {
  readonly value: Json;
  readonly result: Json;
}

/** Applies a command to a key's value. Returns an error message if the command does not apply to that value. */
export function changeCollection(old: Json, step: CollectionStep): CollectionChange | string {
  switch (step.f) {
    case 'increment': {
      if (old !== null && typeof old !== 'number') return 'its value is not a number';
      const sum = (old ?? 0) + step.value;
      return Number.isSafeInteger(sum) ? { value: sum, result: sum } : 'the number would be too large to be exact';
    }
    case 'acquire':
    case 'release':
      return changeLock(old, step);
    default:
      return old === null || Array.isArray(old) ? changeList(old ?? [], step) : 'its value is not a list';
  }
}

function changeList(
  old: readonly Json[],
  step: Extract<CollectionStep, { f: 'add' | 'enqueue' | 'dequeue' }>,
): CollectionChange {
  switch (step.f) {
    case 'add': {
      const element = JSON.stringify(step.value);
      const isPresent = old.some((other) => JSON.stringify(other) === element);
      return { value: isPresent ? old : [...old, step.value], result: null };
    }
    case 'enqueue':
      return { value: [...old, step.value], result: null };
    case 'dequeue':
      return { value: old.slice(1), result: old[0] ?? null };
  }
}

function changeLock(
  old: Json,
  { f, value: owner }: Extract<CollectionStep, { f: 'acquire' | 'release' }>,
): CollectionChange | string {
  const lock = old === null ? { owner: null, token: 0 } : parseLock(old);
  if (lock === null) return 'its value is not a lock';
  const { token } = lock;
  const isPossible = lock.owner === (f === 'acquire' ? null : owner);
  if (!isPossible) return { value: old, result: false };
  return f === 'acquire'
    ? { value: { owner, token: token + 1 }, result: token + 1 }
    : { value: { owner: null, token }, result: true };
}

function parseLock(value: Json): Lock | null {
  const lock = value as Partial<Lock>;
  return typeof lock.token === 'number' && (typeof lock.owner === 'string' || lock.owner === null)
    ? (lock as Lock)
    : null;
}
