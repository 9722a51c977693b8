/** Increments that return a total are understood, whatever the history's length and its first timeouts. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Operation } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';

const shape = fc.record({
  length: fc.constantFrom(30, 2500),
  readEvery: fc.constantFrom(7, 19),
  // Otherwise, the increments next to a read give the meaning away.
  failsAroundReads: fc.boolean(),
  firstTimeouts: fc.nat(2),
  lateBy: fc.constantFrom(5, 5, 25),
});

test.each(['previous', 'new'] as const)(
  'a correct counter whose increments return the %s total passes',
  async (total) => {
    const property = fc.property(shape, async ({ length, readEvery, failsAroundReads, firstTimeouts, lateBy }) => {
      let count = 0;
      const history = Array.from({ length }, (_, index): Operation => {
        const fromRead = Math.abs((index % readEvery) - 5);
        const f = fromRead === 0 ? 'read' : 'inc';
        const outcome = index < firstTimeouts ? 'info' : failsAroundReads && fromRead === 1 ? 'fail' : 'ok';
        const previous = count;
        if (f === 'inc' && outcome !== 'fail') count++;
        const result = outcome === 'ok' ? { previous, new: count }[total] : null;
        const times = { invokedAt: 10 * index, completedAt: 10 * index + lateBy };
        return { index, process: index, f, key: null, value: null, outcome, result, error: null, node: null, ...times };
      });
      expect((await judge(history, { model: 'counter' })).outcome).toBe('pass');
    });
    const tiedScores = { length: 2500, readEvery: 7, failsAroundReads: true, firstTimeouts: 1, lateBy: 5 } as const;
    await fc.assert(property, { examples: [[tiedScores]], numRuns: seriesLength({ suite: 20, nightly: 200 }) });
  },
);
