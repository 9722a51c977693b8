/** Draws a timeline as SVG of any width: the faults as bands, the lanes below them, and the time axis. */

import { chooseAxisTicks } from '../axis-ticks.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { renderResponsive } from '../parts.ts';
import { measureText } from '../text-layout.ts';
import { chooseAxisScale, formatGap, formatTime, type TimeScale } from '../times.ts';
import { formatNodeName } from '../trial/nodes/describe.ts';
import { drawLane } from './lane.ts';
import {
  buildLinearAxis,
  buildTimeAxis,
  type Extent,
  packRows,
  placeWithin,
  type TimeAxis,
  wrapWithin,
} from './layout.ts';
import {
  createSpacer,
  drawLine,
  LINE_HEIGHT,
  locateInterval,
  renderBox,
  renderText,
  type Slice,
  stackSlices,
} from './shapes.ts';
import type { Band, StaticTimeline } from './timeline.ts';

/** Names that need more of the width than this stand above their lanes. */
const NAME_SHARE_MAX = 0.25;
const WIDE_PIXELS = 1038;
const NARROW_PIXELS = 364;
const BAND_HEIGHT = 6;
const AXIS_HEIGHT = 38;

export const renderTimeline = (timeline: StaticTimeline): Markup | null =>
  renderResponsive(renderTimelineSvg(timeline, WIDE_PIXELS), renderTimelineSvg(timeline, NARROW_PIXELS));

/** Null if there are no times, as when a record lacks an anomaly's operations. */
export function renderTimelineSvg(timeline: StaticTimeline, width: number): Markup | null {
  const { title, bands = [], lanes, scale, note } = timeline;
  const nameWidth = Math.max(0, ...lanes.map(({ name = '' }) => measureText(formatNodeName(name), 'bold')));
  const namePlace = nameWidth > width * NAME_SHARE_MAX ? 'above' : 'beside';
  const extent = { left: 18 + (namePlace === 'beside' ? nameWidth : 0), right: width - 8 };
  const { axis, ticks, labels } = layOutAxis(timeline, extent);
  if (ticks.length === 0) return null;
  const body = stackSlices(lanes.map((lane) => drawLane(lane, axis, scale, namePlace)));
  const guides = ticks.map((at) => `M${axis.x(at)} 0v${body.height + LINE_HEIGHT + 3}`).join('');
  const { height, content } = stackSlices([
    ...drawBands(bands, axis),
    { ...body, content: html`<path class="guide" d="${guides}"/>${body.content}` },
    { height: AXIS_HEIGHT, content: labels },
    ...(note ? wrapWithin(axis, note, 'plain') : []).map((line) => drawLine('remark', axis.left, line)),
  ]);
  return html`<svg class="core lanes" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="group"
 aria-label="${title}" xmlns="http://www.w3.org/2000/svg">${content}</svg>`;
}

function layOutAxis({ times, scale }: StaticTimeline, extent: Extent) {
  if ('from' in times) {
    const axis = buildLinearAxis(times.from, times.to, extent);
    const { at: ticks, step } = chooseAxisTicks(times.from, times.to, extent.right - extent.left);
    return { axis, ticks, labels: renderAxis(ticks, axis, chooseAxisScale(scale, step)) };
  }
  const axis = buildTimeAxis(times, extent);
  return { axis, ticks: times, labels: [renderGaps(times, axis, scale), renderAxis(times, axis, scale)] };
}

function drawBands(bands: readonly Band[], axis: TimeAxis): Slice[] {
  const placed = bands.map(({ from, to, style, label = '' }) => {
    const band = locateInterval(axis, from, to);
    const lines = wrapWithin(axis, label, 'bold');
    const text = placeWithin(axis, band.left, Math.max(...lines.map((line) => measureText(line, 'bold'))));
    return { band, lines, style, left: text.left, right: Math.max(band.right, text.right) };
  });
  const rows = packRows(placed).map((row): Slice => {
    const bandY = LINE_HEIGHT * Math.max(...row.map(({ lines }) => lines.length)) + 7;
    const content = row.map(({ band, lines, style, left }) => [
      lines.map((line, position) => renderText(`label ${style}`, left, LINE_HEIGHT * (position + 1) + 2, line)),
      renderBox(style, band, bandY, BAND_HEIGHT),
    ]);
    return { height: bandY + BAND_HEIGHT, content };
  });
  return rows.length === 0 ? [] : [...rows, createSpacer(4)];
}

/** An axis that is not to scale gives the length of each interval, where it fits. */
function renderGaps(times: readonly number[], axis: TimeAxis, scale: TimeScale): Content {
  const sorted = times.toSorted((a, b) => a - b);
  return sorted.slice(1).map((to, position) => {
    const from = sorted[position] as number;
    const text = formatGap(to - from, scale);
    const fits = measureText(text) + 4 <= axis.x(to) - axis.x(from);
    return fits ? renderText('remark interval', (axis.x(from) + axis.x(to)) / 2, 13, text) : null;
  });
}

function renderAxis(times: readonly number[], axis: TimeAxis, scale: TimeScale): Markup {
  const [labels = []] = packRows(
    times.map((at) => {
      const text = formatTime(at, scale);
      const width = measureText(text) + 6;
      return { text, at, ...placeWithin({ ...axis, left: 0 }, axis.x(at) - width / 2, width) };
    }),
  );
  const ticks = labels.map(({ at }) => `M${axis.x(at)} 0v20`).join('');
  const texts = labels.map(({ text, left, right }) => renderText('time', (left + right) / 2, 32, text));
  return html`<path class="axis" d="M${axis.left} 0H${axis.right}${ticks}"/>${texts}`;
}
