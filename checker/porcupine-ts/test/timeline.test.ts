import { expect, it } from 'vitest';
import { buildTimeline } from '../src/timeline.ts';
import { createDice } from './histories.ts';

it.each([3, 5000])('orders events by time, calls first, for operations that last up to %i', (longest) => {
  const dice = createDice(longest);
  const { operations, events } = buildTimeline(
    Array.from({ length: 1000 }, (_, id) => {
      const call = dice.roll(500);
      return { id, process: id, input: 0, output: 0, call, return: id % 9 === 0 ? null : call + dice.roll(longest) };
    }),
  );
  const calls = operations.map(({ call }, index) => ({ time: call, event: index }));
  const returns = operations.flatMap(({ return: time }, index) => (time === null ? [] : [{ time, event: ~index }]));
  expect([...events]).toEqual([...calls, ...returns].sort((a, b) => a.time - b.time).map(({ event }) => event));
});
