/**
 * Spreads the tries of regression tests over several nightly runs, if they do not fit into one. This is first-fit bin
 * packing: each bin, called a turn, is what one run executes. The date alone selects the turn, so no state is kept
 * between runs.
 */

import type { TryRange } from '../repro/certainty.ts';

/** The work of one regression: `tries` runs of `runMs` each. */
export interface RegressionDemand {
  readonly tries: number;
  readonly runMs: number;
}

const DAY_MS = 86_400_000;
const WEEK_DAYS = 7;

/**
 * Returns the turns of one full rotation. A demand is split only if it exceeds `budgetMs`, and left out if a single try
 * does.
 */
export function packTurns<T extends RegressionDemand>(
  demands: readonly T[],
  budgetMs: number,
): ReadonlyMap<T, TryRange>[] {
  const turns: { leftMs: number; readonly taken: Map<T, TryRange> }[] = [];
  const tryAdd = (turn: (typeof turns)[number], demand: T, part: TryRange): boolean => {
    if (turn.taken.has(demand) || part.count * demand.runMs > turn.leftMs) return false;
    turn.taken.set(demand, part);
    turn.leftMs -= part.count * demand.runMs;
    return true;
  };
  const parts = demands.flatMap((demand) => splitDemand(demand, budgetMs).map((part) => ({ demand, part })));
  // Interleave the parts of split demands, so that none waits until another has run completely.
  parts.sort((a, b) => a.part.from / a.demand.tries - b.part.from / b.demand.tries);
  for (const { demand, part } of parts)
    if (!turns.some((turn) => tryAdd(turn, demand, part)))
      turns.push({ leftMs: budgetMs - part.count * demand.runMs, taken: new Map([[demand, part]]) });
  // Fill the time that is left in each turn with whole demands, which then run more often.
  for (const turn of turns) for (const demand of demands) tryAdd(turn, demand, { from: 0, count: demand.tries });
  return turns.map(({ taken }) => taken);
}

function splitDemand({ tries, runMs }: RegressionDemand, budgetMs: number): TryRange[] {
  if (runMs > budgetMs) return [];
  const parts = Math.ceil(tries / Math.floor(budgetMs / runMs));
  const startOf = (part: number): number => Math.ceil((part * tries) / parts);
  return Array.from({ length: parts }, (_, index) => ({
    from: startOf(index),
    count: startOf(index + 1) - startOf(index),
  }));
}

export function selectTurn<Turn>(date: string, turns: readonly Turn[]): Turn | undefined {
  // In a cycle of whole weeks, a job that never runs on Sundays would always miss the same turns.
  const periodDays = turns.length % WEEK_DAYS === 0 ? turns.length + 1 : turns.length;
  return turns.at((Math.floor(Date.parse(date) / DAY_MS) % periodDays) % turns.length);
}
