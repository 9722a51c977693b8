import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { buildTimeAxis, packRows } from '../../../reports/static-timeline/layout.ts';

test('the axis keeps its times visibly apart and in order, however uneven they are', async () => {
  await fc.assert(
    fc.property(
      fc.uniqueArray(
        fc.nat(3000).map((root) => root ** 3),
        { minLength: 1, maxLength: 12 },
      ),
      (times) => {
        const { x } = buildTimeAxis(times, { left: 100, right: 900 });
        const positions = [100, ...times.toSorted((a, b) => a - b).map(x), 900];
        for (const [at, position] of positions.slice(1).entries()) expect(position - positions[at]!).toBeGreaterThan(8);
      },
    ),
  );
});

test('rows hold every item, and no two items of a row overlap', async () => {
  const extents = fc.tuple(fc.nat(500), fc.nat(200)).map(([left, width]) => ({ left, right: left + width }));
  await fc.assert(
    fc.property(fc.array(extents), (items) => {
      const rows = packRows(items);
      expect(rows.flat()).toHaveLength(items.length);
      for (const row of rows)
        for (const a of row) expect(row.filter((b) => a.left <= b.right && b.left <= a.right)).toEqual([a]);
    }),
  );
});
