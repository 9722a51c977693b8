import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { RangeSet } from '../../../world/disk/ranges.ts';

it('a set of ranges agrees with one flag for each byte', async () => {
  const step = fc.tuple(fc.nat(20), fc.integer({ min: 1, max: 10 }), fc.boolean());
  const property = fc.property(fc.array(step), step, (steps, [at, length, isIn]) => {
    const ranges = new RangeSet();
    const flags = new Array<boolean>(32).fill(false);
    for (const [from, count, flag] of steps) {
      ranges.set(from, from + count, flag);
      flags.fill(flag, from, from + count);
    }
    const part = flags.slice(at, at + length);
    expect(ranges.isAll(at, at + length, isIn)).toBe(!part.includes(!isIn));
    expect(ranges.boundsIn(at, at + length)).toEqual(
      part.flatMap((flag, index) => (index > 0 && flag !== part[index - 1] ? at + index : [])),
    );
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
