/** Chooses the kinds of fault of a sequence: a few at a time, so that each occurs often and none hides another. */

import type { Fault } from '../../../nemesis/fault.ts';
import { changesMembers, delaysAnyLink, type FaultPredicate } from '../../../nemesis/lookup.ts';
import { chance, namedDraws, pick, shuffle } from '../../../runtime/draw.ts';

export type KindChoice = (seed: number, possible: readonly Fault[]) => Fault[];

interface RemovingKinds {
  /** How many different kinds a trial has. Default: one. */
  readonly counts?: readonly number[];
  /** Which faults are chosen first, and how often. */
  readonly preferred?: readonly [isPreferred: FaultPredicate, ppm: number];
  /** How often a fault of another kind joins them. */
  readonly extraPpm?: number;
}

const MIXED_KIND_COUNTS = [2, 3, 4];

const createDraw = (seed: number) =>
  namedDraws(seed, 'hunt.kinds', ['order', 'count', 'prefers', 'leaderCount', 'hasExtra']);

/** One change of members excludes the next, so a short trial has room for only one such kind. */
function shuffleKinds(seed: number, possible: readonly Fault[]): Fault[] {
  const draw = createDraw(seed);
  const drawn = shuffle((_, index) => draw('order', index), 0, possible);
  const furtherChanges = drawn.filter(changesMembers).slice(1);
  return drawn.filter((fault) => !furtherChanges.includes(fault));
}

export const anyKinds =
  (counts: readonly number[] = MIXED_KIND_COUNTS): KindChoice =>
  (seed, possible) =>
    shuffleKinds(seed, possible).slice(0, pick(createDraw(seed)('count'), counts));

/** Faults that can take the leader away. If the hunt has none, any will do. */
export const removingKinds =
  ({ counts = [1], preferred = [() => false, 0], extraPpm = 0 }: RemovingKinds): KindChoice =>
  (seed, possible) => {
    const draw = createDraw(seed);
    const all = shuffleKinds(seed, possible);
    const leaderFaults = all.filter(({ leaderParams }) => leaderParams !== undefined);
    if (leaderFaults.length === 0) return anyKinds()(seed, possible);
    const [isPreferred, preferredPpm] = preferred;
    const first = chance(draw('prefers'), preferredPpm) ? all.filter((fault) => isPreferred(fault)) : [];
    const chosen = [...new Set([...first, ...leaderFaults])].slice(0, pick(draw('leaderCount'), counts));
    const others = all.filter((fault) => !leaderFaults.includes(fault) && !delaysAnyLink(fault.name));
    return chance(draw('hasExtra'), extraPpm) ? [...chosen, ...others.slice(0, 1)] : chosen;
  };
