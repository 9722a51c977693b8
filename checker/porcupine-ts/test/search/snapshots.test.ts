import { expect, it } from 'vitest';
import { check } from '../../src/check.ts';
import { kv } from '../../src/models/kv.ts';
import { createGeneralSearch } from '../../src/search/general.ts';
import { Vectors } from '../../src/snapshots/vectors.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { randomHistory } from '../histories.ts';
import { snapshotSubject } from '../subjects.ts';

it.each([1, 2, 3, 4, 5])('snapshots of five keys with 16 clients and timeouts take few steps, with seed %i', (seed) => {
  const shape = { operations: 400, processes: 16, openPercent: 10, wrongPercent: 0 };
  const history = randomHistory(snapshotSubject(5, true), shape, seed);
  expect(check(kv(), history, { stepsMax: 100_000 }).outcome).toBe('pass');
});

it('a violation is placed at the same return as without the lookahead', () => {
  const model = kv();
  let violations = 0;
  for (let seed = 0; seed < 300; seed++) {
    const shape = { operations: 30, processes: 6, openPercent: 0, wrongPercent: 100 };
    const timeline = buildTimeline(randomHistory(snapshotSubject(3, true), shape, seed));
    const plain = createGeneralSearch(model, timeline);
    const pruning = model.specialised?.(timeline);
    if (plain.advance(Infinity, () => false) === 'pass') continue;
    violations++;
    pruning?.advance(Infinity, () => false);
    expect(pruning?.furthestEvent, `seed ${seed}`).toBe(plain.furthestEvent);
  }
  expect(violations).toBeGreaterThan(50);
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

it.each([1, 16, 17, 256, 257, 5000])(
  'vectors of length %i keep each number, and equal ones have equal roots',
  (length) => {
    const vectors = new Vectors(length);
    const places = Array.from({ length }, (_, at) => at);
    const fill = (order: number[]) => order.reduce((vector, at) => vectors.with(vector, at, at + 1), vectors.zeros);
    const full = fill(places);
    expect(places.map((at) => vectors.get(full, at) - 1)).toEqual(places);
    expect(fill(places.toReversed())).toEqual(full);
    expect(places.reduce((vector, at) => vectors.with(vector, at, 0), full)).toEqual(vectors.zeros);
  },
);
