import { expect, it } from 'vitest';
import { because } from '../../history/reasons/reason.ts';
import { runSeries } from '../../series/series.ts';
import { summarizeWithoutVerdict } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';

it('begins no more seeds than it needs, even if the first one ends last', async () => {
  const begun: number[] = [];
  const run = async (seed: number) => {
    begun.push(seed);
    if (seed === 1) await new Promise(setImmediate);
    const trial = summarizeWithoutVerdict({ seed, world: 'simulator' }, 'unknown', because('interrupted'));
    return [{ ...trial, outcome: 'pass' as const, reasons: [] }];
  };
  const tally = new Tally({ needed: 3 });
  await runSeries([1, 2, 3, 4, 5, 6], { capacity: () => 2, run }, { tally, inOrder: true, onlyNeeded: true });
  expect(begun).toEqual([1, 2, 3]);
});
