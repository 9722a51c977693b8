/**
 * Lays out the picture of a core (a minimal violating subhistory): its time axis and its real-time precedence arrows.
 *
 * Times map to x positions mostly to scale, always preserving order and overlap. Long intervals in which no operation
 * begins or ends are shortened, and the picture marks them with an axis break.
 */

import type { Operation } from '../../../history/operation.ts';

/** The interval between two consecutive starts or ends of core operations. */
export interface AxisSegment {
  readonly from: number;
  readonly to: number;
  readonly x: number;
  readonly width: number;
  /** Whether it is drawn shorter than to scale, and needs an axis break. */
  readonly cut: boolean;
}

export interface TimeMapping {
  readonly segments: readonly AxisSegment[];
  readonly x: (at: number) => number;
}

/** A shortened segment is drawn this many times as long as the median segment. */
const CUT_FACTOR = 4;
/** Minimum distance between two times, in pixels, so that their order stays visible. */
const SEGMENT_MIN_PIXELS = 5;

/**
 * Maps start and end times onto x = left..left+width. Unknown ends are ignored: those bars extend to the right edge.
 */
export function buildTimeMapping(operations: readonly Operation[], left: number, width: number): TimeMapping {
  const times = [...new Set(operations.flatMap((operation) => [operation.invokedAt, ...knownEndOf(operation)]))].sort(
    (a, b) => a - b,
  );
  const gaps = times.slice(1).map((at, i) => at - (times[i] as number));
  const limit = findGapLimit(gaps);
  const cappedGaps = gaps.map((gap) => Math.min(gap, limit));
  const total = cappedGaps.reduce((sum, gap) => sum + gap, 0);
  const scalableWidth = Math.max(0, width - SEGMENT_MIN_PIXELS * gaps.length);
  const segments: AxisSegment[] = [];
  let x = left;
  for (let i = 0; i < gaps.length; i++) {
    const segmentWidth = SEGMENT_MIN_PIXELS + (total === 0 ? 0 : ((cappedGaps[i] as number) / total) * scalableWidth);
    segments.push({
      from: times[i] as number,
      to: times[i + 1] as number,
      x,
      width: segmentWidth,
      cut: (gaps[i] as number) > limit,
    });
    x += segmentWidth;
  }
  const first = times[0] ?? 0;
  return {
    segments,
    x: (at) => {
      if (at <= first) return left;
      for (const segment of segments)
        if (at <= segment.to) return segment.x + ((at - segment.from) / (segment.to - segment.from)) * segment.width;
      return left + width;
    },
  };
}

/** Whether a picture of these operations needs a break in its time axis. */
export function hasAxisBreak(operations: readonly Operation[]): boolean {
  return buildTimeMapping(operations, 0, 1).segments.some((segment) => segment.cut);
}

/** The length to which long gaps are shortened. It is infinite unless that would at least halve the longest gap. */
function findGapLimit(gaps: readonly number[]): number {
  if (gaps.length < 2) return Number.POSITIVE_INFINITY;
  const sorted = [...gaps].sort((a, b) => a - b);
  const longest = sorted.at(-1) as number;
  const limit = CUT_FACTOR * (sorted[Math.floor((sorted.length - 1) / 2)] as number);
  return longest <= 2 * limit ? Number.POSITIVE_INFINITY : limit;
}

/** The operation's end time; empty if its outcome is unknown. */
function knownEndOf(operation: Operation): readonly number[] {
  return operation.outcome === 'info' || operation.completedAt === null ? [] : [operation.completedAt];
}

/** Whether `a` ended before `b` began. This is the only ordering that a client can rely on. */
export function hasCompletedBefore(a: Operation, b: Operation): boolean {
  return a.outcome !== 'info' && a.completedAt !== null && a.completedAt < b.invokedAt;
}

/**
 * Lists the "completed before" arrows as pairs of positions. Omits arrows that others imply, and those within one
 * client.
 */
export function findPrecedenceArrows(
  operations: readonly Operation[],
): readonly (readonly [before: number, after: number])[] {
  const arrows: [number, number][] = [];
  operations.forEach((a, i) => {
    operations.forEach((b, j) => {
      if (a.process === b.process || !hasCompletedBefore(a, b)) return;
      const isImplied = operations.some((c) => hasCompletedBefore(a, c) && hasCompletedBefore(c, b));
      if (!isImplied) arrows.push([i, j]);
    });
  });
  return arrows;
}
