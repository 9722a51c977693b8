/** A correct sequential store for each model, with the calls that its clients make. */

import type { Json } from '../../history/operation.ts';

export interface Call {
  readonly f: string;
  readonly key?: string;
  readonly value?: Json;
  /** A call without a result may time out. */
  readonly result?: Json;
  /** A result that no overlapping call could explain. */
  readonly wrong?: Json | undefined;
}

/** Draws an integer from 0 up to, but not including, `bound`. */
export type Draw = (bound: number) => number;
/** Returns a function that draws and executes the n-th of `count` calls. The last ones are final reads. */
export type Store = (draw: Draw, count: number) => (n: number) => Call;

export const CLIENTS = 10;
/** Each client makes one of these, and they overlap no other call. */
export const FINAL_CALLS = CLIENTS;
export const PERMITS = 2;
/** A state this many calls back is surely stale. */
const LONG_AGO = 5 * CLIENTS;

const registers =
  (keyOf: (n: number, draw: Draw) => string, [read, write]: readonly [string, string], hasCas = false): Store =>
  (draw) => {
    const versions = new Map<string, number[]>();
    return (n) => {
      const key = keyOf(n, draw);
      const values = versions.getOrInsert(key, []);
      const result = values.at(-1) ?? null;
      if (draw(2) === 0) return { f: read, key, result, wrong: values.at(-LONG_AGO) };
      if (!hasCas || draw(3) > 0) return { f: write, key, value: values[values.push(n) - 1] as number };
      const expected = values.at(-1 - draw(2)) ?? -1;
      if (expected === result) values.push(n);
      return { f: 'cas', key, value: [expected, n], result: expected === result };
    };
  };

/** Four keys are in use at a time, for 500 calls each. */
const rotateKey = (n: number, draw: Draw): string => `k${4 * Math.floor(n / 2000) + draw(4)}`;

/** The whole set is read twenty times, half of them at the end. */
const growingSet =
  (add: string): Store =>
  (_, count) => {
    const members: number[] = [];
    return (n) => {
      if (n >= count - FINAL_CALLS || (n + 1) % Math.ceil(count / 10) === 0)
        return { f: 'read', result: [...members], wrong: members.slice(9) };
      members.push(n);
      return { f: add, value: n };
    };
  };

/** It is emptied at the end. */
const container =
  (put: string, take: string, order: 'oldest' | 'newest' | 'least'): Store =>
  (draw, count) => {
    const items: number[] = [];
    return (n) => {
      if (items.length > 0 && (draw(2) === 0 || items.length >= count - n - 1)) {
        const at = order === 'oldest' ? 0 : order === 'newest' ? -1 : items.indexOf(Math.min(...items));
        return { f: take, result: items.splice(at, 1)[0] as number, wrong: -1 };
      }
      const value = draw(1000) * 1e7 + n;
      items.push(value);
      return { f: put, value };
    };
  };

const counter: Store = (draw, count) => {
  let sum = 0;
  return (n) => {
    if (n >= count - FINAL_CALLS || draw(2) === 0) return { f: 'read', result: sum, wrong: sum >> 1 };
    sum++;
    return { f: 'add', value: 1 };
  };
};

const lock =
  (permits: number, hasTokens: boolean): Store =>
  (draw) => {
    const holders: string[] = [];
    return (n) => {
      const owner = `owner ${n}`;
      // The holder of a wrongly granted lock never releases it.
      if (holders.length === permits && draw(2) === 0)
        return { f: 'acquire', value: owner, result: false, wrong: hasTokens ? 1 : true };
      if (holders.length === permits) return { f: 'release', value: holders.shift() as string, result: true };
      holders.push(owner);
      return { f: 'acquire', value: owner, result: hasTokens ? n + 1 : true };
    };
  };

/** Three steps each, on ten keys. These are replaced after `callsPerKeys` calls, as in Jepsen's tests. */
const transactions =
  (write: 'w' | 'append', callsPerKeys: number): Store =>
  (draw) => {
    const versions = new Map<number, number[]>();
    const show = (values: readonly number[]): Json => (write === 'w' ? (values.at(-1) ?? null) : [...values]);
    return (n) => {
      let wrong: Json | undefined;
      const steps = [0, 1, 2].map((at): [string, number, Json] => {
        const key = 10 * Math.floor(n / callsPerKeys) + draw(10);
        const values = versions.getOrInsert(key, []);
        if (draw(2) === 0) return [write, key, values[values.push(3 * n + at) - 1] as number];
        if (at === 0 && values.length > 10) wrong = ['r', key, show(values.slice(0, 1))];
        return ['r', key, show(values)];
      });
      const value = steps.map(([f, key, argument]) => [f, key, f === 'r' ? null : argument]);
      return { f: 'txn', value, result: steps, wrong: wrong && [wrong, ...steps.slice(1)] };
    };
  };

/** Each key is written once, and is read together with its neighbour. A fork needs two reads, of the same two keys. */
const longFork: Store = () => (n) => {
  const first = 2 * Math.floor(n / 4);
  const read = (a: Json, b: Json): Json => [
    ['r', first, a],
    ['r', first + 1, b],
  ];
  const write = [['w', first + ((n >> 1) % 2), 1]];
  if (n % 2 === 0) return { f: 'txn', value: write, result: write };
  if (n % 4 === 1) return { f: 'txn', value: read(null, null), result: read(1, null) };
  return { f: 'txn', value: read(null, null), result: read(1, 1), wrong: read(null, 1) };
};

const bank: Store = (draw) => {
  let balances = [1e6, 1e6, 1e6, 1e6, 1e6];
  return () => {
    if (draw(2) === 0) return { f: 'read', result: balances, wrong: balances.with(0, 0) };
    const from = draw(5);
    const to = (from + 1 + draw(4)) % 5;
    balances = balances.map((balance, at) => balance - Number(at === from) + Number(at === to));
    return { f: 'transfer', value: { from, to, amount: 1 }, result: true };
  };
};

const log: Store = (draw, count) => {
  const entries: [offset: number, message: number][] = [];
  return (n) => {
    const key = 'log';
    if (n < count - 1 && draw(2) === 0)
      return { f: 'append', key, value: n, result: entries.push([entries.length, n]) - 1 };
    const from = n === count - 1 ? 0 : Math.max(0, entries.length - 8);
    const result = entries.slice(from);
    return { f: 'poll', key, value: from, result, wrong: result.toSpliced(3, 1) };
  };
};

const nameKey = (at: number): string => `k${String(at).padStart(4, '0')}`;

/** Each scan covers five of 200 keys. */
const orderedMap: Store = (draw) => {
  const values = new Map<string, number>();
  return (n) => {
    const first = draw(200);
    const key = nameKey(first);
    if (draw(3) > 0) return { f: 'write', key, value: values.set(key, n).get(key) as number };
    const keys = [0, 1, 2, 3, 4].map((at) => nameKey(first + at)).filter((name) => values.has(name));
    const result = keys.map((name) => [name, values.get(name) as number]);
    return { f: 'scan', key, value: nameKey(first + 5), result, wrong: result.slice(1) };
  };
};

/** Its writes return no revisions, which leaves the most to the checker. */
const watchedKeys: Store = (draw, count) => {
  const events: [revision: number, key: string, value: number][] = [];
  return (n) => {
    const key = nameKey(draw(10));
    if (n < count - 1 && draw(4) > 0) {
      events.push([events.length + 1, key, n]);
      return { f: 'write', key, value: n };
    }
    const after = n === count - 1 ? 0 : Math.max(0, events.length - 8);
    const result = events.slice(after);
    return { f: 'watch', key: nameKey(0), value: [null, after], result, wrong: result.toReversed() };
  };
};

/** For models/statuses.mjs: a key's state grows to about 800 jobs. */
const jobStatuses: Store = (draw) => {
  const statuses = new Map<string, number>();
  return (n) => {
    const key = `k${Math.floor(n / 2000)}`;
    const isNew = draw(5) < 2;
    const job = `job-${isNew ? n : n - draw(20)}`;
    const result = statuses.get(`${key} ${job}`) ?? 0;
    if (!isNew && draw(2) === 0) return { f: 'read', key, value: { job }, result, wrong: 3 };
    const status = isNew ? 1 : 2;
    if (status === result + 1) statuses.set(`${key} ${job}`, status);
    return { f: 'advance', key, value: { job, status }, result };
  };
};

/** By the value of `--model`. */
export const STORES: { readonly [model: string]: Store } = {
  'cas-register': registers(rotateKey, ['read', 'write'], true),
  register: registers(() => 'k', ['read', 'write']),
  kv: registers(rotateKey, ['get', 'put'], true),
  set: growingSet('add'),
  counter,
  queue: container('enqueue', 'dequeue', 'oldest'),
  stack: container('push', 'pop', 'newest'),
  'priority-queue': container('insert', 'delete-min', 'least'),
  'unordered-queue': container('enqueue', 'dequeue', 'oldest'),
  'fenced-lock': lock(1, true),
  'lock-or-lease': lock(1, true),
  mutex: lock(1, false),
  semaphore: lock(PERMITS, false),
  'unique-ids': () => (n) => ({ f: 'generate', result: n, wrong: 0 }),
  'list-append': transactions('append', 100),
  'rw-register': transactions('w', 100),
  'multi-register': transactions('w', 2000),
  'long-fork': longFork,
  bank,
  'g-set': growingSet('add'),
  broadcast: growingSet('broadcast'),
  'pn-counter': counter,
  'set-full': growingSet('add'),
  'total-queue': container('enqueue', 'dequeue', 'oldest'),
  log,
  watch: watchedKeys,
  echo: () => (n) => ({ f: 'echo', value: n, result: n, wrong: -1 }),
  jobs: growingSet('submit'),
  lease: lock(1, true),
  'ordered-map': orderedMap,
  'ordered-map-snapshot': orderedMap,
  'accounts.mjs': bank,
  'statuses.mjs': jobStatuses,
};
