/** Runs a planned hunt, for `ordeal hunt`, a night, a canary or a worker: divides its seeds and time among worlds. */

import type { Hunt } from './hunt.ts';
import type { Hunters } from './hunters.ts';
import { nextSeed } from './next-seed.ts';
import { type HuntLimits, runSeeds } from './seeds.ts';
import type { HuntParts } from './worlds.ts';

/** The seeds that one world gets. */
export type Share = Pick<HuntLimits, 'from' | 'seedsMax'>;

/** `tally` is the one that the hunt was planned with, and `budgetMs` counts from its beginning. */
export interface HuntOptions extends Omit<HuntLimits, 'onProgress'> {
  hunters(hunt: Hunt, share: Share): Hunters | Promise<Hunters>;
  /** Called when a violation has stopped the seeds. Resolves to whether the hunt goes on. Default: it does not. */
  readonly afterFind?: () => Promise<boolean>;
  readonly onProgress?: ((hunt: Hunt) => void) | undefined;
}

/** What real processes get of a hunt in both worlds. */
const PROCESS_SHARE = { ofTime: 0.2, ofSeeds: 0.01 };
/** If planning has used up the budget, the first trials may still begin. */
const BUDGET_LEFT_MIN_MS = 1000;
/** A few seeds still follow a violation in planning: a whole trial repeats and shrinks better than a brief one. */
const SEEDS_AFTER_FIND_MAX = 10;

/** Real processes come last, so that a failure that both worlds can show is found where it repeats exactly. */
export async function runHunt({ main, onProcesses }: HuntParts, options: HuntOptions): Promise<void> {
  const { from, seedsMax, tally, signal, keepGoing, afterFind, endsAt = () => true } = options;
  const stopsAtFind = !keepGoing && afterFind === undefined;
  if (stopsAtFind && [...tally.finds.keys()].some(endsAt)) {
    await runPart(main, { from, seedsMax: Math.min(seedsMax ?? Infinity, SEEDS_AFTER_FIND_MAX) }, 1, options);
    return;
  }
  if (onProcesses === undefined) {
    await runPart(main, { from, seedsMax }, 1, options);
    return;
  }
  const { simulated, real } = divided(seedsMax);
  const goesOn = await runPart(main, { from, seedsMax: simulated }, 1 - PROCESS_SHARE.ofTime, options);
  if (!goesOn || signal?.aborted || real === 0) return;
  // A program that ran away in the simulator must not get the real machine.
  if (tally.spoiled.some(({ outcome }) => outcome === 'broken')) return;
  const next = simulated === null ? nextSeed(from, tally) : from + simulated;
  await runPart(onProcesses, { from: next, seedsMax: real }, 1, options);
}

function divided(seeds: number | null) {
  if (seeds === null) return { simulated: null, real: null };
  const real = Math.min(seeds - 1, Math.ceil(seeds * PROCESS_SHARE.ofSeeds));
  return { simulated: seeds - real, real };
}

/** Hunts in one world, for a share of the time that is left. Resolves to whether the hunt goes on. */
async function runPart(hunt: Hunt, share: Share, timeShare: number, options: HuntOptions): Promise<boolean> {
  const { tally, cutoff, keepGoing, afterFind } = options;
  // A plan that was cut short is incomplete, and must not reach a queue.
  if (cutoff?.aborted) return false;
  const wholeMs = options.budgetMs ?? Infinity;
  let budgetMs = timeShare * Math.max(wholeMs - tally.effort.wallMs, Math.min(wholeMs, BUDGET_LEFT_MIN_MS));
  const hunters = await options.hunters(hunt, share);
  const deadline = performance.now() + budgetMs;
  const end = share.from + (share.seedsMax ?? Infinity);
  const onProgress = (): void => options.onProgress?.(hunt);
  let goesOn = true;
  for (let { from } = share; goesOn && budgetMs > 0 && from < end; from = nextSeed(from, tally)) {
    const known = tally.finds.size;
    await runSeeds(hunt, hunters, { ...options, from, seedsMax: end - from, budgetMs, onProgress });
    if (keepGoing || tally.finds.size === known) break;
    goesOn = (await afterFind?.()) ?? false;
    budgetMs = deadline - performance.now();
  }
  await hunters.release?.();
  return goesOn;
}
