import { expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import { kv } from '../../src/models/kv.ts';
import { randomHistory } from '../histories.ts';
import { snapshotSubject } from '../subjects.ts';

it.each([1, 2, 3, 4, 5])('snapshots of five keys with 16 clients and timeouts take few steps, with seed %i', (seed) => {
  const shape = { operations: 400, processes: 16, openPercent: 10, wrongPercent: 0 };
  const history = randomHistory(snapshotSubject(5, true), shape, seed);
  expect(check(kv(), history, { stepsMax: 100_000 }).outcome).toBe('pass');
});

it('a timed-out delete and a timed-out put of nothing can each explain a read', () => {
  const scan = { f: 'txn', steps: ['a', 'b'].map((key) => ({ f: 'get', key }) as const) } as const;
  const calls = [
    { input: { f: 'delete', key: 'a' }, output: undefined },
    { input: { f: 'put', key: 'a', value: null }, output: undefined },
    ...[1, 2].flatMap((value) => [
      { input: { f: 'put', key: 'a', value }, output: null } as const,
      { input: scan, output: [null, null] },
    ]),
  ] as const;
  const history = calls.map((call, id) => {
    const end = call.output === undefined ? null : 2 * id + 1;
    return { ...call, id, process: id, call: 2 * id, return: end };
  });
  expect(check(kv(), history).outcome).toBe('pass');
});
