import { once } from 'node:events';
import { afterEach, expect, it, vi } from 'vitest';
import { runHunt } from '../../../series/hunt/driver.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { buildSummary } from '../summaries.ts';

const BUDGET_MS = 600_000;
const plan = { workloads: ['register'], sizes: [1], faults: ['kill'], timeMs: null, leftOut: {} };
const shared = { target: { system: 'etcd' }, bugs: [], plan };
const parts = {
  main: { ...shared, kind: 'servers', world: 'simulator' },
  onProcesses: { ...shared, kind: 'processes', world: 'processes' },
} as const;

afterEach(() => vi.useRealTimers());

/** Each seed passes after 30 s, except the second. */
async function huntWithSecondSeed(runSecond: SeedExecutor['run']) {
  vi.useFakeTimers();
  const tally = new HuntTally();
  const createExecutor = ({ world }: Hunt): SeedExecutor => ({
    seedsPerJob: 1,
    capacity: () => 1,
    async run(batch, signals) {
      if (batch.from === 2 && world === 'simulator') return runSecond(batch, signals);
      await new Promise((resolve) => setTimeout(resolve, 30_000));
      return [buildSummary('pass', { seed: batch.from, world, tested: ['register', 'kill'] })];
    },
  });
  const hunt = runHunt(parts, { from: 1, seedsMax: null, budgetMs: BUDGET_MS, tally, createExecutor });
  await vi.advanceTimersByTimeAsync(2 * BUDGET_MS);
  await hunt;
  return tally.outcome;
}

it('a simulated seed that hangs until processes take over runs until its own limit', async () => {
  const hang: SeedExecutor['run'] = (_, { signal }) =>
    Promise.race([
      once(signal, 'abort').then(() => []),
      new Promise<TrialSummary[]>((resolve) => setTimeout(resolve, BUDGET_MS, [buildSummary('broken', { seed: 2 })])),
    ]);
  expect(await huntWithSecondSeed(hang)).toBe('broken');
});

it.each([
  { codes: ['program-unfit'], outcome: 'pass' },
  { codes: ['program-unfit', 'contradiction-untrusted'], outcome: 'broken' },
])('a hunt whose simulated seed broke with $codes is $outcome', async ({ codes, outcome }) => {
  const reasons = codes.map((code) => ({ code, data: {}, text: '' }));
  const refused = buildSummary('broken', { seed: 2, world: 'simulator', reasons });
  expect(await huntWithSecondSeed(async () => [refused])).toBe(outcome);
});
