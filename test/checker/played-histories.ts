/** Small histories for every built-in model, played against a store in memory that may forget some of its changes. */

import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Json, Operation } from '../../history/operation.ts';

type Exchange = readonly [f: string, value: Json, result: Json];
/** `held` is the store's data, and `fresh` a number that no other operation gets. */
type Act = (held: number[], fresh: number) => Exchange;

export interface ModelSubject {
  readonly change: Act;
  readonly look: Act;
  /** The operations whose answers have a form. Any answer to another is a value, or is ignored. */
  readonly formed: readonly string[];
  readonly key?: string;
  readonly options?: JudgeOptions;
}

/** The answer, if any, is made from the number of changes so far. */
const adding =
  (f: string, answer: (count: number) => Json = () => null): Act =>
  (held, fresh) => [f, fresh, answer(held.push(fresh))];
const sum = (held: readonly number[]): number => held.reduce((a, b) => a + b, 0);

const register = (put: string, get: string): ModelSubject => ({
  change: adding(put),
  look: (held) => [get, null, held.at(-1) ?? null],
  formed: [],
  key: 'k',
});
const set = (add: string): ModelSubject => ({
  change: adding(add),
  look: (held) => ['read', null, [...held]],
  formed: ['read'],
});
const counter: ModelSubject = { change: adding('add'), look: (held) => ['read', null, sum(held)], formed: ['read'] };
const queue: ModelSubject = {
  change: adding('enqueue'),
  look: (held) => ['dequeue', null, held.shift() ?? null],
  formed: [],
};
const lock = (isFenced: boolean): ModelSubject => ({
  change: (held) => ['acquire', 'me', held.length % 2 === 0 && held.push(0) > 0 && (!isFenced || held.length)],
  look: (held) => ['release', 'me', held.length % 2 === 1 && held.push(0) > 0],
  formed: isFenced ? ['acquire'] : [],
});
const only = (act: Act, ...formed: string[]): ModelSubject => ({ change: act, look: act, formed });

const transactions = (write: string, read: (held: number[]) => Json): ModelSubject => ({
  change(held, fresh) {
    const step = [write, 'x', fresh];
    const found = read(held);
    held.push(fresh);
    return ['txn', [['r', 'x', null], step], [['r', 'x', found], step]];
  },
  look: (held) => ['txn', [['r', 'x', null]], [['r', 'x', read(held)]]],
  formed: ['txn'],
});
const registers = transactions('w', (held) => held.at(-1) ?? null);

const orderedMap: ModelSubject = {
  ...register('write', 'read'),
  look: (held) => ['scan', 'l', held.slice(-1).map((value) => ['k', value])],
  formed: ['scan'],
};

export const SUBJECTS: { readonly [model: string]: ModelSubject } = {
  'cas-register': register('write', 'read'),
  register: register('write', 'read'),
  kv: register('put', 'get'),
  'ordered-map': orderedMap,
  'ordered-map-snapshot': orderedMap,
  set: set('add'),
  'g-set': set('add'),
  'set-full': set('add'),
  broadcast: set('broadcast'),
  jobs: set('submit'),
  counter,
  'pn-counter': counter,
  queue,
  'priority-queue': queue,
  'unordered-queue': queue,
  'total-queue': queue,
  stack: { change: adding('push'), look: (held) => ['pop', null, held.pop() ?? null], formed: [] },
  'fenced-lock': lock(true),
  'lock-or-lease': lock(true),
  mutex: lock(false),
  semaphore: { ...lock(false), options: { initial: 1 } },
  lease: only(
    adding('acquire', (count) => count),
    'acquire',
  ),
  'unique-ids': only((held) => ['generate', null, held.push(0)], 'generate'),
  echo: only((held, fresh) => ['echo', fresh, held.push(0)]),
  'list-append': transactions('append', (held) => [...held]),
  'rw-register': registers,
  'multi-register': registers,
  'long-fork': {
    change(held, fresh) {
      held.push(fresh);
      return ['txn', [['w', fresh, 1]], [['w', fresh, 1]]];
    },
    look(held) {
      const keys = Array.from({ length: 30 }, (_, key) => key);
      return ['txn', keys.map((key) => ['r', key, null]), keys.map((key) => ['r', key, held.includes(key) ? 1 : null])];
    },
    formed: ['txn'],
  },
  bank: {
    change(held, fresh) {
      held.push(fresh, -fresh);
      return ['transfer', { from: 0, to: 1, amount: fresh }, null];
    },
    look: (held) => ['read', null, [-1, 1].map((sign) => 1000 + sum(held.filter((one) => Math.sign(one) === sign)))],
    formed: ['read'],
  },
  log: {
    change: adding('append', (count) => count - 1),
    look: (held) => ['poll', 0, [...held.entries()]],
    formed: ['append', 'poll'],
  },
  watch: {
    change: adding('write'),
    look: (held) => ['watch', ['l', 0], held.map((value) => [value, 'k', value])],
    formed: ['watch'],
    key: 'k',
  },
  etcd: {
    change: (held, fresh) => ['transaction', { do: [{ put: 'k', value: fresh }] }, { revision: held.push(fresh) + 1 }],
    look(held) {
      const revision = held.length + 1;
      return ['range', { get: 'k' }, { revision, found: [held.slice(-1).map((value) => ['k', value, revision])] }];
    },
    formed: ['transaction', 'range'],
  },
};

/** 'forget' drops the latest change. 'stale' looks at the data without it. */
export type ClientMove = 'change' | 'look' | 'forget' | 'stale';

/** Three clients take turns, each through its own node. Until the final reads, an operation overlaps the next. */
export function playMoves({ change, look, key }: ModelSubject, moves: readonly ClientMove[]): Operation[] {
  const held: number[] = [];
  const history: Operation[] = [];
  const record = (act: Act, data: number[], lasts: number): void => {
    const index = history.length;
    const [f, value, result] = act(data, index + 1);
    const client = { process: index % 3, node: `n${index % 3}` };
    const times = { invokedAt: 10 * index, completedAt: 10 * index + lasts };
    history.push({ index, f, key: key ?? null, value, outcome: 'ok', result, error: null, ...client, ...times });
  };
  record(change, held, 5);
  for (const move of moves) {
    if (move === 'forget') held.pop();
    else record(move === 'change' ? change : look, move === 'stale' ? held.slice(0, -1) : held, 15);
  }
  for (let reads = 0; reads < 4; reads++) record(look, held, 5);
  while (history.at(-1)?.f === 'dequeue' && history.at(-1)?.result !== null) record(look, held, 5);
  return history;
}
