import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { ClosingNotes } from './test/closing-notes.ts';
import { confineFiles, speedUpProcesses } from './test/environment.ts';
import { seriesLength } from './test/series-length.ts';
import { isInTier, listTestFiles, TIERS, type Tier } from './test/tiers.ts';

const results = process.env.ORDEAL_TEST_RESULTS;

confineFiles();
speedUpProcesses();

const FILES = listTestFiles();
const CORES = availableParallelism();

/**
 * Stages run one after another. A timeout guards against a hang and measures nothing, so it allows for a starved
 * machine.
 */
const QUICK = { groupOrder: 1, maxWorkers: CORES, timeoutMs: 300_000 };
/**
 * These tests often wait for their servers, which leaves room for more workers than cores. The longest need over a
 * minute of processor time, and may get a quarter of a slow core.
 */
const SLOW = { groupOrder: 2, maxWorkers: CORES + 2, timeoutMs: 900_000 };
const ALONE = { groupOrder: 3, maxWorkers: 1, timeoutMs: 300_000 };
const STAGES = { unit: QUICK, smoke: QUICK, integration: SLOW, sanitizers: SLOW, serial: ALONE };

function defineProject(tier: Tier, isIsolated: boolean): TestProjectInlineConfiguration {
  const { groupOrder, maxWorkers, timeoutMs } = STAGES[tier];
  const timeout = seriesLength({ suite: timeoutMs, nightly: 5 * timeoutMs });
  return {
    extends: true,
    test: {
      name: isIsolated ? `${tier}, isolated` : tier,
      include: FILES.filter((file) => isInTier(file, tier) && file.isIsolated === isIsolated).map(({ path }) => path),
      isolate: isIsolated,
      provide: { tier },
      setupFiles: tier === 'sanitizers' ? ['test/sanitizers.ts'] : [],
      sequence: { groupOrder },
      maxWorkers,
      testTimeout: timeout,
      hookTimeout: timeout,
    },
  };
}

const REPORTERS = ['default', new ClosingNotes()];

export default defineConfig({
  resolve: { alias: { ordeal: fileURLToPath(new URL('index.ts', import.meta.url)) } },
  test: {
    // Simulations make much short-lived garbage. Ordeal's own threads have a large young generation too.
    execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=32'],
    // Keeps the compiled sources between runs, which halves the time of a single file.
    fsModuleCache: true,
    // The tests fill the machine, which would turn an expected violation into `unknown`. The tests of that rule supply
    // their own load. A simulated program reads the date, so its trace is certain only with a fixed one.
    env: { ORDEAL_IGNORE_OVERLOAD: '1', ORDEAL_DATE: process.env.ORDEAL_DATE ?? 'legacy' },
    setupFiles: ['test/setup.ts'],
    projects: TIERS.flatMap((tier) => [defineProject(tier, true), defineProject(tier, false)]),
    // CI reads the counts of its closing line from the JSON record.
    reporters: results ? [...REPORTERS, ['json', { outputFile: results }]] : REPORTERS,
  },
});
