import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { confineFiles, speedUpProcesses } from './test/environment.ts';
import { SkipSummary } from './test/skip-summary.ts';
import { listTestFiles, TIERS, type Tier } from './test/tiers.ts';

const results = process.env.ORDEAL_TEST_RESULTS;

confineFiles();
speedUpProcesses();

const FILES = listTestFiles();

function defineProject(tier: Tier, isIsolated: boolean): TestProjectInlineConfiguration {
  return {
    extends: true,
    test: {
      name: isIsolated ? `${tier}, isolated` : tier,
      include: FILES.filter((file) => file.tier === tier && file.isIsolated === isIsolated).map(({ path }) => path),
      isolate: isIsolated,
      provide: { tier },
    },
  };
}

const REPORTERS = ['default', new SkipSummary()];

export default defineConfig({
  resolve: { alias: { ordeal: fileURLToPath(new URL('index.ts', import.meta.url)) } },
  test: {
    // Simulations make much short-lived garbage. Ordeal's own threads have a large young generation too.
    execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=32'],
    // Keeps the compiled sources between runs, which halves the time of a single file.
    experimental: { fsModuleCache: true },
    // The tests fill the machine, which would turn an expected violation into `unknown`. The tests of that rule supply their own load.
    env: { ORDEAL_IGNORE_OVERLOAD: '1' },
    setupFiles: ['test/setup.ts'],
    projects: TIERS.flatMap((tier) => [defineProject(tier, true), defineProject(tier, false)]),
    testTimeout: 300_000,
    hookTimeout: 300_000,
    maxWorkers: availableParallelism() + 1,
    // CI reads the counts of its closing line from the JSON record.
    reporters: results ? [...REPORTERS, ['json', { outputFile: results }]] : REPORTERS,
  },
});
