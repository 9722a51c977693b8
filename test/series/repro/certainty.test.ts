import { expect, it } from 'vitest';
import { computeDetectionChance, countRuns, describeCertainty, planTries } from '../../../series/repro/certainty.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

it.each([
  [1, 1],
  [9, 10],
  [5, 10],
  [2, 20],
])('the tries for a failure in %i of %i runs show it 95 %% of the time', (same, tries) => {
  const spec = parseSpec({ seed: 1 });
  const runs = countRuns(spec, planTries({ spec, rate: { same, tries } }, 'normal')).repeats;
  // Averages over all true rates, weighted by how well each explains the known runs.
  let weights = 0;
  let shown = 0;
  for (let rate = 0.0005; rate < 1; rate += 0.001) {
    const weight = rate ** same * (1 - rate) ** (tries - same);
    weights += weight;
    shown += weight * (1 - (1 - rate) ** runs);
  }
  expect(shown / weights).toBeGreaterThan(0.95);
  expect(computeDetectionChance({ same, tries }, runs)).toBeCloseTo(shown / weights, 3);
});

it('clean runs come with what they prove', () => {
  expect(describeCertainty({ same: 5, tries: 10 }, 1)).toMatch(/50 % of the time$/);
  expect(describeCertainty(undefined, 5)).toMatch(/rate is unknown.* 46 % or more/);
});
