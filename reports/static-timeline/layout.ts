/** The geometry of a timeline, in pixels: its time axis, and rows that avoid overlaps. */

import { countLeading } from '../../history/lists.ts';
import { type Font, measureText, wrapText } from '../text-layout.ts';

export interface Extent {
  readonly left: number;
  readonly right: number;
}

export interface TimeAxis extends Extent {
  /** A time before the first or after the last maps to the edge. */
  readonly x: (at: number) => number;
}

export function buildLinearAxis(from: number, to: number, { left, right }: Extent): TimeAxis {
  const shareOf = (at: number): number => Math.min(1, Math.max(0, (at - from) / Math.max(1, to - from)));
  return { left, right, x: (at) => Math.round(10 * (left + (right - left) * shareOf(at))) / 10 };
}

/** The share of the width before the first time and after the last, which shows the states at those times. */
const LEFT_MARGIN = 0.03;
const RIGHT_MARGIN = 0.08;
/** An interval is at least this wide, relative to the widest. */
const WEIGHT_MIN = 0.12;

/**
 * Calls of a millisecond may lie seconds apart, so the axis is not to scale: the width between two neighbouring `times`
 * grows with the fourth root of their distance. That keeps every order and overlap, and a longer interval looks longer.
 */
export function buildTimeAxis(times: readonly number[], { left, right }: Extent): TimeAxis {
  const sorted = [...new Set(times)].sort((a, b) => a - b);
  const gaps = sorted.slice(1).map((at, position) => at - (sorted[position] as number));
  const longest = Math.max(...gaps);
  const weights = gaps.map((gap) => Math.max(WEIGHT_MIN, (gap / longest) ** 0.25));
  const sumWeights = (count: number): number => weights.slice(0, count).reduce((sum, weight) => sum + weight, 0);
  const sharePerWeight = (1 - LEFT_MARGIN - RIGHT_MARGIN) / (sumWeights(weights.length) || 1);
  const x = (at: number): number => {
    const position = countLeading(sorted, (time) => time <= at) - 1;
    const start = sorted[position];
    if (start === undefined) return left;
    if (at > (sorted.at(-1) as number)) return right;
    const weight = sumWeights(position) + ((weights[position] ?? 0) * (at - start)) / (gaps[position] ?? 1);
    return Math.round(10 * (left + (right - left) * (LEFT_MARGIN + weight * sharePerWeight))) / 10;
  };
  return { left, right, x };
}

/** Places something at `x`, or as near to it as the bounds allow. */
export function placeWithin(bounds: Extent, x: number, width: number): Extent {
  const left = Math.round(Math.max(bounds.left, Math.min(x, bounds.right - width)));
  return { left, right: left + width };
}

const SPACING = 8;

/** Puts each item into the first row that has room for it. */
export function packRows<Item extends Extent>(items: readonly Item[]): Item[][] {
  const rows: Item[][] = [];
  for (const item of items) {
    const isClear = ({ left, right }: Extent): boolean => right + SPACING <= item.left || item.right + SPACING <= left;
    const row = rows.find((placed) => placed.every(isClear));
    if (row === undefined) rows.push([item]);
    else row.push(item);
  }
  return rows;
}

export const wrapWithin = ({ left, right }: Extent, text: string, font: Font): string[] =>
  wrapText(text, (line) => measureText(line, font) <= right - left);
