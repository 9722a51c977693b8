/** Draws one lane, such as a node's: its operations, its roles as a strip, and what the faults did to it. */

import { truncate } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { measureText, truncateToFit } from '../text-layout.ts';
import { formatTime, formatTimeRange, type TimeScale } from '../times.ts';
import { formatNodeName } from '../trial/nodes/describe.ts';
import { drawHistogram } from './histogram.ts';
import { type Extent, packRows, placeWithin, type TimeAxis, wrapWithin } from './layout.ts';
import { drawRoles } from './roles.ts';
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
import type { Block, Mark, StaticLane } from './timeline.ts';

const BAR_HEIGHT = 11;
const BLOCK_HEIGHT = 16;
const BADGE_WIDTH = 21;
const PADDING = 6;
const NAME_X = 8;
const LABEL_CHARACTERS_MAX = 48;
/** Captions that fit into none of these rows are left out. The strip still shows each stop. */
const CAPTION_ROWS_MAX = 2;

export function drawLane(lane: StaticLane, axis: TimeAxis, scale: TimeScale, namePlace: 'beside' | 'above'): Slice {
  const { histogram, blocks, marks = [], spans = [], shades = [] } = lane;
  const name = formatNodeName(lane.name ?? '');
  const nameStyle = marks.some(({ isWrong }) => isWrong) ? 'lane-name wrong' : 'lane-name';
  const linesAbove = namePlace === 'above' && name !== '' ? wrapWithin({ ...axis, left: NAME_X }, name, 'bold') : [];
  const upper = stackSlices([
    createSpacer(PADDING),
    ...linesAbove.map((line) => drawLine(nameStyle, NAME_X, line)),
    ...(histogram === undefined ? [] : drawHistogram(histogram, axis)),
    ...(blocks === undefined ? [] : [drawBlocks(blocks, axis)]),
    ...packRows(marks.map((mark) => placeMark(mark, axis))).map((row) => drawMarkRow(row, scale)),
    drawRoles(spans, axis, scale),
  ]);
  const { height, content } = stackSlices([upper, ...drawCaptions(lane, axis), createSpacer(PADDING)]);
  const nameBeside = namePlace === 'beside' ? renderText(nameStyle, NAME_X, upper.height - 4, name) : null;
  const frame = html`<path class="rule" d="M0 0H${axis.right}"/>${nameBeside}`;
  const tints = shades.map(({ from, to, style }) =>
    renderBox(`shade ${style}`, locateInterval(axis, from, to), 0, height),
  );
  return { height, content: [tints, frame, content] };
}

/** `blocks` are in order of time. A text stands wholly in its block, or else wholly after it. */
function drawBlocks(blocks: readonly Block[], axis: TimeAxis): Slice {
  const content = blocks.map(({ from, to, style, label, texts = [] }, position) => {
    const extent = locateInterval(axis, from, to);
    const limit = axis.x(blocks[position + 1]?.from ?? Infinity);
    const [placed] = texts.flatMap((text) => {
      const width = measureText(text) + PADDING;
      if (extent.left + width <= Math.min(extent.right, limit)) return renderText('', extent.left + 3, 12, text);
      return extent.right + width + PADDING <= limit ? renderText('', extent.right + 3, 12, text) : [];
    });
    const box = renderBox(`block ${style}`, extent, 0, BLOCK_HEIGHT);
    return html`<g>${label ? html`<title>${label}</title>` : null}${box}${placed ?? null}</g>`;
  });
  return { height: BLOCK_HEIGHT, content };
}

/** The extent covers both the bar and its text. */
interface PlacedMark extends Mark, Extent {
  readonly bar: Extent;
  readonly textX: number;
}

function placeMark(mark: Mark, axis: TimeAxis): PlacedMark {
  const room = axis.right - axis.left;
  const indent = mark.letter === undefined ? 0 : BADGE_WIDTH;
  const label = truncateToFit(truncate(mark.label, LABEL_CHARACTERS_MAX), room - indent, 'bold');
  const note = truncateToFit(mark.note, room);
  const bar = locateInterval(axis, mark.from, mark.to);
  const text = placeWithin(axis, bar.left, Math.max(indent + measureText(label, 'bold'), measureText(note)));
  return { ...mark, label, note, bar, textX: text.left, left: text.left, right: Math.max(bar.right, text.right) };
}

function drawMarkRow(row: readonly PlacedMark[], scale: TimeScale): Slice {
  const barY = (row.some(({ note }) => note !== '') ? 2 : 1) * LINE_HEIGHT + 3;
  return { height: barY + BAR_HEIGHT + 3, content: row.map((mark) => renderMark(mark, barY, scale)) };
}

function renderMark(mark: PlacedMark, barY: number, scale: TimeScale): Markup {
  const { operation, letter, label, note, from, to, textX, isWrong } = mark;
  const labelY = barY - 6 - (note === '' ? 0 : LINE_HEIGHT);
  const badge =
    letter === undefined
      ? null
      : html`<circle class="badge" cx="${textX + 8}" cy="${labelY - 4}" r="8"/>${renderText('badge-text', textX + 8, labelY, letter)}`;
  const times = to === null || to === from ? `at ${formatTime(from, scale)}` : formatTimeRange(from, to, scale);
  const parts = [
    badge,
    renderText('label', textX + (badge === null ? 0 : BADGE_WIDTH), labelY, label),
    note === '' ? null : renderText('remark', textX, barY - 6, note),
    renderBox('bar', mark.bar, barY, BAR_HEIGHT),
  ];
  const group = html`<g class="${isWrong ? 'wrong' : (operation?.outcome ?? '')}"><title>${label}, ${times}</title>${parts}</g>`;
  return operation === undefined ? group : html`<a href="#op=${operation.index}">${group}</a>`;
}

/** Each caption has an arrow at its time, and extends to the left if the right has no room. */
function drawCaptions({ shades = [], restarts = [] }: StaticLane, axis: TimeAxis): Slice[] {
  const captions = [...shades, ...restarts.map((from) => ({ from, label: 'restarted', style: 'remark' }))];
  const placed = captions.flatMap(({ from, label, style }) => {
    if (!label) return [];
    const x = axis.x(from);
    const text = truncateToFit(label, axis.right - axis.left - 8);
    const width = measureText(text) + 8;
    const fitsRight = x + width <= axis.right;
    const extent = placeWithin(axis, fitsRight ? x : x - width, width);
    const hasArrow = x > axis.left && (fitsRight || x - width >= axis.left);
    const arrow = hasArrow ? html`<path class="pointer" d="M${x} 3l4 9h-8z"/>` : null;
    const caption = fitsRight
      ? renderText(style, x + 8, 13, text)
      : renderText(`${style} end`, extent.right - 8, 13, text);
    return { ...extent, content: [arrow, caption] };
  });
  return packRows(placed)
    .slice(0, CAPTION_ROWS_MAX)
    .map((row) => ({ height: LINE_HEIGHT - 1, content: row.map(({ content }) => content) }));
}
