/**
 * Lays out a dependency cycle and renders it as SVG: transactions are boxes, with labelled arrows between the reads and
 * writes that force their order. graph.ts supplies the contents. Sizes are in pixels.
 */

import { truncate } from '../../../runtime/text.ts';
import { html, type Markup } from '../../escape.ts';
import { truncateMiddle } from '../../wording.ts';
import type { DependencyArrow, TransactionBox, TransactionGraph } from './graph.ts';

/** `row` puts the boxes side by side, and `column` one below the other, which fits a phone. */
export type Arrangement = 'row' | 'column';

type Point = readonly [x: number, y: number];

interface Frame {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

interface Route {
  readonly points: readonly Point[];
  /** The middle of the label. */
  readonly label: Point;
  /** Whether the label must fit between two boxes of a row. */
  readonly isBetween?: boolean;
}

const TITLE_HEIGHT = 28;
const LINE_HEIGHT = 24;
const PADDING = 8;
const TITLE_LEFT = 30;
/** The widths of a character: in a step, which has a fixed-width font, and at most in a title. */
const STEP_CHARACTER_WIDTH = 7.3;
const TITLE_CHARACTER_WIDTH = 7.6;
const ROW = { width: 960, margin: 28, gap: 96, boxMax: 340, top: 22, below: 50 };
const COLUMN = { width: 350, left: 24, right: 40, gap: 34, top: 8 };

export function renderCyclePicture(graph: TransactionGraph, arrangement: Arrangement): Markup {
  const { frames, routes, width, height } = (arrangement === 'row' ? layOutInRows : layOutInColumn)(graph);
  const arrowheadId = `cycle-${arrangement}`;
  const arrows = graph.arrows.map((arrow, index) =>
    renderArrow(arrow, routes[index] as Route, arrowheadId, arrangement),
  );
  const descriptions = graph.arrows.map(
    ({ from, to, phrase }) => `${graph.boxes[from.box]?.letter} ${phrase} ${graph.boxes[to.box]?.letter}`,
  );
  return html`<svg class="core cycle ${arrangement}" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}"
 role="group" aria-label="${descriptions.join('; ') || 'The transactions'}" xmlns="http://www.w3.org/2000/svg">
<defs><marker id="${arrowheadId}" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">
<path class="edge-head" d="M0 0.6 L7.4 4 L0 7.4 Z"/></marker></defs>
${graph.boxes.map((box, index) => renderBox(box, frames[index] as Frame))}${arrows}</svg>`;
}

const heightOf = ({ lines }: TransactionBox): number => TITLE_HEIGHT + lines.length * LINE_HEIGHT + PADDING / 2;
const lineYOf = ({ y }: Frame, line: number): number =>
  line < 0 ? y + TITLE_HEIGHT / 2 : y + TITLE_HEIGHT + (line + 0.5) * LINE_HEIGHT;
const isBackEdge = ({ from, to }: DependencyArrow): boolean => to.box < from.box;

/** Arrows leave a box on its right and enter the next on its left. At the end of a row, they return below it. */
function layOutInRows({ boxes, arrows }: TransactionGraph) {
  const { margin, gap, top, below } = ROW;
  const widths = boxes.flatMap(({ title, lines }) => [
    title.length * TITLE_CHARACTER_WIDTH + TITLE_LEFT + 5,
    ...lines.map(({ text }) => text.length * STEP_CHARACTER_WIDTH + 2 * PADDING + 1),
  ]);
  const neededWidth = Math.min(ROW.boxMax, Math.max(...widths));
  const maxPerRow = Math.floor((ROW.width - 2 * margin + gap) / (neededWidth + gap));
  const perRow = Math.ceil(boxes.length / Math.ceil(boxes.length / maxPerRow));
  const width = Math.min(ROW.boxMax, Math.floor((ROW.width - 2 * margin + gap) / perRow) - gap);
  const columnPitch = width + (perRow === 2 ? 1.5 * gap : gap);
  const left = Math.round((ROW.width - (perRow - 1) * columnPitch - width) / 2);
  const tallest = Math.max(...boxes.map(heightOf));
  const frames = boxes.map((box, index): Frame => {
    const y = top + Math.floor(index / perRow) * (tallest + below);
    return { x: left + (index % perRow) * columnPitch, y, width, height: heightOf(box) };
  });
  const routes = arrows.map((arrow): Route => {
    const source = frames[arrow.from.box] as Frame;
    const target = frames[arrow.to.box] as Frame;
    const startX = source.x + width;
    const startY = lineYOf(source, arrow.from.line);
    const endY = lineYOf(target, arrow.to.line);
    const start: Point = [startX, startY];
    const end: Point = [target.x, endY];
    if (target.x > source.x) {
      const middle = (startX + target.x) / 2;
      return {
        points: [start, [middle, startY], [middle, endY], end],
        label: [middle, Math.min(startY, endY) - 19],
        isBetween: true,
      };
    }
    const outboundX = startX + 16;
    const returnX = target.x - (isBackEdge(arrow) ? 23 : 14);
    const y = source.y + tallest + 14;
    return {
      points: [start, [outboundX, startY], [outboundX, y], [returnX, y], [returnX, endY], end],
      label: [(outboundX + returnX) / 2, y + 12],
    };
  });
  return {
    frames,
    routes,
    width: ROW.width,
    height: (frames.at(-1)?.y ?? 0) + tallest + (arrows.some(isBackEdge) ? below : top),
  };
}

/** Arrows run down on the right, taking two lanes in turn. The last one returns on the left. */
function layOutInColumn({ boxes, arrows }: TransactionGraph) {
  const { left, right, gap } = COLUMN;
  const width = COLUMN.width - left - right;
  let y = COLUMN.top;
  const frames = boxes.map((box): Frame => {
    const frame = { x: left, y, width, height: heightOf(box) };
    y += frame.height + gap;
    return frame;
  });
  const routes = arrows.map((arrow, index): Route => {
    const source = frames[arrow.from.box] as Frame;
    const target = frames[arrow.to.box] as Frame;
    // Offset the ends, because one step may end one arrow and begin the next.
    const from = lineYOf(source, arrow.from.line) + 4;
    const to = lineYOf(target, arrow.to.line) - 4;
    const edge = isBackEdge(arrow) ? left : left + width;
    const lane = isBackEdge(arrow) ? left - 17 : edge + (index % 2 === 0 ? 18 : 30);
    const label: Point = [isBackEdge(arrow) ? lane : lane - 8, source.y + source.height + gap / 2];
    return {
      points: [
        [edge, from],
        [lane, from],
        [lane, to],
        [edge, to],
      ],
      label,
    };
  });
  return { frames, routes, width: COLUMN.width, height: y - (arrows.some(isBackEdge) ? 0 : gap - COLUMN.top) };
}

function renderBox({ index, letter, title, lines }: TransactionBox, frame: Frame): Markup {
  const { x, y, width, height } = frame;
  const steps = lines.map(({ text, isRelevant }, index) => {
    const middle = lineYOf(frame, index);
    const highlight = html`<rect class="matters" x="${x + 1}" y="${middle - LINE_HEIGHT / 2 + 1}" width="${width - 2}" height="${LINE_HEIGHT - 2}"/>`;
    const shown = truncateMiddle(text, Math.floor((width - 2 * PADDING) / STEP_CHARACTER_WIDTH));
    const stepText = html`<text class="step${isRelevant ? '' : ' other'}" x="${x + PADDING}" y="${middle + 4}">${shown}</text>`;
    return html`<g><title>${text}</title>${isRelevant ? highlight : null}${stepText}</g>`;
  });
  const name = truncate(title, Math.floor((width - TITLE_LEFT - 4) / TITLE_CHARACTER_WIDTH));
  return html`<a href="#op=${index}"><rect class="box" x="${x}" y="${y}" width="${width}" height="${height}" rx="6"/>
<circle class="badge" cx="${x + 16}" cy="${y + 14}" r="8"/>
<text class="badge-text" x="${x + 16}" y="${y + 18}" text-anchor="middle">${letter}</text>
<text class="box-title" x="${x + TITLE_LEFT}" y="${y + 18}">${name}</text>${steps}</a>`;
}

function renderArrow(
  arrow: DependencyArrow,
  { points, label: [x, y], isBetween }: Route,
  arrowheadId: string,
  arrangement: Arrangement,
): Markup {
  const line = html`<path class="edge" d="M${points.map((point) => point.join(' ')).join(' L')}" marker-end="url(#${arrowheadId})"/>`;
  const renderText = (style: string, content: string, baseline: number, anchor: string): Markup =>
    html`<text class="${style}" x="${x}" y="${baseline}" text-anchor="${anchor}">${content}</text>`;
  if (isBetween)
    return html`${line}${renderText('edge-kind', arrow.kind, y - 3, 'middle')}${renderText('edge-words', arrow.phrase, y + 13, 'middle')}`;
  const anchor = arrangement === 'row' ? 'middle' : isBackEdge(arrow) ? 'start' : 'end';
  return html`${line}${renderText('edge-words', `${arrow.phrase} (${arrow.kind})`, y + 4, anchor)}`;
}
