/** Draws the timeline's histogram of all operations. It is shown when the page holds only a sample of them. */

import type { TimelineRow } from './layout.ts';
import type { Pen } from './pen.ts';

/** Draws stacked bars with ok at the bottom and info and fail on top. Bins narrower than a pixel are merged. */
export function drawDensity(pen: Pen, row: TimelineRow): void {
  const { context, model, state, palette } = pen;
  const { density } = model.page;
  if (density === null) return;
  const { binNs, ok, fail, info, peak } = density;
  const plotHeight = row.height - 4;
  const firstBin = Math.max(0, Math.floor(state.from / binNs));
  const lastBin = Math.min(ok.length - 1, Math.ceil(state.to / binNs));
  const binsPerBar = Math.max(1, Math.floor((state.to - state.from) / binNs / (pen.right - pen.left)));
  for (let bin = firstBin - (firstBin % binsPerBar); bin <= lastBin; bin += binsPerBar) {
    const left = pen.x(bin * binNs);
    const width = Math.max(1, pen.x((bin + binsPerBar) * binNs) - left);
    let y = row.y + 2 + plotHeight;
    for (const [counts, colour] of [
      [ok, palette.ok],
      [info, palette.info],
      [fail, palette.fail],
    ] as const) {
      let maxCount = 0;
      for (let i = bin; i < Math.min(bin + binsPerBar, counts.length); i++)
        maxCount = Math.max(maxCount, counts[i] as number);
      if (maxCount === 0) continue;
      const barHeight = Math.max(1, (maxCount / peak) * plotHeight);
      y -= barHeight;
      context.fillStyle = colour;
      context.fillRect(left, y, width, barHeight);
    }
  }
}
