import { describe, expect, it } from 'vitest';
import { COMMAND } from '../cli/command.ts';
import { lacks, lacksPtrace } from '../needs.ts';
import { type Case, needsMount, PLAIN, simulatesServers } from './case.ts';
import { fitted } from './draw-case.ts';
import { FOUND_CASES } from './found-cases.ts';
import { caseOfSeed, describeFailures, shrink, type Tried, tryCase } from './search.ts';

const SEEDS = 10;
const FIRST_SEED = 1000 * Number(process.env.ORDEAL_TEST_SEED ?? 1);
const SHRINK_BUDGET_MS = 30_000;

/** The other cases may take a minute each, and are left to bench/self-test.ts. */
function isQuick(one: Case): boolean {
  const { command, world, faults, trials, otherSpelling, inBothWorlds } = one;
  if (command === 'nightly' || trials > 1) return false;
  if (simulatesServers(one)) return command.startsWith('run') && !inBothWorlds && otherSpelling === null;
  return (world === 'simulator' && !inBothWorlds) || (faults?.length === 0 && otherSpelling === null);
}

function quickSeeds(): number[] {
  const seeds: number[] = [];
  for (let seed = FIRST_SEED; seeds.length < SEEDS; seed++) if (isQuick(caseOfSeed(seed))) seeds.push(seed);
  return seeds;
}

const expectNoFailure = (tried: Tried): void => expect(tried.failures.length, describeFailures(COMMAND, tried)).toBe(0);

describe.skipIf(await lacksPtrace())("Ordeal agrees with the store's own journal", () => {
  it.each(quickSeeds())('in seed %i', async (seed) => {
    const tried = await tryCase(COMMAND, caseOfSeed(seed));
    expectNoFailure(tried.failures.length === 0 ? tried : await shrink(COMMAND, seed, tried, SHRINK_BUDGET_MS));
  });

  for (const [what, fields] of Object.entries(FOUND_CASES)) {
    const one = fitted({ ...PLAIN, ...fields });
    it.skipIf(needsMount(one) && lacks('mount'))(`about ${what}`, async () => {
      expectNoFailure(await tryCase(COMMAND, one));
    });
  }
});
