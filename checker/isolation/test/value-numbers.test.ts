import { expect, test } from 'vitest';
import type { Value } from '../src/history/history.ts';
import { ValueNumbers } from '../src/history/value-numbers.ts';

const VALUES: readonly Value[] = [3, -0, 0, -1, 1.5, 1, '1', true, 2 ** 32, 4, null];

test.each([0, 1, 4, 100])('with a table of %i small integers, values get the same numbers as in a Map', (size) => {
  const numbers = new ValueNumbers<Value>(size);
  const naive = new Map<Value, number>();
  for (const value of [...VALUES, ...VALUES]) {
    expect(numbers.get(value)).toBe(naive.get(value));
    if (!naive.has(value)) naive.set(value, naive.size);
    expect(numbers.intern(value)).toBe(naive.get(value));
  }
  expect(numbers.values).toEqual([...naive.keys()]);
});
