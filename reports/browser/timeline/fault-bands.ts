/** Shades the background where faults were active, for the timeline, the minimap and the charts. */

import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import type { TimelineModel } from '../model.ts';

/**
 * Shades the times in which any fault had an effect. The bands form one path, so that overlapping ones are no darker.
 */
export function shadeFaults(
  context: CanvasRenderingContext2D,
  { page, end }: TimelineModel,
  timeToX: (at: number) => number,
  top: number,
  height: number,
): void {
  const toClippedX = (at: number): number => Math.min(context.canvas.width, Math.max(0, timeToX(at)));
  context.beginPath();
  for (const fault of page.faults) {
    const left = toClippedX(fault.startedAt);
    if (!showsNoEffect(fault)) context.rect(left, top, Math.max(1, toClippedX(fault.endedAt ?? end) - left), height);
  }
  context.fill();
}
