/** Pictures that fit any width: rows of ordinary text, each with a strip whose marks are placed in percent. */

import { type Content, html, type Markup } from '../escape.ts';
import { moment, SECONDS, stretch, type TimeScale } from '../times.ts';
import { capital } from '../wording.ts';
import type { FaultPeriod } from './faults/periods.ts';
import type { DrawnFaults } from './faults/selection.ts';

/** Maps a time to a percentage of the width. */
export type Placing = (at: number) => number;

/** The smallest mark, in percent, and the lowest bar, in pixels. */
const WIDTH_MIN = 0.6;
const BAR_MIN = 2;

export const placingOf =
  (from: number, to: number): Placing =>
  (at) =>
    (100 * (at - from)) / Math.max(1, to - from);

export function strips(name: string, rows: Content, style = ''): Markup {
  return html`<div class="strips ${style}" role="group" aria-label="${name}">${rows}</div>`;
}

export function strip(label: Content, marks: Content, height = 16): Markup {
  const picture = html`<svg width="100%" height="${height}" aria-hidden="true">${marks}</svg>`;
  return html`<div class="strip"><div class="strip-label">${label}</div>${picture}</div>`;
}

/** A rectangle between two percentages, cut to the strip. */
export function block(style: string, from: number, to: number): Markup {
  const x = Math.min(100 - WIDTH_MIN, Math.max(0, from));
  const width = Math.max(WIDTH_MIN, Math.min(100, to) - x);
  return html`<rect class="${style}" x="${x.toFixed(2)}%" width="${width.toFixed(2)}%" height="100%"/>`;
}

/** A bar for each bin, across the whole strip. `layers` has the counts by style, from the bottom up. */
export function stackedBars(layers: { readonly [style: string]: readonly number[] }, height: number): Markup[] {
  const all = Object.entries(layers);
  const totals = (all[0]?.[1] ?? []).map((_, bin) => all.reduce((sum, [, counts]) => sum + (counts[bin] ?? 0), 0));
  const perCount = (height - BAR_MIN * all.length) / Math.max(1, ...totals);
  return totals.flatMap((_, bin) => {
    const x = (100 * bin) / totals.length;
    const width = 88 / totals.length;
    let y = height;
    return all.flatMap(([style, { [bin]: amount = 0 }]) => {
      if (amount === 0) return [];
      const tall = Math.max(BAR_MIN, Math.round(amount * perCount));
      y -= tall;
      return html`<rect class="${style}" x="${x.toFixed(2)}%" width="${width.toFixed(2)}%" y="${y}" height="${tall}"/>`;
    });
  });
}

export function faultBlock(style: string, { startedAt, endedAt }: FaultPeriod, x: Placing): Markup {
  return block(style, x(startedAt), endedAt === null ? 100 : x(endedAt));
}

export function faultStrips({ faults, note }: DrawnFaults, x: Placing, scale = SECONDS): Content {
  return [faults.map((fault) => faultStrip(fault, x, scale)), note && html`<small>${note}</small>`];
}

function faultStrip(period: FaultPeriod, x: Placing, scale = SECONDS): Markup {
  const label = html`<span class="of-fault">${capital(period.words)}</span> <small>${periodTimes(period, scale)}</small>`;
  return strip(label, faultBlock('fault-band', period, x));
}

export function periodTimes({ startedAt, endedAt }: FaultPeriod, scale: TimeScale): string {
  return endedAt === null ? `from ${moment(startedAt, scale)} to the end` : stretch(startedAt, endedAt, scale, '–');
}

export function axisStrip(from: number, to: number, scale = SECONDS): Markup {
  return html`<div class="strip-axis"><span>${moment(from, scale)}</span><span>${moment(to, scale)}</span></div>`;
}
