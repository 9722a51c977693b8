/** What the timeline, the map and the charts share when they draw faults. */

import { showsNoEffect } from '../../trial/faults/words.ts';
import type { Model } from '../model.ts';

/**
 * Shades the times in which any fault had an effect. The bands form one path, so that overlapping ones are no darker.
 */
export function shadeFaults(
  context: CanvasRenderingContext2D,
  { page, end }: Model,
  x: (at: number) => number,
  top: number,
  height: number,
): void {
  const clipped = (at: number): number => Math.min(context.canvas.width, Math.max(0, x(at)));
  context.beginPath();
  for (const fault of page.faults) {
    const left = clipped(fault.startedAt);
    if (!showsNoEffect(fault)) context.rect(left, top, Math.max(1, clipped(fault.endedAt ?? end) - left), height);
  }
  context.fill();
}
