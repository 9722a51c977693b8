/** A hunt on processes whose trials only take virtual time. */

import { afterEach, beforeEach, vi } from 'vitest';
import { expecting } from '../../../history/gaps/gap.ts';
import { because } from '../../../history/reasons/reason.ts';
import { createCutoffSignal } from '../../../series/hunt/budget.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { runSeeds } from '../../../series/hunt/seeds.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';

export const plan = {
  workloads: ['register', 'set', 'queue', 'counter', 'lock'],
  sizes: [3],
  faults: ['partition', 'kill', 'pause', 'slow', 'membership', 'transfer', 'compact', 'wipe', 'chase'],
  timeMs: null,
  startMs: undefined,
  leftOut: {},
};
export const hunt: Hunt = { kind: 'processes', world: 'processes', target: { system: 'raft' }, bugs: [], plan };

export function useVirtualTime(): void {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'setInterval', 'clearInterval', 'performance'] }));
  afterEach(() => void vi.useRealTimers());
}

/** Every trial ends after its own time and `overheadMs`, and passes unless it has `idleFault`. */
export async function huntFor(
  budgetMs: number | null,
  seedsMax: number | null,
  { overheadMs = (_seed: number): number => 1000, startMs = 0, from = 1, atOnce = 2, idleFault = '' } = {},
) {
  const seeds: number[] = [];
  const hunters: SeedExecutor = {
    seedsPerJob: 1,
    startMs,
    capacity: () => atOnce,
    run: ({ from: seed }, { signal }) =>
      new Promise((resolve) => {
        const { timeMs, workload, faults } = buildSeedSpec(seed, hunt);
        const passed = {
          ...summarizeWithoutVerdict(
            { seed, world: 'processes' },
            faults.includes(idleFault) ? 'vacuous' : 'pass',
            because('interrupted'),
          ),
          tested: [workload, ...faults],
          gaps: [expecting('nodes', ['n3', `n${1 + (seed % 2)}`])],
        };
        seeds.push(seed);
        setTimeout(() => resolve([passed]), timeMs + overheadMs(seed));
        signal.addEventListener('abort', () => resolve([]));
      }),
  };
  const began = performance.now();
  const ended = runSeeds(hunt, hunters, {
    from,
    tally: new HuntTally(),
    seedsMax,
    budgetMs,
    cutoff: createCutoffSignal(budgetMs ?? undefined),
  }).then((tally) => ({
    tally,
    seeds,
    ms: performance.now() - began,
  }));
  await vi.advanceTimersByTimeAsync(Math.max(200_000, 2 * (budgetMs ?? 0)));
  return ended;
}
