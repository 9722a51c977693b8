/** A trial whose operations are transactions is judged by the isolation level that its system promises. */

import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { defineSystem } from '../../../systems/define/system.ts';
import { runTrial } from '../../../trial/run.ts';
import { rejudge } from '../../../trial/verdict/rejudge.ts';
import type { Workload } from '../../../workload/workload.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { addSystem, addWorkload, ownSpec } from '../../own-definitions.ts';

type Steps = readonly (readonly ['append' | 'r', string, number | null])[];

/** Each transaction appends at once, but reads the lists as they were before the last transaction. */
const laggingLists = () => {
  const lists = new Map<string, readonly number[]>();
  let before: ReadonlyMap<string, readonly number[]> = new Map();
  return async (steps: Steps) => {
    // All clients send before the first gets a response, so that anomalies are possible.
    await setImmediate();
    const found = new Map(before);
    before = new Map(lists);
    return steps.map(([f, key, value]) => {
      if (f === 'r') return [f, key, found.get(key) ?? null];
      for (const held of [found, lists]) held.set(key, [...(held.get(key) ?? []), value as number]);
      return [f, key, value];
    });
  };
};

const appends: Workload = {
  name: 'appends',
  model: 'list-append',
  needs: ['txn'],
  next: ({ key, unique }) => {
    const first = key();
    const second = key();
    return {
      f: 'txn',
      value: [
        ['r', first, null],
        ['append', second, unique(second)],
      ],
    };
  },
};

/** Thirty for each client, which they finish long before the time is up. */
const OPERATIONS = Array.from({ length: 90 }, (_, at) => [at % 3, Math.floor(at / 3)]);

it.each([
  ['read-uncommitted', 'pass'],
  ['serializable', 'violation'],
] as const)('a store that promises %s, and lags behind: %s', async (isolation, outcome) => {
  const txn = laggingLists();
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const listener = createServer().listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const system = defineSystem({
    name: 'lagging',
    urls: [`http://127.0.0.1:${(listener.address() as AddressInfo).port}`],
    client: () => ({ txn }),
    isolation: () => isolation,
  });
  const spec = { system: addSystem('lagging', system, '.'), workload: addWorkload('appends', appends) };
  const result = await runTrial(
    ownSpec({ ...spec, seed: 1, timeMs: 500, clients: 3, ratePerSecond: 0, operations: OPERATIONS }),
    { store },
  );
  expect(result.verdict).toMatchObject({ outcome, model: 'list-append', isolation: { expected: [isolation] } });
  expect(await rejudge(store, store.getTrial(result.id))).toMatchObject({ agrees: true, now: outcome });
  store.close();
  listener.close();
});
