/** A store that keeps less than the whole promise is told the line for its system, and passes once it has that line. */

import { expect, it } from 'vitest';
import { parse } from 'yaml';
import type { Json } from '../../history/operation.ts';
import { defineSystem } from '../../systems/define/system.ts';
import { runVirtualStore } from './virtual-store.ts';

/** Throws if the store cannot do this call. */
type Limit = (call: { node: string; key: string; value?: Json; isNew: boolean; size: number }) => unknown;

function fail(): never {
  throw new Error('HTTP 500');
}

function defineStore(limit: Limit, stated: object) {
  const rows = new Map<string, Json>();
  return defineSystem({
    name: 'map',
    nodes: 3,
    command: () => ['true'],
    ...stated,
    client({ id: node }) {
      const check = (key: string, value?: Json) =>
        limit({ node, key, isNew: value !== undefined && !rows.has(key), size: rows.size, ...(value && { value }) });
      return {
        read(key: string) {
          check(key);
          return rows.get(key) ?? null;
        },
        write(key: string, value: Json) {
          check(key, value);
          rows.set(key, value);
        },
      };
    },
  });
}

const SHAPES = { keyPrefixBytes: 62, valueBytes: [31, 100, 128, 4096], bulkKeys: 200, bulkKeyBytes: [16, 64, 300] };
const TRIAL = { seed: 1, nodes: 3, clients: 6, faults: [], timeMs: 3000, ratePerSecond: 500, operationsPerKey: 10 };
const run = async (limit: Limit, stated = {}) =>
  (await runVirtualStore({ ...TRIAL, shapes: SHAPES }, defineStore(limit, stated))).verdict;

const isLonger = (text: unknown, bytes: number): boolean => typeof text === 'string' && text.length > bytes;

it.each<[string, Limit, RegExp]>([
  ['takes only numbers', ({ value }) => typeof value === 'string' && fail(), /^limits: \{ valueBytes: 0 \}$/],
  ['takes short values', ({ value }) => isLonger(value, 120) && fail(), /^limits: \{ valueBytes: 100 \}$/],
  [
    'takes short keys and values',
    ({ key, value }) => (isLonger(key, 40) || isLonger(value, 200)) && fail(),
    /^limits: \{ keyBytes: 32, valueBytes: 128 \}$/,
  ],
  ['has room for 100 keys', ({ isNew, size }) => isNew && size >= 100 && fail(), /^limits: \{ keyCount: \d+ \}$/],
  ['serves only at its leader', ({ node }) => node !== 'n2' && fail(), /^leaderOnly: true$/],
  ['writes only at its leader', ({ node, value }) => value && node !== 'n2' && fail(), /^leaderOnly: "writes"$/],
])('a store that %s', async (_, limit, expected) => {
  const { outcome, misunderstanding } = await run(limit);
  const [, line = ''] = misunderstanding?.hint?.split('add this to the system: ') ?? [];
  expect({ outcome, line }).toEqual({ outcome: 'broken', line: expect.stringMatching(expected) });
  // These nodes never talk to each other, which alone keeps a trial with one serving node from passing.
  const stated = await run(limit, parse(line));
  expect(stated).toMatchObject({ valid: true, outcome: line.startsWith('leaderOnly: true') ? 'vacuous' : 'pass' });
});

it('a node that must serve reads is not excused by leaderOnly: "writes"', async () => {
  expect((await run(({ node }) => node !== 'n2' && fail(), { leaderOnly: 'writes' })).outcome).toBe('broken');
});

it('a stated limit is itself tried', async () => {
  const { outcome } = await run(({ value }) => isLonger(value, 999) && fail(), { limits: { valueBytes: 1000 } });
  expect(outcome).toBe('broken');
});

it.each<[string, Limit]>([
  ['a follower fails on long values', ({ node, value }) => node === 'n3' && isLonger(value, 1000) && fail()],
  ['a follower fails on long keys', ({ node, key }) => node === 'n3' && isLonger(key, 200) && fail()],
  ['a value cannot grow', ({ isNew, value }) => !isNew && isLonger(value, 1000) && fail()],
])('no limit excuses that %s', async (_, limit) => {
  const { outcome, misunderstanding } = await run(limit);
  expect({ outcome, hint: misunderstanding?.hint }).toEqual({
    outcome: 'broken',
    hint: expect.stringContaining('had taken before'),
  });
});

it.each([60, 5000])('with room for %i keys, a limit on lengths is not taken for only numbers', async (keyCount) => {
  const { misunderstanding } = await run(({ value }) => isLonger(value, 120) && fail(), { limits: { keyCount } });
  expect(misunderstanding?.hint).toMatch(/valueBytes: [1-9]/);
});

it('the loss of only the first text is a violation', async () => {
  const rows = new Map<string, Json>();
  let texts = 0;
  const client = () => ({
    read: (key: string) => rows.get(key) ?? null,
    write: (key: string, value: Json) => void ((typeof value !== 'string' || texts++ > 0) && rows.set(key, value)),
  });
  const system = defineSystem({ name: 'map', nodes: 3, command: () => ['true'], client });
  expect((await runVirtualStore({ ...TRIAL, shapes: SHAPES }, system)).verdict.outcome).toBe('violation');
});

it('a store that is full at once is not told that its values are too long', async () => {
  const { misunderstanding } = await run(({ isNew, size }) => isNew && size >= 8 && fail());
  expect(misunderstanding?.hint).toMatch(/limits: \{ keyCount: \d+ \}$/);
});

it('a load with many keys at a time stays within keyCount', async () => {
  const store = defineStore(({ isNew, size }) => isNew && size >= 100 && fail(), { limits: { keyCount: 100 } });
  expect((await runVirtualStore({ ...TRIAL, keys: 200, writeOnceKeys: true }, store)).verdict.outcome).toBe('pass');
});
