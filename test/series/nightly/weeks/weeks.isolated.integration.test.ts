/** Two weeks of a project, through the real commands. weeks.ts draws them, and model.ts says what must hold. */

import { beforeAll, it, vi } from 'vitest';
import { limitsOf } from '../../../../series/repro/certainty.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { seriesLength } from '../../../series-length.ts';
import { installMachine } from './machine.ts';
import { Weeks } from './weeks.ts';

vi.mock('../../../../runtime/user-code/user-module.ts', async (original) => ({
  ...(await original<object>()),
  importUserModule: async (file: string) => (await import('./store.ts')).evaluateSystemFile(file),
}));
// All commands run in this process, but the writer of an earlier one has ended.
vi.mock('../../../../history/store/writer-identity.ts', async (original) => ({
  ...(await original<object>()),
  mayBeAlive: (_: unknown, heartbeatAt: number) => heartbeatAt >= performance.timeOrigin,
}));
vi.mock('../../../../series/machine-load.ts', async (original) => ({
  ...(await original<object>()),
  watchLoad: () => () => {},
}));
// Commands ask git the same few questions hundreds of times.
vi.mock('node:child_process', async (original) => {
  const real = await original<typeof import('node:child_process')>();
  const { cacheUntilCommit } = await import('./git-cache.ts');
  return { ...real, spawnSync: cacheUntilCommit(real.spawnSync), execFileSync: cacheUntilCommit(real.execFileSync) };
});
// An error of the command itself would otherwise pass for a red night.
vi.mock('../../../../cli/fatal-error.ts', async (original) => ({
  ...(await original<object>()),
  reportFatalError: (error: unknown) => Promise.reject(error),
}));

const FIRST_SEED = 1000 * Number(process.env.ORDEAL_TEST_SEED ?? 1);
/** By default, the suite's two have a failure by hand, and a rare bug that outlives a renaming and its expectation. */
const OFFSETS = seriesLength({ suite: [0, 4], nightly: [...Array(40).keys()] });
const SEEDS = OFFSETS.map((offset) => FIRST_SEED + offset);

beforeAll(() => {
  installMachine();
  // A rare failure would otherwise take a thousand clean replays to close.
  Object.assign(limitsOf(parseSpec({ seed: 1, world: 'simulator' })), { triesMin: 3, triesMax: 25 });
});

it.each(SEEDS)(
  'no night is green while a known bug is unfixed and unexpected, and fixed ones close: seed %i',
  async (seed) => {
    const weeks = new Weeks(seed, scratchDirectory());
    await weeks.live(14);
    await weeks.fixAllAndClose();
  },
);
