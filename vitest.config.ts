import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

const results = process.env.ORDEAL_TEST_RESULTS;

/** These mock no module and leave no global state behind, so their files share a process and load the source once. */
const SHARED = ['checker/*/test', 'test/{cluster,history,workload}', 'test/world/simulator'].map(
  (folder) => `${folder}/**/*.test.ts`,
);

export default defineConfig({
  resolve: { alias: { ordeal: fileURLToPath(new URL('index.ts', import.meta.url)) } },
  test: {
    setupFiles: ['test/setup.ts'],
    projects: [
      { extends: true, test: { name: 'isolated', include: ['{test,examples}/**/*.test.ts'], exclude: SHARED } },
      { extends: true, test: { name: 'shared', include: SHARED, isolate: false } },
    ],
    // Generous: a timeout guards against a hang, it measures nothing, and a machine may be starved.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    maxWorkers: 2,
    // CI reads the counts of its closing line from the JSON record.
    reporters: results ? ['default', ['json', { outputFile: results }]] : ['default'],
  },
});
