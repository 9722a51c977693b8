/**
 * Building blocks for timeline pictures that fit any screen width and need no script. A strip is one row: an HTML label
 * with an SVG whose marks are positioned in percent of its width. `style` is a CSS class.
 */

import type { FaultPeriod } from '../../diagnosis/faults/periods.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { formatTime, formatTimeRange, SECONDS, type TimeScale } from '../times.ts';
import { capitalize } from '../wording.ts';
import type { DrawnFaults } from './faults/selection.ts';

/** Maps a time to a percentage of the width. */
export type PercentScale = (at: number) => number;

/** The smallest mark, in percent, and the lowest bar, in pixels. */
const WIDTH_MIN_PERCENT = 0.6;
const BAR_MIN_PIXELS = 2;

export const createPercentScale =
  (from: number, to: number): PercentScale =>
  (at) =>
    (100 * (at - from)) / Math.max(1, to - from);

export function renderStrips(name: string, rows: Content, style = ''): Markup {
  return html`<div class="strips ${style}" role="group" aria-label="${name}">${rows}</div>`;
}

export function renderStrip(label: Content, marks: Content, height = 16): Markup {
  const picture = html`<svg width="100%" height="${height}" aria-hidden="true">${marks}</svg>`;
  return html`<div class="strip"><div class="strip-label">${label}</div>${picture}</div>`;
}

/** A rectangle between two percentages, cut to the strip. */
export function renderBlock(style: string, from: number, to: number): Markup {
  const x = Math.min(100 - WIDTH_MIN_PERCENT, Math.max(0, from));
  const width = Math.max(WIDTH_MIN_PERCENT, Math.min(100, to) - x);
  return html`<rect class="${style}" x="${x.toFixed(2)}%" width="${width.toFixed(2)}%" height="100%"/>`;
}

/** A bar for each bin, across the whole strip. `layers` has the counts by style, from the bottom up. */
export function renderStackedBars(layers: { readonly [style: string]: readonly number[] }, height: number): Markup[] {
  const layerEntries = Object.entries(layers);
  const totals = (layerEntries[0]?.[1] ?? []).map((_, bin) =>
    layerEntries.reduce((sum, [, counts]) => sum + (counts[bin] ?? 0), 0),
  );
  const pixelsPerCount = (height - BAR_MIN_PIXELS * layerEntries.length) / Math.max(1, ...totals);
  return totals.flatMap((_, bin) => {
    const x = (100 * bin) / totals.length;
    // A bar fills 88% of its bin, which leaves a gap before the next.
    const width = 88 / totals.length;
    let y = height;
    return layerEntries.flatMap(([style, { [bin]: amount = 0 }]) => {
      if (amount === 0) return [];
      const barHeight = Math.max(BAR_MIN_PIXELS, Math.round(amount * pixelsPerCount));
      y -= barHeight;
      return html`<rect class="${style}" x="${x.toFixed(2)}%" width="${width.toFixed(2)}%" y="${y}" height="${barHeight}"/>`;
    });
  });
}

export function renderFaultBlock(style: string, { startedAt, endedAt }: FaultPeriod, x: PercentScale): Markup {
  return renderBlock(style, x(startedAt), endedAt === null ? 100 : x(endedAt));
}

export function renderFaultStrips({ faults, note }: DrawnFaults, x: PercentScale, scale = SECONDS): Content {
  return [faults.map((fault) => renderFaultStrip(fault, x, scale)), note && html`<small>${note}</small>`];
}

function renderFaultStrip(period: FaultPeriod, x: PercentScale, scale = SECONDS): Markup {
  const { words: faultName } = period;
  const label = html`<span class="of-fault">${capitalize(faultName)}</span> <small>${formatPeriodTimes(period, scale)}</small>`;
  return renderStrip(label, renderFaultBlock(period.kind === 'stall' ? 'stall' : 'fault-band', period, x));
}

function formatPeriodTimes({ startedAt, endedAt }: FaultPeriod, scale: TimeScale): string {
  return endedAt === null
    ? `from ${formatTime(startedAt, scale)} to the end`
    : formatTimeRange(startedAt, endedAt, scale, '–');
}

export function renderAxisStrip(from: number, to: number, scale = SECONDS): Markup {
  return html`<div class="strip-axis"><span>${formatTime(from, scale)}</span><span>${formatTime(to, scale)}</span></div>`;
}
