import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, it } from 'vitest';
import { check, type Model, NotDone, type OrdealError, record } from '../../index.ts';

class Client {
  readonly #data: Map<string, string>;
  constructor(data = new Map<string, string>()) {
    this.#data = data;
  }
  async connect(): Promise<this> {
    return this;
  }
  size(): number {
    return this.#data.size;
  }
  read(key: string) {
    return JSON.parse(this.#data.get(key) ?? 'null');
  }
  async write(key: string, value: unknown, _options?: unknown): Promise<void> {
    this.#data.set(key, JSON.stringify(value));
  }
}

const reports = mkdtempSync(join(tmpdir(), 'ordeal-record-'));
afterAll(() => rmSync(reports, { recursive: true }));
const outcomeOf = (history: object, model?: Model | string): Promise<string> =>
  check(history, model, { reports }).then(
    ({ outcome }) => outcome,
    (error: OrdealError) => error.outcome ?? error.message,
  );

describe.each<[string, (store: Client) => Promise<unknown>]>([
  [
    'an argument that is changed later',
    async (store) => {
      const value = { n: 1 };
      await store.write('a', value);
      value.n = 2;
    },
  ],
  ['an answer that is changed later', (store) => store.write('a', [1]).then(() => store.read('a').push(2))],
  ['options after the value', (store) => store.write('a', 1, { ttl: 60n })],
  ['a call on the result of connect', async (store) => (await store.connect()).write('a', 1)],
])('with %s', (_, use) => {
  it.each([
    ['share their data', 'pass'],
    ['do not', 'violation'],
  ])('two clients that %s give a %s', async (_, outcome) => {
    const data = new Map<string, string>();
    const writer = record(new Client(data));
    await use(writer);
    const reader = record(outcome === 'pass' ? new Client(data) : new Client());
    reader.read('a');
    expect(await outcomeOf([reader, writer])).toBe(outcome);
  });
});

it('an unknown method is left out only if `operations` says so', async () => {
  const stores = [record(new Client()), record(new Client(), { operations: ['read', 'write'] })];
  for (const store of stores) {
    await store.write('a', 1);
    expect(store.size()).toBe(1);
    expect(store.read('a')).toBe(1);
  }
  expect(await Promise.all(stores.map((store) => outcomeOf(store)))).toEqual(['broken', 'pass']);
  expect(() => record(new Client(), { operations: ['raed'] })).toThrow('no method "raed"');
});

it("an extra argument that may be data is refused by the built-in models, and reaches a user's model", async () => {
  const store = record(new Client());
  await store.write('a', 1, 'NX');
  expect(await outcomeOf(store)).toContain('write was called with an extra string');
  const seen: unknown[] = [];
  await outcomeOf(store, { init: () => 0, step: (state, { value }) => seen.push(value) && state });
  expect(seen).toContainEqual([1, 'NX']);
});

it('a client that was not recorded is refused among recorded ones', async () => {
  expect(await outcomeOf([record(new Client()), new Client()])).toContain('expects the result of record()');
});

it("a user's model judges even if it has the name of a built-in one", async () => {
  const store = record({ inc: (_key: string) => {}, read: (_key: string) => 1 });
  store.inc('a');
  store.read('a');
  expect(await outcomeOf(store)).toBe('pass');
  expect(await outcomeOf(store, { name: 'counter', init: () => 0, step: () => undefined })).toBe('violation');
});

it('a frozen client is recorded too', async () => {
  const store = record(Object.freeze({ write: (_key: string, _value: number) => {}, read: (_key: string) => 2 }));
  store.write('a', 1);
  store.read('a');
  expect(await outcomeOf(store)).toBe('violation');
});

describe('a write that fails, although a later read finds its value,', () => {
  it.each([
    ['may have taken effect if it throws', new Error('timeout'), 'pass'],
    ['cannot have if it throws NotDone', new NotDone('refused'), 'violation'],
  ])('%s', async (_, error, outcome) => {
    const store = record({
      write: async (_key: string, value: number) => (value === 2 ? Promise.reject(error) : undefined),
      read: async (_key: string) => 2,
    });
    await store.write('a', 1);
    await expect(store.write('a', 2)).rejects.toBe(error);
    await store.read('a');
    expect(await outcomeOf(store)).toBe(outcome);
  });
});

it.each([
  ['before', 'pass'],
  ['after', 'violation'],
])('a read of the old value %s the answer to a write is a %s', async (when, outcome) => {
  let answer = (): void => {};
  const store = record({
    write: (_key: string, value: number) => (value === 1 ? undefined : new Promise<void>((done) => (answer = done))),
    read: async (_key: string) => 1,
  });
  void store.write('a', 1);
  const writing = store.write('a', 2);
  if (when === 'before') await store.read('a');
  answer();
  await writing;
  if (when === 'after') await store.read('a');
  expect(await outcomeOf(store)).toBe(outcome);
});

it.each([
  ['shift', 'pass'],
  ['pop', 'violation'],
] as const)('without keys, a queue that takes elements with %s is a %s', async (take, outcome) => {
  const held: number[] = [];
  const client = { enqueue: (element: number) => void held.push(element), dequeue: () => held[take]() ?? null };
  const queue = record(client, { keys: false });
  for (const element of [1, 2]) await queue.enqueue(element);
  for (const _ of [1, 2]) await queue.dequeue();
  expect(await outcomeOf(queue, 'queue')).toBe(outcome);
});

it('an answer that is not JSON is refused, with the method that gave it', async () => {
  const store = record({ read: (_key: string) => new Map() });
  store.read('a');
  expect(await outcomeOf(store)).toContain('client.read answered an object of the class Map');
});

it.each([
  [404, 'violation'],
  [503, 'pass'],
])('a read that gets HTTP %i after a write is a %s, and the test can still read the body', async (status, outcome) => {
  const answers = [Response.json(1), new Response('nothing', { status })];
  const store = record({
    write: async (_key: string, _value: number) => new Response(null, { status: 204 }),
    read: async (_key: string) => answers.shift(),
  });
  await store.write('a', 1);
  await store.read('a');
  expect(await (await store.read('a'))?.text()).toBe('nothing');
  expect(await outcomeOf(store)).toBe(outcome);
});

describe('recorded keys', () => {
  class Id {
    readonly id: number;
    constructor(id: number) {
      this.id = id;
    }
  }
  /** The store answers as if the keys were different. */
  function readsFirstValue(one: unknown, other: unknown): Promise<string> {
    const store = record({ write: (_key: unknown, _value: number) => {}, read: (_key: unknown) => 1 });
    store.write(one, 1);
    store.write(other, 2);
    store.read(one);
    return outcomeOf(store);
  }

  it.each<[unknown, unknown]>([
    [{ id: 1 }, { id: 2 }],
    [{ id: 1n }, { id: 2n }],
    [new Id(1), new Id(2)],
    [['a,b'], ['a', 'b']],
    [[{ id: 1 }], [{ id: 2 }]],
    [Buffer.from([0xff]), Buffer.from([0xfe])],
    [new Date(1), new Date(2)],
    [new URL('kv:a'), new URL('kv:b')],
    [undefined, 'undefined'],
    [2n ** 64n, 2n ** 64n + 1n],
  ])('%o and %o are different', async (one, other) => expect(await readsFirstValue(one, other)).toBe('pass'));

  it.each<[unknown, unknown]>([
    [1, '1'],
    [1n, 1],
    [Buffer.from('a'), 'a'],
    [
      { a: 1, b: 2 },
      { b: 2, a: 1 },
    ],
  ])('%o and %o are the same', async (one, other) => expect(await readsFirstValue(one, other)).toBe('violation'));

  it.each([new Map([[1, 2]]), Symbol('a'), () => {}])('%o is refused, because it looks like others', async (key) =>
    expect(await readsFirstValue(key, 'b')).toContain('a key that cannot be recorded'),
  );
});

describe('the session of a recorded client', () => {
  type Write = { readonly key: string; readonly times: 'out' | 'in' };
  /** The writes of a batch overlap. Then both keys are read. */
  async function outcomeAfter(batches: Write[][], losesA: boolean, promise: string): Promise<string> {
    const data = new Map<string, number>();
    let count = 0;
    const store = record({
      async write(key: string, value: number, { times }: Write) {
        if (times === 'out') throw new Error('timeout');
        data.set(key, value);
      },
      read: async (key: string) => (losesA && key === 'a' ? null : data.get(key)),
    });
    for (const batch of batches) await Promise.allSettled(batch.map((one) => store.write(one.key, ++count, one)));
    await store.write('b', ++count, b);
    for (const key of ['a', 'b']) await store.read(key);
    return (await check(store, 'register', { reports, expect: promise }).catch((error) => error)).outcome;
  }
  const [a, b, timeout] = [
    { key: 'a', times: 'in' },
    { key: 'b', times: 'in' },
    { key: 'a', times: 'out' },
  ] as const;

  it('outlasts overlapping calls on other keys, and a timeout', async () => {
    expect(await outcomeAfter([[a, b]], true, 'read-your-writes')).toBe('violation');
    expect(await outcomeAfter([[a], [timeout]], true, 'read-your-writes')).toBe('violation');
  });

  it('never hides a lost write, and never fails a correct store', () => {
    const batches = fc.array(fc.array(fc.constantFrom<Write>(a, b, timeout), { maxLength: 3 }), { maxLength: 3 });
    const promises = fc.constantFrom('read-your-writes', 'sequential', 'sequential-across-keys');
    return fc.assert(
      fc.property(batches, promises, async ([first = [], ...rest], promise) => {
        const all = [[...first, a], ...rest];
        expect(await outcomeAfter(all, false, promise)).toBe('pass');
        expect(await outcomeAfter(all, true, promise)).toMatch(/violation|unknown/);
      }),
      { numRuns: 30 },
    );
  });
});

it('calls a write that returned false a mistake, unless the violation stands without it', async () => {
  const outcomeAfterReading = async (found: number | null) => {
    const store = record({ put: async (_key: string, _value: number) => false, get: async (_key: string) => found });
    await store.put('a', 1);
    await store.get('a');
    return outcomeOf(store, 'kv');
  };
  expect(await outcomeAfterReading(null)).toContain('client.put returned false');
  expect(await outcomeAfterReading(1)).toBe('pass');
  expect(await outcomeAfterReading(7)).toBe('violation');
});

it('refuses a BigInt that the model would get as a number', async () => {
  for (const [argument, answer] of [
    [1n, null],
    [null, 1n],
  ]) {
    const store = record({ take: async (..._: unknown[]) => answer });
    await store.take('a', argument);
    expect(await outcomeOf(store, { init: () => 0, step: () => 0 })).toContain('Number(x)');
  }
});
