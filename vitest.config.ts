import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const results = process.env.ORDEAL_TEST_RESULTS;

// Node parses these certificates at every start. The tests start thousands of processes, and none of them leaves this machine.
delete process.env.NODE_EXTRA_CA_CERTS;

const pathOf = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const FILES = ['checker', 'examples', 'test'].flatMap((folder) =>
  readdirSync(pathOf(folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts') && !name.includes('node_modules'))
    .map((name) => `${folder}/${name}`),
);
/** Small files that take long. The isolated files start first, so none of these is left for the end. */
const LONG = /^(examples|test\/(format-\d+|project))\//;
const CHANGES_GLOBAL_STATE = /\bvi\b|own-definitions|shared-runner|process\.(chdir|on\(|env\.\w+ =)/;
/** All other files share a process, which loads the source once. */
const ISOLATED = FILES.filter(
  (file) => LONG.test(file) || CHANGES_GLOBAL_STATE.test(readFileSync(pathOf(file), 'utf8')),
);

export default defineConfig({
  resolve: { alias: { ordeal: pathOf('index.ts') } },
  test: {
    setupFiles: ['test/setup.ts'],
    projects: [
      { extends: true, test: { name: 'isolated', include: ISOLATED } },
      { extends: true, test: { name: 'shared', include: FILES, exclude: ISOLATED, isolate: false } },
    ],
    // Generous: a timeout guards against a hang, it measures nothing, and a machine may be starved.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    // One more than CI has cores, because many tests wait for their servers.
    maxWorkers: 3,
    // CI reads the counts of its closing line from the JSON record.
    reporters: results ? ['default', ['json', { outputFile: results }]] : ['default'],
  },
});
