/**
 * Priority queues in which every value is put once. Sound and complete, O(n log n), and returns an order on a pass. The
 * idea of removing values from one end of the priority order is Lee and Mathur's (OOPSLA 2025); the construction is
 * justified here. A gap is the instant between two consecutive events (see spans.ts).
 *
 * An operation that sees value v (its take or a peek) needs a gap in its interval where no smaller value (one that
 * precedes v) is definitely present. One that found nothing needs a gap where no value is. This condition is necessary,
 * and also sufficient:
 *
 * Choose such a gap for each of these operations; all smaller values must be absent there. Process the values from
 * largest to smallest, recording the gaps in which larger values were seen (the "points"). No point lies where v is
 * definitely present. If all of v's operations can take effect at one point, put, see and take v there at once: smaller
 * values are already absent at that point. Otherwise v must lie between two adjacent points, so confine its operations
 * to that range. If the gap chosen for one of them lies outside the range, move it to the nearer point, where smaller
 * values are also absent. The gaps of v become points for the smaller values. Its put takes effect as early as
 * possible, which does not affect larger values.
 */

import type { Value } from '../model.ts';
import { createCoverage } from './coverage.ts';
import type { OrderFinder } from './intervals.ts';
import {
  type Contradiction,
  findCoveringValues,
  mergeByGap,
  NONE,
  operationsOf,
  type Placement,
  readersOf,
  type Spans,
} from './spans.ts';

/** @param precedes whether the first of two values is taken before the second */
export const createPriorityOrderFinder =
  (precedes: (a: Value, b: Value) => boolean): OrderFinder =>
  (spans, ids, empties) => {
    const { values } = spans;
    const smallestFirst = [...ids].sort((a, b) => (precedes(values[a]!, values[b]!) ? -1 : 1));
    const chosen = chooseGaps(spans, smallestFirst, empties);
    return 'witness' in chosen ? chosen : { order: buildOrder(spans, smallestFirst, empties, chosen.gaps) };
  };

/**
 * Finds the earliest possible gap for each operation that saw a value or found nothing. The result is indexed by
 * position.
 */
const chooseGaps = (
  spans: Spans,
  smallestFirst: readonly number[],
  empties: readonly number[],
): { readonly gaps: Int32Array } | Contradiction => {
  const { calls, put, take, firstReturn, lastCall, timeline } = spans;
  const { returns, events, operations } = timeline;
  const gaps = new Int32Array(operations.length);
  const coverage = createCoverage(events.length + 1);
  const buildContradiction = (
    index: number,
    from: number,
    to: number,
    seenValues: readonly number[],
    smallerCount: number,
  ): Contradiction => {
    const covering = findCoveringValues(spans, smallestFirst.slice(0, smallerCount), from, to);
    return { witness: [...new Set([index, ...[...seenValues, ...covering].flatMap((id) => operationsOf(spans, id))])] };
  };
  for (const [rank, id] of smallestFirst.entries()) {
    const takeReturn = take[id] === NONE ? events.length : returns[take[id]!]!;
    // The put precedes every operation that sees the value, and the take follows all peeks.
    const putGap = calls[put[id]!]! + 1;
    let latest = 0;
    for (const index of readersOf(spans, id)) {
      const start = Math.max(index === take[id] ? latest : 0, putGap, calls[index]! + 1);
      const end = Math.min(takeReturn, returns[index]!);
      gaps[index] = coverage.nextFree(start);
      if (gaps[index]! > end) return buildContradiction(index, start, end, [id], rank);
      latest = Math.max(latest, gaps[index]!);
    }
    // A value is definitely present from the first return among its operations to their last call.
    coverage.add(firstReturn[id]! + 1, lastCall[id]!, 1);
  }
  for (const index of empties) {
    const start = calls[index]! + 1;
    gaps[index] = coverage.nextFree(start);
    if (gaps[index]! > returns[index]!)
      return buildContradiction(index, start, returns[index]!, [], smallestFirst.length);
  }
  return { gaps };
};

/** Builds a linearization from the chosen gaps. */
const buildOrder = (
  spans: Spans,
  smallestFirst: readonly number[],
  empties: readonly number[],
  gaps: Int32Array,
): readonly number[] => {
  const { calls, put, firstReturn, lastCall, timeline } = spans;
  const points = createPoints(timeline.events.length + 1);
  /**
   * Within a gap, lower ranks come first. A smaller value gets `-rank` to precede the larger ones there, or `rank` to
   * follow them.
   */
  const placed: (Placement & { readonly rank: number })[] = [];
  for (const index of empties) {
    placed.push({ index, gap: gaps[index]!, rank: 0 });
    points.add(gaps[index]!);
  }
  /** Puts that precede every operation placed in the same gap or later. */
  const puts: Placement[] = [];
  for (let rank = 1; rank <= smallestFirst.length; rank++) {
    const id = smallestFirst[smallestFirst.length - rank]!;
    const nextPoint = points.after(Math.min(firstReturn[id]!, lastCall[id]!));
    if (nextPoint <= Math.max(firstReturn[id]!, lastCall[id]!)) {
      // All operations of this value overlap, and can take effect at this point.
      for (const index of operationsOf(spans, id)) placed.push({ index, gap: nextPoint, rank: -rank });
      continue;
    }
    const previousPoint = points.before(nextPoint);
    const putGap = calls[put[id]!]! + 1;
    if (putGap > previousPoint) puts.push({ index: put[id]!, gap: putGap });
    else placed.push({ index: put[id]!, gap: previousPoint, rank });
    for (const index of readersOf(spans, id)) {
      const gap = Math.min(Math.max(gaps[index]!, previousPoint), nextPoint);
      placed.push({ index, gap, rank: gap === nextPoint ? -rank : rank });
      if (gap !== nextPoint && gap !== previousPoint) points.add(gap);
    }
  }
  return mergeByGap(
    puts.sort((a, b) => a.gap - b.gap),
    placed.sort((a, b) => a.gap - b.gap || a.rank - b.rank),
  );
};

/** A growing set of gaps, each below `end`. `end` is a sentinel after the last point. */
const createPoints = (end: number) => {
  // The points are the uncovered positions.
  const nonPoints = createCoverage(end + 1);
  nonPoints.add(0, end - 1, 1);
  const previous = new Int32Array(end + 1).fill(NONE);
  return {
    add(gap: number): void {
      const next = nonPoints.nextFree(gap);
      if (next === gap) return;
      previous[gap] = previous[next]!;
      previous[next] = gap;
      nonPoints.add(gap, gap, -1);
    },
    after: (gap: number): number => nonPoints.nextFree(gap + 1),
    /** Returns the previous point, or NONE for the first point. */
    before: (point: number): number => previous[point]!,
  };
};
