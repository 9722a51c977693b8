import { describe, expect, it } from 'vitest';
import { COMMAND } from '../cli/command.ts';
import { lacksPtrace } from '../needs.ts';
import { briefly, caseOfSeed, describeFailures, shrink, tryCase } from './search.ts';

/** About a minute. */
const SEEDS = 6;
const FIRST_SEED = SEEDS * Number(process.env.ORDEAL_TEST_SEED ?? 1);
const SHRINK_BUDGET_MS = 30_000;

describe.skipIf(await lacksPtrace())("Ordeal agrees with the store's own journal", () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    const one = caseOfSeed(seed);
    it(`in seed ${seed}: ${one.command} of a store described by ${one.description}`, async () => {
      const tried = await tryCase(COMMAND, one);
      if (tried.failures.length > 0)
        expect.fail(describeFailures(COMMAND, await shrink(COMMAND, seed, tried, SHRINK_BUDGET_MS)));
      expect(tried.runs, briefly(one)).not.toHaveLength(0);
    });
  }
});
