/**
 * Renders one measure across nightly runs as an SVG sparkline, with its first and last values. Missing values leave
 * gaps.
 */

import { html, type Markup } from '../escape.ts';
import { formatTrendValue, type Trend } from './trends.ts';

const WIDTH = 260;
const HEIGHT = 48;
const MARGIN = 5;

export function renderSparkline({ name, unit, points }: Trend): Markup {
  const values = points.flatMap(({ value }) => value ?? []);
  const last = points.at(-1);
  const low = Math.min(...values);
  const high = Math.max(...values);
  const x = (index: number): number =>
    MARGIN + ((WIDTH - 2 * MARGIN) * (points.length < 2 ? 1 : index)) / Math.max(1, points.length - 1);
  const y = (value: number): number =>
    high === low ? HEIGHT / 2 : HEIGHT - MARGIN - ((HEIGHT - 2 * MARGIN) * (value - low)) / (high - low);
  let path = '';
  let pathCommand = 'M';
  points.forEach(({ value }, index) => {
    if (value !== null) path += `${pathCommand}${x(index).toFixed(1)} ${y(value).toFixed(1)}`;
    pathCommand = value === null ? 'M' : 'L';
  });
  const dots = points.map(({ value }, index) => {
    const radius = index === points.length - 1 ? 3.2 : 1.6;
    return value === null
      ? null
      : html`<circle cx="${x(index).toFixed(1)}" cy="${y(value).toFixed(1)}" r="${radius}"/>`;
  });
  const description = describeTrend(unit, values);
  return html`<figure class="trend"><figcaption><span>${name}</span> <b>${formatTrendValue(unit, last?.value ?? null)}</b></figcaption>
<svg viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${name}, ${points[0]?.date ?? ''} to ${last?.date ?? ''}: ${description}">
<path d="${path}"/>${dots}</svg><p class="note">${description}</p></figure>`;
}

function describeTrend(unit: Trend['unit'], values: readonly number[]): string {
  const [first, ...later] = values;
  if (first === undefined) return 'never measured';
  if (later.length === 0) return `measured once: ${formatTrendValue(unit, first)}`;
  if (later.every((value) => value === first)) return `always ${formatTrendValue(unit, first)}`;
  return `from ${formatTrendValue(unit, first)} to ${formatTrendValue(unit, later.at(-1) ?? null)}`;
}
