import { expect, it, vi } from 'vitest';
import { CORRECT_RULES } from '../../../cluster/raft/rules.ts';
import { CORRECT_REPLICA_RULES } from '../../../cluster/replica/rules.ts';
import { createSingleTrialOptions } from '../../../series/runner.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { seriesLength } from '../../series-length.ts';
import { sharedRunner } from '../shared-runner.ts';
import { buildScenarioSpec } from './specs.ts';

// This process has no bug catalogue, only the correct rules.
vi.mock('../../../cluster/bugs/catalogue.ts', () => ({
  BUGS: [],
  findBug: () => {
    throw new RangeError('there is no bug');
  },
  rulesFor: () => ({ raft: CORRECT_RULES, replica: CORRECT_REPLICA_RULES }),
}));

const SEEDS = seriesLength({ suite: 3, nightly: 12 });
const TIME_MS = 500;
// Its thread runs the compiled program, which has the catalogue.
const { runner } = sharedRunner();

it(`trace hashes with all bugs off equal those without the catalogue, for ${SEEDS} seeds`, async () => {
  const withCatalogue: unknown[] = [];
  const without: string[] = [];
  for (let seed = 0; seed < SEEDS; seed++) {
    const spec = buildScenarioSpec(seed, { bugs: [], timeMs: TIME_MS });
    withCatalogue.push((await runner.run(spec, createSingleTrialOptions()))?.traceHash);
    without.push((await simulateTrial(spec, { details: false })).traceHash);
  }
  expect(new Set(without).size).toBe(SEEDS);
  expect(without).toEqual(withCatalogue);
});
