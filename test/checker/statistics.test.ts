import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { countHistory } from '../../checker/statistics.ts';

test('counts the overlapping pairs on each key as comparing all pairs does', async () => {
  const drawn = fc.tuple(fc.constantFrom('a', null), fc.nat(50), fc.nat(40));
  await fc.assert(
    fc.property(fc.array(drawn, { maxLength: 150, size: 'max' }), (spans) => {
      const read = { f: 'read', value: null, outcome: 'ok', result: null, error: null, node: null } as const;
      const all = spans.map(([key, invokedAt, length], index) => ({
        ...read,
        index,
        process: index,
        key,
        invokedAt,
        completedAt: invokedAt + length,
      }));
      const pairs = all.flatMap((a, at) =>
        all.slice(0, at).filter((b) => a.key === b.key && a.invokedAt <= b.completedAt && b.invokedAt <= a.completedAt),
      );
      expect(countHistory(all).overlappingPairs).toBe(pairs.length);
    }),
  );
});
