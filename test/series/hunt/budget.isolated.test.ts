/** The order of seeds and the budget of a hunt on processes, with trials that only take virtual time. */

import { expect, it, vi } from 'vitest';
import { listMissing } from '../../../history/gaps/gap.ts';
import { because } from '../../../history/reasons/reason.ts';
import { createCutoffSignal } from '../../../series/hunt/budget.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import { estimateMainPhaseMs } from '../../../series/hunt/search/trial-length.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { runSeeds } from '../../../series/hunt/seeds.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../../../series/summary.ts';
import { buildSummary } from '../summaries.ts';
import { hunt, huntFor, plan, useVirtualTime } from './virtual-hunt.ts';

useVirtualTime();

it('seeds go first to what no passing trial has tested', async () => {
  const { tally, seeds } = await huntFor(60_000, null);
  const all = [...plan.workloads, ...plan.faults];
  expect([...tally.tested.keys()].sort()).toEqual(all.sort());
  expect(Math.max(...seeds)).toBeGreaterThan(seeds.length);
});

it('only a node that served in no trial is a gap of the hunt', async () => {
  expect(listMissing((await huntFor(null, 2)).tally.gaps.shared, 'nodes')).toEqual(['n3']);
});

it('every seed of a range runs once', async () => {
  const { seeds } = await huntFor(null, 20);
  expect(seeds.sort((a, b) => a - b)).toEqual(Array.from({ length: 20 }, (_, at) => at + 1));
});

it.each([1, 9000, 25_000, 60_000])('no trial starts that cannot end with a budget of %i ms', async (budgetMs) => {
  const { tally, ms } = await huntFor(budgetMs, null);
  expect({ outcome: tally.outcome, stopped: tally.stopped }).toEqual({ outcome: 'pass', stopped: [] });
  expect(ms).toBeLessThanOrEqual(Math.max(6000, budgetMs + 2000));
});

it('a store that has not recovered at the cutoff is neither accused nor passed', async () => {
  const { tally, ms } = await huntFor(20_000, null, { overheadMs: (seed) => (seed === 1 ? 29_000 : 1000) });
  expect({ outcome: tally.outcome, ms }).toEqual({ outcome: 'unknown', ms: 27_000 });
});

it('a hunt in which no trial ends stops at the cutoff, and does not pass', async () => {
  const { tally, ms } = await huntFor(20_000, null, { overheadMs: () => 100_000 });
  expect({ outcome: tally.outcome, ms }).toEqual({ outcome: 'vacuous', ms: 27_000 });
});

it('the first trials allow for a slow start that planning has shown', async () => {
  const { tally, ms } = await huntFor(22_000, null, { overheadMs: () => 20_000, startMs: 20_000 });
  expect(tally.outcome).toBe('pass');
  expect(ms).toBeLessThanOrEqual(25_500);
});

/**
 * Of the seeds 1 and 2, one passes at once. The other is taken after `takenMs`, and misses its deadline 100 s after the
 * hunt began. If it is stopped before, it returns `shown`.
 */
async function withStuckSeed(
  stuck: Hunt,
  {
    seed = 2,
    takenMs = 0,
    cutoff = createCutoffSignal(60_000),
    shown = [] as TrialSummary[],
    checksFailure = false,
  } = {},
): Promise<HuntTally> {
  const run: SeedExecutor['run'] = ({ from }, { signal, onTaken, onFailure }) =>
    new Promise((resolve) => {
      if (from !== seed) resolve([buildSummary('pass', { seed: from })]);
      if (checksFailure) onFailure?.();
      setTimeout(() => onTaken?.(), takenMs);
      setTimeout(() => resolve([buildSummary('violation', { seed })]), 100_000);
      signal.addEventListener('abort', () => setTimeout(() => resolve(shown), 6000));
    });
  const limits = { from: 1, seedsMax: 2, budgetMs: 60_000, cutoff, tally: new HuntTally() };
  const ended = runSeeds(stuck, { seedsPerJob: 1, capacity: () => 2, run }, limits);
  await vi.advanceTimersByTimeAsync(101_000);
  return ended;
}

it.each([
  [0, 'unknown', []],
  [45_000, 'pass', [2]],
  [66_000, 'pass', [2]],
])(
  'a hunt whose last trial began after %i ms, and has not ended at the cutoff, is %s',
  async (takenMs, outcome, stopped) => {
    const tally = await withStuckSeed(hunt, { takenMs });
    expect({ outcome: tally.outcome, stopped: tally.stopped }).toEqual({ outcome, stopped });
  },
);

it('a contradiction counts, although the budget stopped its trial', async () => {
  const shown = [buildSummary('violation', { seed: 2 })];
  expect([...(await withStuckSeed(hunt, { takenMs: 66_000, shown })).finds.keys()]).toEqual(shown);
});

it('the budget stops the check of a failure, which then counts as it stands', async () => {
  const shown = [buildSummary('unknown', { seed: 2 })];
  expect((await withStuckSeed(hunt, { takenMs: 66_000, checksFailure: true, shown })).outcome).toBe('unknown');
});

it.each([1, 2])('a hosted node that hangs in seed %i makes the hunt unknown', async (seed) => {
  expect((await withStuckSeed(createHostedHunt({}, [], 1000), { seed })).outcome).toBe('unknown');
});

it('no trial begins after the cutoff', async () => {
  const tally = await withStuckSeed(hunt, { cutoff: AbortSignal.abort() });
  expect({ outcome: tally.outcome, trials: tally.trials }).toEqual({ outcome: 'vacuous', trials: 0 });
});

it.each([
  [false, 'vacuous'],
  [true, 'pass'],
])('with delays that had no effect, and peersConnected %s, a hunt is %s', (peersConnected, outcome) => {
  const tally = new HuntTally();
  const idle = because('fault-without-effect', { name: 'slow', times: 1, why: '' });
  tally.add({ ...summarizeWithoutVerdict({ seed: 1, world: 'processes' }, 'vacuous', idle), peersConnected });
  tally.add({
    ...summarizeWithoutVerdict({ seed: 2, world: 'processes' }, 'pass', idle),
    reasons: [],
    tested: ['kill'],
    peersConnected,
  });
  expect(tally.outcome).toBe(outcome);
});

it('a seed that takes over a quarter of the budget waits for the cheaper scenarios', async () => {
  const { seeds } = await huntFor(50_000, null, { atOnce: 1 });
  const lengths = seeds
    .map((seed) => buildSeedSpec(seed, hunt))
    .filter(({ scenario }) => scenario !== 'leader-cut-off')
    .map((spec) => estimateMainPhaseMs(spec, 1000));
  expect(lengths.length).toBeGreaterThan(4);
  expect(Math.max(...lengths)).toBeLessThan(50_000 / 4);
});
