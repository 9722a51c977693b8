/** What a correct store answers. The state of a key is null until its first change. */

import type { Invocation, Json } from '../../../history/operation.ts';
import type { Workload } from '../case.ts';
import { applyToFeed, isFeedRequest, withInventedEvent } from './feed.ts';
import { applyToLease } from './lease.ts';
import { applyToMap, isMapRequest } from './ordered-map.ts';

export const METHODS: Readonly<Record<Workload, readonly string[]>> = {
  register: ['read', 'write', 'cas'],
  set: ['read', 'add'],
  counter: ['read', 'inc'],
  queue: ['enqueue', 'dequeue'],
  log: ['append', 'poll'],
  kv: ['get', 'append'],
  'g-set': ['read', 'add'],
  'unique-ids': ['generate'],
  'list-append': ['txn'],
  lease: ['acquire', 'release'],
  watch: ['write', 'watch'],
  scan: ['write', 'scan'],
};

/** No workload writes these. */
export const INVENTED = -777;
export const GARBAGE = { corrupt: true };

export type TransactionStep = [f: string, key: string, value: Json];
type Applied = readonly [state: Json, result: Json];

export const listIn = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? value : []);

/** Whether the operation returns values that others have stored. */
export const showsData = (f: string): boolean => ['read', 'get', 'poll', 'dequeue', 'watch', 'scan', 'txn'].includes(f);

export function apply(state: Json, request: Invocation): Applied {
  const { f, key, value } = request;
  const list = listIn(state);
  if (isFeedRequest(request)) return applyToFeed(list, request);
  if (isMapRequest(request)) return applyToMap(state, request);
  switch (f) {
    case 'read':
    case 'get':
      return [state, key === null ? list : state];
    case 'write':
      return [value, null];
    case 'delete':
      return [null, null];
    case 'cas': {
      const [from = null, to = null] = listIn(value);
      return from === state ? [to, true] : [state, false];
    }
    case 'add':
      return [list.includes(value) ? list : [...list, value], null];
    case 'inc':
      return [Number(state) + Number(value), null];
    case 'enqueue':
      return [[...list, value], null];
    case 'dequeue':
      return list.length === 0 ? [state, null] : [list.slice(1), list[0] ?? null];
    case 'append': {
      if (typeof value !== 'string') return [[...list, value], list.length];
      const text = `${state ?? ''}${value}`;
      return [text, text];
    }
    case 'poll':
      return [state, [...list.entries()].slice(Number(value))];
    case 'generate':
      return [Number(state) + 1, Number(state) + 1];
    case 'acquire':
    case 'release':
      return applyToLease(state, request);
    case 'txn':
      return transact(state, value as TransactionStep[]);
    default:
      throw new Error(`unknown operation "${f}"`);
  }
}

/** A transaction has no key of its own, so its state holds all lists. */
function transact(state: Json, steps: readonly TransactionStep[]): Applied {
  const lists = { ...(state as { [key: string]: Json } | null) };
  const result = steps.map(([f, key, value]) => {
    if (f === 'r') return [f, key, lists[key] ?? null];
    lists[key] = [...listIn(lists[key]), value];
    return [f, key, value];
  });
  return [steps.every(([f]) => f === 'r') ? state : lists, result];
}

/** A state of the same form, with a value that nobody wrote. */
export function withInvented(state: Json): Json {
  if (state === null) return null;
  if (Array.isArray(listIn(state)[0])) return withInventedEvent(listIn(state), INVENTED);
  if (typeof state === 'string') return `${INVENTED} ${state}`;
  if (typeof state !== 'object') return INVENTED;
  if (Array.isArray(state)) return [INVENTED, ...state.slice(1)];
  return Object.fromEntries(Object.entries(state).map(([key, list]) => [key, withInvented(list)]));
}

/** The workload that an operation gives away. A `read` gives away none. */
export function workloadOf({ f, key, value }: Invocation): Workload | null {
  if (f === 'read') return null;
  if (isFeedRequest({ key })) return 'watch';
  if (isMapRequest({ key })) return 'scan';
  if (f === 'add') return key === null ? 'g-set' : 'set';
  if (f === 'append') return typeof value === 'string' ? 'kv' : 'log';
  return (Object.keys(METHODS) as Workload[]).find((workload) => METHODS[workload].includes(f)) ?? null;
}
