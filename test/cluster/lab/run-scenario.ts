/** Runs lab scenarios in the simulator. */

import { seriesLength } from '../../series-length.ts';
import { LabCluster } from './cluster.ts';
import type { LabOptions } from './lab-world.ts';

/** Seeds for each scenario: `LAB_SEEDS=100-200 npx vitest run test/cluster/lab` tries others. */
const SEEDS: readonly number[] = (() => {
  const [from = 1, to = from] = (process.env.LAB_SEEDS ?? seriesLength({ suite: '1', nightly: '1-2' }))
    .split('-')
    .map(Number);
  return Array.from({ length: to - from + 1 }, (_, at) => from + at);
})();

/** Runs a scenario on a fresh cluster for each seed. A failure names its seed. */
export async function runScenario(
  options: LabOptions,
  scenario: (cluster: LabCluster) => void | Promise<void>,
): Promise<void> {
  for (const seed of SEEDS) {
    const cluster = new LabCluster(seed, options);
    try {
      await scenario(cluster);
      cluster.expectSound();
    } catch (error) {
      const broken = cluster.world.violations.map(({ summary }) => ` Broken: ${summary}`).join('');
      if (error instanceof Error) error.message = `seed ${seed}: ${error.message}${broken}`;
      throw error;
    } finally {
      cluster.world.stop();
    }
  }
}
