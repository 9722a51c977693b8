// Ordeal from tests of your own, with Vitest here; node:test does as well.
import { check, NotDone, OrdealError, record, trial } from 'ordeal';
import { expect, test } from 'vitest';

test('the store stays linearizable while nodes are killed and paused', async () => {
  const { verdict } = await trial({
    system: './examples/my-store.js',
    faults: ['kill', 'pause'],
    time: '4s',
    rate: 50,
    // In so short a trial, a random seed may pause only a node that was just killed, which proves nothing.
    seed: 1,
  });
  expect(verdict.valid).toBe(true);
}, 120_000);

test('stale reads from a replica are detected', async () => {
  const system = './examples/my-store.js';
  const mistaken = trial({ system, options: { reads: 'copy' }, faults: 'none', rate: 100, failFast: true });
  await expect(mistaken).rejects.toMatchObject({ outcome: 'violation' });
}, 120_000);

test('a custom workload is checked against its own model', async () => {
  const counters = { system: './examples/my-store.js', workload: './examples/counters.ts', time: '2s', rate: 100 };
  expect((await trial({ ...counters, faults: 'none', nodes: 1 })).verdict.valid).toBe(true);
}, 120_000);

test('calls made by an existing test can be recorded and checked', async () => {
  const data = new Map<string, unknown>();
  const store = record({
    read: async (key: string) => data.get(key) ?? null,
    write: async (key: string, value: unknown) => {
      if (value === undefined) throw new NotDone('there is nothing to write');
      data.set(key, value);
    },
  });
  await store.write('a', 1);
  await Promise.all([store.write('a', 2), store.read('a')]);
  expect(await store.read('a')).toBe(2);
  await check(store, 'register');

  data.set('a', 1);
  await store.read('a');
  const failure: unknown = await check(store, 'register').catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(OrdealError);
  expect(String(failure)).toMatch(/1.*\nReport: .*\.html$/s);
});

test('a plain list of operations can be checked', async () => {
  const write = { process: 0, f: 'write', value: 1, invokedAt: 0, completedAt: 10, outcome: 'ok' } as const;
  const read = { process: 1, f: 'read', invokedAt: 20, completedAt: 30, outcome: 'ok' } as const;
  await check([write, { ...read, result: 1 }]);
  await expect(check([write, { ...read, result: 5 }])).rejects.toThrow('returned 5');
});
