import { expect, it } from 'vitest';
import { buildTimeline } from '../src/timeline.ts';
import { createRandom } from './histories.ts';

it.each([3, 5000])('orders events by time, calls first, for operations that last up to %i', (longest) => {
  const random = createRandom(longest);
  const { operations, events } = buildTimeline(
    Array.from({ length: 1000 }, (_, id) => {
      const call = random.nextInt(500);
      return {
        id,
        process: id,
        input: 0,
        output: 0,
        call,
        return: id % 9 === 0 ? null : call + random.nextInt(longest),
      };
    }),
  );
  const calls = operations.map(({ call }, index) => ({ time: call, event: index }));
  const returns = operations.flatMap(({ return: time }, index) => (time === null ? [] : [{ time, event: ~index }]));
  expect([...events]).toEqual([...calls, ...returns].sort((a, b) => a.time - b.time).map(({ event }) => event));
});
