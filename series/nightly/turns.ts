/** Spreads the tries of regressions over nights. The date alone says whose turn it is, so no night needs a memory. */

import type { TryRange } from '../corpus/corpus.ts';

export interface Demand {
  readonly tries: number;
  readonly runMs: number;
}

const DAY_MS = 86_400_000;
const WEEK_DAYS = 7;

/**
 * What runs in each night of one cycle. A demand is split only if it exceeds a whole night's room, and left out if a
 * single try does.
 */
export function turnsOf<T extends Demand>(demands: readonly T[], roomMs: number): ReadonlyMap<T, TryRange>[] {
  const turns: { leftMs: number; readonly taken: Map<T, TryRange> }[] = [];
  const takes = (turn: (typeof turns)[number], demand: T, part: TryRange): boolean => {
    if (turn.taken.has(demand) || part.count * demand.runMs > turn.leftMs) return false;
    turn.taken.set(demand, part);
    turn.leftMs -= part.count * demand.runMs;
    return true;
  };
  const parts = demands.flatMap((demand) => partsOf(demand, roomMs).map((part) => ({ demand, part })));
  // Long demands alternate, so that none waits for all nights of another.
  parts.sort((a, b) => a.part.from / a.demand.tries - b.part.from / b.demand.tries);
  for (const { demand, part } of parts)
    if (!turns.some((turn) => takes(turn, demand, part)))
      turns.push({ leftMs: roomMs - part.count * demand.runMs, taken: new Map([[demand, part]]) });
  // What fits beside another's turn need not wait.
  for (const turn of turns) for (const demand of demands) takes(turn, demand, { from: 0, count: demand.tries });
  return turns.map(({ taken }) => taken);
}

function partsOf({ tries, runMs }: Demand, roomMs: number): TryRange[] {
  if (runMs > roomMs) return [];
  const parts = Math.ceil(tries / Math.floor(roomMs / runMs));
  const startOf = (part: number): number => Math.ceil((part * tries) / parts);
  return Array.from({ length: parts }, (_, at) => ({ from: startOf(at), count: startOf(at + 1) - startOf(at) }));
}

export function turnOn<Turn>(date: string, turns: readonly Turn[]): Turn | undefined {
  // In a cycle of whole weeks, a job that never runs on Sundays would always miss the same turns.
  const days = turns.length % WEEK_DAYS === 0 ? turns.length + 1 : turns.length;
  return turns.at((Math.floor(Date.parse(date) / DAY_MS) % days) % turns.length);
}
