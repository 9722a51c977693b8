/**
 * Runs a planned hunt: a search that tries one seed after another until a trial shows a violation (a "find"). If the
 * hunt has a part in the simulator and one on real processes, handover.ts divides the seeds and the time between them.
 * It serves `ordeal hunt`, nightly runs, canaries and queue workers.
 */

import { chooseFirstProcessSeed, planSimulatorShare } from './handover.ts';
import type { Hunt } from './hunt.ts';
import { findNextSeed } from './next-seed.ts';
import { findScenario } from './scenarios/table.ts';
import { LONG_HUNT_MS } from './search/servers.ts';
import type { SeedExecutor } from './seed-executor.ts';
import { buildSeedSpec } from './seed-spec.ts';
import { type HuntLimits, runSeeds } from './seeds.ts';
import type { HuntParts } from './worlds.ts';

/** The seeds that one world gets. */
export type SeedShare = Pick<HuntLimits, 'from' | 'seedsMax'>;

/** `tally` is the one that the hunt was planned with, and `budgetMs` counts from its beginning. */
export interface HuntOptions extends Omit<HuntLimits, 'onProgress'> {
  /** Creates the executor that runs one part's seeds, on this machine or on a queue. */
  createExecutor(hunt: Hunt, share: SeedShare): SeedExecutor | Promise<SeedExecutor>;
  readonly onProgress?: ((hunt: Hunt) => void) | undefined;
}

/** If planning has used up the budget, the first trials may still begin. */
const BUDGET_LEFT_MIN_MS = 1000;
/**
 * If a planning trial has already found a violation, a few seeds still run: a full trial reproduces and shrinks better
 * than a brief one.
 */
const SEEDS_AFTER_FIND_MAX = 10;

/** The simulator goes first, so that a failure that both worlds can show is found where it reproduces exactly. */
export async function runHunt({ main, onProcesses }: HuntParts, options: HuntOptions): Promise<void> {
  const { from, seedsMax, tally, signal, keepGoing, endsAt = () => true } = options;
  const isFaultFree = main.scenario !== undefined && buildSeedSpec(from, main).schedule.length === 0;
  tally.needsFault = main.plan.faults.length > 0 && !isFaultFree;
  tally.aims = (findScenario(main.scenario)?.aims ?? []).filter(
    ({ onlyIn = main.kind, onlyAs = main.scenario }) => onlyIn === main.kind && onlyAs === main.scenario,
  );
  if (tally.gaveUp) return;
  if (!keepGoing && [...tally.finds.keys()].some(endsAt)) {
    await runPart(main, { from, seedsMax: Math.min(seedsMax ?? Infinity, SEEDS_AFTER_FIND_MAX) }, 1, options);
    return;
  }
  if (onProcesses === undefined) {
    await runPart(main, { from, seedsMax }, 1, options);
    return;
  }
  const simulated = planSimulatorShare(main, onProcesses, options);
  const shouldContinue = await runPart(main, { from, seedsMax: simulated.seedsMax }, simulated.timeShare, {
    ...options,
    createExecutor: async (hunt, share) => simulated.limit(await options.createExecutor(hunt, share)),
  });
  const next = findNextSeed(from, tally);
  // Seeds of servers run out of order, so some below the highest may not have run.
  const seedsUsed = main.kind === 'servers' ? tally.seeds + tally.stopped.length : next - from;
  const seedsLeft = seedsMax === null ? null : Math.max(0, seedsMax - seedsUsed);
  if (!shouldContinue || signal?.aborted || seedsLeft === 0) return;
  // A broken simulated trial may mean a runaway program, which must not run unconfined on the real machine.
  if (tally.brokenOrUnknown.some(({ outcome }) => outcome === 'broken')) return;
  if (tally.trials === 0) tally.simulatorRefusal ??= 'no simulated seed ended in time; give a longer budget';
  tally.firstProcessSeed = chooseFirstProcessSeed(onProcesses, next, seedsLeft);
  await runPart(onProcesses, { from: tally.firstProcessSeed, seedsMax: seedsLeft }, 1, options);
}

/** Hunts in one world, for a share of the time that is left. Resolves to whether the hunt goes on. */
async function runPart(hunt: Hunt, share: SeedShare, timeShare: number, options: HuntOptions): Promise<boolean> {
  const { tally, cutoff, keepGoing, followUp } = options;
  // A plan that was cut short is incomplete, and must not reach a queue.
  if (cutoff?.aborted) return false;
  const totalBudgetMs = options.budgetMs ?? Infinity;
  const budgetMs =
    timeShare * Math.max(totalBudgetMs - tally.effort.wallMs, Math.min(totalBudgetMs, BUDGET_LEFT_MIN_MS));
  const executor = await options.createExecutor(hunt, share);
  const findsBefore = tally.finds.size;
  const isLong = totalBudgetMs >= LONG_HUNT_MS && Number.isFinite(totalBudgetMs);
  const onProgress = () => options.onProgress?.(hunt);
  if (budgetMs > 0) await runSeeds(hunt, executor, { ...options, ...share, budgetMs, isLong, onProgress });
  await executor.release?.();
  return keepGoing ? followUp?.wantsMore !== false : tally.finds.size === findsBefore;
}
