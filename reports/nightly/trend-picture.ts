/** Draws a trend as a sparkline, with its first and last values. Missing values leave gaps. */

import { html, type Markup } from '../escape.ts';
import { type Trend, trendValue } from './trends.ts';

const WIDTH = 260;
const HEIGHT = 48;
const MARGIN = 5;

export function trendPicture({ name, unit, points }: Trend): Markup {
  const known = points.flatMap(({ value }) => value ?? []);
  const last = points.at(-1);
  const low = Math.min(...known);
  const high = Math.max(...known);
  const x = (at: number): number =>
    MARGIN + ((WIDTH - 2 * MARGIN) * (points.length < 2 ? 1 : at)) / Math.max(1, points.length - 1);
  const y = (value: number): number =>
    high === low ? HEIGHT / 2 : HEIGHT - MARGIN - ((HEIGHT - 2 * MARGIN) * (value - low)) / (high - low);
  let path = '';
  let pen = 'M';
  points.forEach(({ value }, at) => {
    if (value !== null) path += `${pen}${x(at).toFixed(1)} ${y(value).toFixed(1)}`;
    pen = value === null ? 'M' : 'L';
  });
  const dots = points.map(({ value }, at) => {
    const radius = at === points.length - 1 ? 3.2 : 1.6;
    return value === null ? null : html`<circle cx="${x(at).toFixed(1)}" cy="${y(value).toFixed(1)}" r="${radius}"/>`;
  });
  const course = describeCourse(unit, known);
  return html`<figure class="trend"><figcaption><span>${name}</span> <b>${trendValue(unit, last?.value ?? null)}</b></figcaption>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${name}, ${points[0]?.date ?? ''} to ${last?.date ?? ''}: ${course}">
<path d="${path}"/>${dots}</svg><p class="note">${course}</p></figure>`;
}

function describeCourse(unit: Trend['unit'], values: readonly number[]): string {
  const [first, ...later] = values;
  if (first === undefined) return 'never measured';
  if (later.length === 0) return `measured once: ${trendValue(unit, first)}`;
  if (later.every((value) => value === first)) return `always ${trendValue(unit, first)}`;
  return `from ${trendValue(unit, first)} to ${trendValue(unit, later.at(-1) ?? null)}`;
}
