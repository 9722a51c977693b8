import { describe, it } from 'vitest';
import { COMMAND } from '../cli/command.ts';
import { lacks, lacksPtrace } from '../needs.ts';
import { seriesLength } from '../series-length.ts';
import { type Case, needsMount, needsPython, PLAIN, repeatsFailure, simulatesServers } from './case.ts';
import { expectNoFailure } from './define-tests.ts';
import { fitted } from './draw-case.ts';
import { CHECKED_ELSEWHERE } from './found-cases/checked-elsewhere.ts';
import { caseOfSeed, GROWING_PATIENCE, shrink, tryCase } from './search.ts';

const FIRST_SEED = 1000 * Number(process.env.ORDEAL_TEST_SEED ?? 1);
const SHRINK_BUDGET_MS = 30_000;

/** The other cases may take a minute each, and are left to bench/self-test.ts. */
function isQuick(one: Case): boolean {
  const { command, world, faults, trials, otherSpelling, inBothWorlds } = one;
  if (command === 'nightly' || trials > 1) return false;
  if (simulatesServers(one)) return command.startsWith('run') && !inBothWorlds && otherSpelling === null;
  return (world === 'simulator' && !inBothWorlds) || (faults?.length === 0 && otherSpelling === null);
}

/** The machine's load cannot leave these undecided, and each takes a single command. */
const isSimulatedNode = (one: Case): boolean =>
  isQuick(one) && one.description === 'defineNode' && one.world === 'simulator' && !repeatsFailure(one);

const SHORT = { seeds: 2, takes: isSimulatedNode, patiences: [2], found: [] };
const LONG = { seeds: 10, takes: isQuick, patiences: GROWING_PATIENCE, found: Object.entries(CHECKED_ELSEWHERE) };
/** Only the usual seeds are known to be decided in one try. */
const SEARCH = process.env.ORDEAL_TEST_SEED === undefined ? seriesLength({ suite: SHORT, nightly: LONG }) : LONG;

const quickCases = new Map<number, Case>();
for (let seed = FIRST_SEED; quickCases.size < SEARCH.seeds; seed++) {
  const one = await caseOfSeed(seed);
  if (SEARCH.takes(one)) quickCases.set(seed, one);
}

describe.skipIf(await lacksPtrace())("Ordeal agrees with the store's own journal", () => {
  for (const [seed, one] of quickCases) {
    it.skipIf(needsPython(one) && lacks('python3'))(`in seed ${seed}`, async () => {
      const tried = await tryCase(COMMAND, one, SEARCH.patiences);
      expectNoFailure(tried.failures.length === 0 ? tried : await shrink(COMMAND, seed, tried, SHRINK_BUDGET_MS));
    });
  }

  for (const [what, fields] of SEARCH.found) {
    const one = fitted({ ...PLAIN, ...fields });
    it.skipIf(needsMount(one) && lacks('mount'))(`about ${what}`, async () => {
      expectNoFailure(await tryCase(COMMAND, one, SEARCH.patiences));
    });
  }
});
