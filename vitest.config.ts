import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { confineFiles, speedUpProcesses } from './test/environment.ts';
import { SkipSummary } from './test/skip-summary.ts';
import { startsProcesses } from './test/starts-processes.ts';

const results = process.env.ORDEAL_TEST_RESULTS;
/** `npm run test:quick` runs only the files that start no process. */
const isQuick = process.argv.includes('--mode=quick');

confineFiles();
speedUpProcesses();

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const FILES = ['checker', 'examples', 'test'].flatMap((folder) =>
  readdirSync(pathOf(folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts') && !name.includes('node_modules'))
    .map((name) => `${folder}/${name.replaceAll(sep, '/')}`)
    .filter((file) => !(isQuick && startsProcesses(pathOf(file)))),
);
/** Replaced modules and timers would reach other files, and so would what Ordeal has learnt from a replaced environment. */
const NEEDS_OWN_PROCESS = /\bvi\.(mock|stubEnv|useFakeTimers)\b|\buseVirtualTime\(|process\.on\(/;
/** All other files share a process, which loads the source once. */
const ISOLATED = FILES.filter((file) => NEEDS_OWN_PROCESS.test(readFileSync(pathOf(file), 'utf8')));
const LONG = /\/test\/(format-\d+\/|project\/|manual\/tutorial)/;
const SHORT = /\/(checker\/porcupine-ts|test\/(checker|cluster\/(?!lab)|history|world))/;

/** Vitest takes a large file for a long one. Here small files that take long start early, and short ones keep the cores busy at the end. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // The isolated files stay together, because a shared process ends when one of them is next.
    const rank = ({ project, moduleId }: TestSpecification): number =>
      project.name === 'isolated' ? 0 : LONG.test(moduleId) ? 1 : SHORT.test(moduleId) ? 3 : 2;
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

const REPORTERS = ['default', new SkipSummary()];

export default defineConfig({
  resolve: { alias: { ordeal: pathOf('index.ts') } },
  test: {
    // Simulations make much short-lived garbage. Ordeal's own threads have a large young generation too.
    execArgv: ['--min-semi-space-size=32', '--max-semi-space-size=32'],
    // Keeps the compiled sources between runs, which halves the time of a single file.
    experimental: { fsModuleCache: true },
    // The tests fill the machine, which would turn an expected violation into `unknown`. The tests of that rule supply their own load.
    env: { ORDEAL_IGNORE_OVERLOAD: '1' },
    setupFiles: ['test/setup.ts'],
    sequence: { sequencer: LongFirst },
    projects: [
      { extends: true, test: { name: 'isolated', include: ISOLATED } },
      { extends: true, test: { name: 'shared', include: FILES, exclude: ISOLATED, isolate: false } },
    ],
    // Generous: a timeout guards against a hang, it measures nothing, and a machine may be starved.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // One more than there are cores if tests wait for their servers.
    maxWorkers: availableParallelism() + (isQuick ? 0 : 1),
    // CI reads the counts of its closing line from the JSON record.
    reporters: results ? [...REPORTERS, ['json', { outputFile: results }]] : REPORTERS,
  },
});
