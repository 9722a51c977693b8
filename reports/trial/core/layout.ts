/**
 * Maps a core's times to x positions, always preserving order and overlap. The mapping is mostly to scale. Long
 * intervals in which nothing begins or ends are shortened and labelled with their real length.
 */

import type { Operation } from '../../../history/operation.ts';

/** The interval between two consecutive starts or ends of core operations. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
  readonly x: number;
  readonly width: number;
  /** Whether it is drawn shorter than to scale, and needs an axis break. */
  readonly cut: boolean;
}

export interface TimeMapping {
  readonly stretches: readonly Stretch[];
  readonly x: (at: number) => number;
}

/** A stretch is drawn at most this many times as long as the median stretch. */
const CUT_FACTOR = 4;
/** Minimum distance between two times, in pixels, so that their order stays visible. */
const STEP_MIN = 5;

/**
 * Maps start and end times onto x = left..left+width. Unknown ends are ignored: those bars extend to the right edge.
 */
export function timeMapping(operations: readonly Operation[], left: number, width: number): TimeMapping {
  const moments = [...new Set(operations.flatMap((operation) => [operation.invokedAt, ...knownEnd(operation)]))].sort(
    (a, b) => a - b,
  );
  const gaps = moments.slice(1).map((at, i) => at - (moments[i] as number));
  const limit = cutLimit(gaps);
  const kept = gaps.map((gap) => Math.min(gap, limit));
  const total = kept.reduce((sum, gap) => sum + gap, 0);
  const free = Math.max(0, width - STEP_MIN * gaps.length);
  const stretches: Stretch[] = [];
  let x = left;
  for (let i = 0; i < gaps.length; i++) {
    const stretch = STEP_MIN + (total === 0 ? 0 : ((kept[i] as number) / total) * free);
    stretches.push({
      from: moments[i] as number,
      to: moments[i + 1] as number,
      x,
      width: stretch,
      cut: (gaps[i] as number) > limit,
    });
    x += stretch;
  }
  const first = moments[0] ?? 0;
  return {
    stretches,
    x: (at) => {
      if (at <= first) return left;
      for (const stretch of stretches)
        if (at <= stretch.to) return stretch.x + ((at - stretch.from) / (stretch.to - stretch.from)) * stretch.width;
      return left + width;
    },
  };
}

/** Whether a picture of these operations needs a break in its time axis. */
export function isCut(operations: readonly Operation[]): boolean {
  return timeMapping(operations, 0, 1).stretches.some((stretch) => stretch.cut);
}

function cutLimit(gaps: readonly number[]): number {
  if (gaps.length < 2) return Number.POSITIVE_INFINITY;
  const sorted = [...gaps].sort((a, b) => a - b);
  const longest = sorted.at(-1) as number;
  const limit = CUT_FACTOR * (sorted[Math.floor((sorted.length - 1) / 2)] as number);
  return longest <= 2 * limit ? Number.POSITIVE_INFINITY : limit;
}

/** The operation's end time; empty if its outcome is unknown. */
function knownEnd(operation: Operation): readonly number[] {
  return operation.outcome === 'info' || operation.completedAt === null ? [] : [operation.completedAt];
}

/** Whether `a` ended before `b` began. This is the only ordering that a client can rely on. */
export function completedBefore(a: Operation, b: Operation): boolean {
  return a.outcome !== 'info' && a.completedAt !== null && a.completedAt < b.invokedAt;
}

/**
 * Lists the "completed before" arrows as pairs of positions. Omits arrows that others imply, and those within one
 * client.
 */
export function orderArrows(operations: readonly Operation[]): readonly (readonly [number, number])[] {
  const arrows: [number, number][] = [];
  operations.forEach((a, i) => {
    operations.forEach((b, j) => {
      if (a.process === b.process || !completedBefore(a, b)) return;
      const between = operations.some((c) => completedBefore(a, c) && completedBefore(c, b));
      if (!between) arrows.push([i, j]);
    });
  });
  return arrows;
}
