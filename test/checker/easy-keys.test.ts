import { expect, test } from 'vitest';
import { LONG_HISTORY_OPERATIONS } from '../../checker/easy-keys.ts';
import { judge } from '../../checker/judge.ts';
import type { Operation } from '../../history/operation.ts';
import { operation } from '../history/formats/text.ts';

const SIZE = LONG_HISTORY_OPERATIONS + 450;

/** Writes and reads in turn, on keys of 200 operations. The reads at these indexes find the write before last. */
const history = (...stale: number[]): Operation[] =>
  Array.from({ length: SIZE }, (_, index) => {
    const fields = index % 2 === 0 ? { f: 'write', value: index } : { result: index - (stale.includes(index) ? 3 : 1) };
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return operation({ index, key: `k${Math.floor(index / 200)}`, ...times, ...fields });
  });

test('a long history passes only if every key does, the first and the last included', async () => {
  expect(await judge(history())).toMatchObject({
    outcome: 'pass',
    statistics: { operations: SIZE, concurrencyMax: 1 },
  });
  const stale = [3, 20_003, SIZE - 1];
  const { anomalies } = await judge(history(...stale));
  expect(anomalies.map(({ shape, culprit }) => [shape, culprit])).toEqual(stale.map((index) => ['stale-read', index]));
});
