import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../history/operation.ts';
import { findPrecedenceArrows, hasCompletedBefore } from '../../../../reports/trial/core/precedence.ts';

const operations = fc
  .array(fc.record({ process: fc.nat(4), at: fc.nat(10_000), length: fc.nat(3000), info: fc.boolean() }), {
    minLength: 1,
    maxLength: 9,
  })
  .map((rows) =>
    rows.map(
      ({ process, at, length, info }, index): Operation => ({
        index,
        process,
        f: 'read',
        key: 'k',
        value: null,
        outcome: info ? 'info' : 'ok',
        result: null,
        error: null,
        invokedAt: at ** 2,
        completedAt: at ** 2 + length,
        node: null,
      }),
    ),
  );

describe('the real-time order of a core', () => {
  test('has only the arrows needed to imply the order between clients', async () => {
    await fc.assert(
      fc.property(operations, (list) => {
        const arrows = findPrecedenceArrows(list);
        // Naive twin: the transitive closure of the arrows and of each client's own order.
        const reach = list.map((a, i) =>
          list.map(
            (b, j) =>
              arrows.some(([from, to]) => from === i && to === j) ||
              (a.process === b.process && hasCompletedBefore(a, b)),
          ),
        );
        for (let k = 0; k < list.length; k++)
          for (let i = 0; i < list.length; i++)
            for (let j = 0; j < list.length; j++) if (reach[i]?.[k] && reach[k]?.[j]) (reach[i] as boolean[])[j] = true;
        list.forEach((a, i) => {
          list.forEach((b, j) => {
            expect(reach[i]?.[j]).toBe(hasCompletedBefore(a, b));
          });
        });
      }),
    );
  });
});
