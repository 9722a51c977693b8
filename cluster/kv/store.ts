/**
 * The keys and values of the key-value machine, and what each command does to them. Deterministic: the same commands in
 * the same order give the same state and the same answers on every node.
 *
 * A key whose value is null is the same as one that was never written: both read as null, both match a cas that expects
 * null. So null is not stored, and equal observable states are equal states.
 */

import type { Json } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { changeCollection } from './collections.ts';
import type { KvCommand, KvResult } from './command.ts';
import { type RecordHash, SetHash } from './state-hash.ts';

export type KvStep = Exclude<KvCommand, { readonly f: 'txn' }>;

/** The result of a txn in which a cas did not match: none of its steps took effect. */
export const ABORTED = 'aborted';

/** The longest string that an append may produce, in UTF-16 code units. It is a constant so that all nodes agree. */
export const APPENDED_LENGTH_MAX = 1 << 20;

/** The outcome of a command, the same on every node. A rejected command changes nothing. */
export type KvOutcome =
  | { readonly done: true; readonly result: KvResult }
  | { readonly done: false; readonly error: 'bad-request' | 'too-large'; readonly message: string };

interface StoredValue {
  readonly value: Json;
  readonly hash: RecordHash;
}

/** A key's previous value, for rollback. */
interface Undo {
  readonly key: string;
  readonly value: Json;
}

export class KvStore {
  readonly #values = new Map<string, StoredValue>();
  readonly #hash = new SetHash();

  /** The value of a key; null if it has none. */
  get(key: string): Json {
    return this.#values.get(key)?.value ?? null;
  }

  scan(from: string, end: string): [string, Json][] {
    const keys = [...this.#values.keys()].filter((key) => key >= from && key < end).sort();
    return keys.map((key) => [key, this.get(key)]);
  }

  get size(): number {
    return this.#values.size;
  }

  /** Executes one command atomically. */
  execute(command: KvCommand): KvOutcome {
    return command.f === 'txn' ? this.#executeTransaction(command.steps, []) : this.#executeStep(command, null);
  }

  /** The result `execute` would return now, without changing the state. */
  preview(command: KvCommand): KvOutcome {
    const undo: Undo[] = [];
    const outcome =
      command.f === 'txn' ? this.#executeTransaction(command.steps, undo) : this.#executeStep(command, undo);
    this.#rollBack(undo);
    return outcome;
  }

  /** Lists the keys and values in an order that depends only on the current state. */
  entries(): [string, Json][] {
    const keys = [...this.#values.keys()].sort();
    return keys.map((key) => [key, this.get(key)]);
  }

  /** Sets a key while restoring a snapshot. */
  load(key: string, value: Json): void {
    this.#set(key, value, null);
  }

  hash(): number {
    return this.#hash.value();
  }

  /** Records its changes in `undo`, which is empty after a rollback. */
  #executeTransaction(steps: readonly KvStep[], undo: Undo[]): KvOutcome {
    const results: KvResult[] = [];
    for (const step of steps) {
      const outcome = this.#executeStep(step, undo);
      if (!outcome.done || (step.f === 'cas' && outcome.result === false)) {
        this.#rollBack(undo);
        return outcome.done ? { done: true, result: ABORTED } : outcome;
      }
      results.push(outcome.result);
    }
    return { done: true, result: results };
  }

  #rollBack(undo: Undo[]): void {
    for (let change = undo.pop(); change !== undefined; change = undo.pop()) this.#set(change.key, change.value, null);
  }

  #executeStep(step: KvStep, undo: Undo[] | null): KvOutcome {
    switch (step.f) {
      case 'get':
        return { done: true, result: this.get(step.key) };
      case 'scan':
        return { done: true, result: this.scan(step.key, step.end) };
      case 'put':
        this.#set(step.key, step.value, undo);
        return { done: true, result: null };
      case 'cas': {
        const matches = sameJson(this.get(step.key), step.expected);
        if (matches) this.#set(step.key, step.value, undo);
        return { done: true, result: matches };
      }
      case 'append':
        return this.#append(step.key, step.value, undo);
      case 'delete':
        this.#set(step.key, null, undo);
        return { done: true, result: null };
      default: {
        const old = this.get(step.key);
        const change = changeCollection(old, step);
        if (typeof change === 'string')
          return { done: false, error: 'bad-request', message: `${step.f} on ${formatKey(step.key)}: ${change}` };
        if (change.value !== old) this.#set(step.key, change.value, undo);
        return { done: true, result: change.result };
      }
    }
  }

  #append(key: string, suffix: string, undo: Undo[] | null): KvOutcome {
    const old = this.get(key) ?? '';
    if (typeof old !== 'string') {
      return { done: false, error: 'bad-request', message: `append to ${formatKey(key)}: its value is not a string` };
    }
    if (old.length + suffix.length > APPENDED_LENGTH_MAX) {
      const message = `append to ${formatKey(key)}: the value would be longer than ${APPENDED_LENGTH_MAX} characters`;
      return { done: false, error: 'too-large', message };
    }
    const value = old + suffix;
    this.#set(key, value, undo);
    return { done: true, result: value };
  }

  #set(key: string, value: Json, undo: Undo[] | null): void {
    const old = this.#values.get(key);
    undo?.push({ key, value: old?.value ?? null });
    if (old !== undefined) this.#hash.remove(old.hash);
    if (value === null) this.#values.delete(key);
    else this.#values.set(key, { value, hash: this.#hash.add([key, value]) });
  }
}

function formatKey(key: string): string {
  return JSON.stringify(key.length > 60 ? `${key.slice(0, 60)}…` : key);
}
