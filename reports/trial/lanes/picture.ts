/** Draws a violation's story as SVG of any width: the faults as bands, the lanes below them, and the time axis. */

import { showsNoEffect } from '../../../diagnosis/faults/nearby.ts';
import { html, type Markup } from '../../escape.ts';
import { formatGap, formatTime } from '../../times.ts';
import { capitalize } from '../../wording.ts';
import { shortenDistinctly } from '../sentence/long-values.ts';
import { drawLane } from './lane.ts';
import {
  buildTimeAxis,
  CHARACTER_WIDTHS,
  measureText,
  packRows,
  placeWithin,
  type TimeAxis,
  wrapText,
} from './layout.ts';
import {
  createSpacer,
  faultStyleOf,
  locateInterval,
  renderBox,
  renderText,
  type Slice,
  stackSlices,
} from './shapes.ts';
import type { Story } from './story.ts';

const NAME_CHARACTERS_MAX = 12;
const LINE_HEIGHT = 16;
const BAND_HEIGHT = 6;
const AXIS_HEIGHT = 38;

/** Null if the record lacks the anomaly's operations. */
export function renderLanesPicture(story: Story, width: number): Markup | null {
  if (story.times.length === 0) return null;
  const names = story.lanes.map(({ name }) => name);
  const lanes = story.lanes.map((lane) => ({
    ...lane,
    name: shortenDistinctly(lane.name, names, NAME_CHARACTERS_MAX),
  }));
  const left = 18 + Math.max(0, ...lanes.map(({ name }) => measureText(name, 'bold')));
  const axis = buildTimeAxis(story.times, { left, right: width - 8 });
  const body = stackSlices(lanes.map((lane) => drawLane(lane, axis, story.scale)));
  const guides = story.times.map((at) => `M${axis.x(at)} 0v${body.height + LINE_HEIGHT + 3}`).join('');
  const { height, content } = stackSlices([
    ...drawFaultBands(story, axis),
    { ...body, content: html`<path class="guide" d="${guides}"/>${body.content}` },
    drawAxis(story, axis),
    ...(story.note === null ? [] : wrapToAxis(story.note, axis, 'plain')).map((line) => ({
      height: LINE_HEIGHT + 2,
      content: renderText('remark', left, 11, line),
    })),
  ]);
  return html`<svg class="core lanes" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="group"
 aria-label="What happened, in order of time" xmlns="http://www.w3.org/2000/svg">${content}</svg>`;
}

const wrapToAxis = (text: string, { left, right }: TimeAxis, font: 'bold' | 'plain'): string[] =>
  wrapText(text, (right - left) / CHARACTER_WIDTHS[font]);

function drawFaultBands({ faults }: Story, axis: TimeAxis): Slice[] {
  const placed = faults.map((fault) => {
    const band = locateInterval(axis, fault.startedAt, fault.endedAt);
    const lines = wrapToAxis(capitalize(fault.words) + (showsNoEffect(fault) ? ' (no effect seen)' : ''), axis, 'bold');
    const text = placeWithin(axis, band.left, Math.max(...lines.map((line) => measureText(line, 'bold'))));
    return { band, lines, style: faultStyleOf(fault), left: text.left, right: Math.max(band.right, text.right) };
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

/** The axis is not to scale, so it gives the length of each interval, and below that the times, where they fit. */
function drawAxis({ times, scale }: Story, axis: TimeAxis): Slice {
  const sorted = times.toSorted((a, b) => a - b);
  const lengths = sorted.slice(1).map((to, position) => {
    const from = sorted[position] as number;
    const text = formatGap(to - from, scale);
    const fits = measureText(text) + 4 <= axis.x(to) - axis.x(from);
    return fits ? renderText('remark interval', (axis.x(from) + axis.x(to)) / 2, 13, text) : null;
  });
  const [labels = []] = packRows(
    times.map((at) => {
      const text = formatTime(at, scale);
      const width = measureText(text) + 6;
      return { text, at, ...placeWithin({ ...axis, left: 0 }, axis.x(at) - width / 2, width) };
    }),
  );
  const ticks = labels.map(({ at }) => `M${axis.x(at)} 0v20`).join('');
  const texts = labels.map(({ text, left, right }) => renderText('time', (left + right) / 2, 32, text));
  const line = html`<path class="axis" d="M${axis.left} 0H${axis.right}${ticks}"/>`;
  return { height: AXIS_HEIGHT, content: [line, lengths, texts] };
}
