/** Draws transactions as boxes, with labelled arrows between the reads and writes that force their order. */

import { html, type Markup } from '../../escape.ts';
import { shortened, withoutMiddle } from '../../wording.ts';
import type { Arrow, Box, Graph } from './graph.ts';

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

const HEAD = 28;
const LINE = 24;
const PADDING = 8;
const TITLE_LEFT = 30;
/** The widths of a character: in a step, which has a fixed-width font, and at most in a title. */
const STEP_CHARACTER = 7.3;
const TITLE_CHARACTER = 7.6;
const ROW = { width: 960, margin: 28, gap: 96, boxMax: 340, top: 22, below: 50 };
const COLUMN = { width: 350, left: 24, right: 40, gap: 34, top: 8 };

export function cyclePicture(graph: Graph, arrangement: Arrangement): Markup {
  const { frames, routes, width, height } = (arrangement === 'row' ? inRow : inColumn)(graph);
  const marker = `cycle-${arrangement}`;
  const arrows = graph.arrows.map((arrow, at) => drawnArrow(arrow, routes[at] as Route, marker, arrangement));
  const described = graph.arrows.map(
    ({ from, to, words }) => `${graph.boxes[from[0]]?.letter} ${words} ${graph.boxes[to[0]]?.letter}`,
  );
  return html`<svg class="core cycle ${arrangement}" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}"
 role="group" aria-label="${described.join('; ') || 'The transactions'}" xmlns="http://www.w3.org/2000/svg">
<defs><marker id="${marker}" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">
<path class="edge-head" d="M0 0.6 L7.4 4 L0 7.4 Z"/></marker></defs>
${graph.boxes.map((box, at) => drawnBox(box, frames[at] as Frame))}${arrows}</svg>`;
}

const heightOf = ({ lines }: Box): number => HEAD + lines.length * LINE + PADDING / 2;
const levelOf = ({ y }: Frame, line: number): number => (line < 0 ? y + HEAD / 2 : y + HEAD + (line + 0.5) * LINE);
const leadsBack = ({ from, to }: Arrow): boolean => to[0] < from[0];

/** Arrows leave a box on its right and enter the next on its left. At the end of a row, they return below it. */
function inRow({ boxes, arrows }: Graph) {
  const { margin, gap, top, below } = ROW;
  const widths = boxes.flatMap(({ title, lines }) => [
    title.length * TITLE_CHARACTER + TITLE_LEFT + 5,
    ...lines.map(({ text }) => text.length * STEP_CHARACTER + 2 * PADDING + 1),
  ]);
  const needed = Math.min(ROW.boxMax, Math.max(...widths));
  const fitting = Math.floor((ROW.width - 2 * margin + gap) / (needed + gap));
  const perRow = Math.ceil(boxes.length / Math.ceil(boxes.length / fitting));
  const width = Math.min(ROW.boxMax, Math.floor((ROW.width - 2 * margin + gap) / perRow) - gap);
  const step = width + (perRow === 2 ? 1.5 * gap : gap);
  const left = Math.round((ROW.width - (perRow - 1) * step - width) / 2);
  const tallest = Math.max(...boxes.map(heightOf));
  const frames = boxes.map((box, at): Frame => {
    const y = top + Math.floor(at / perRow) * (tallest + below);
    return { x: left + (at % perRow) * step, y, width, height: heightOf(box) };
  });
  const routes = arrows.map((arrow): Route => {
    const [a, b] = [frames[arrow.from[0]], frames[arrow.to[0]]] as [Frame, Frame];
    const start: Point = [a.x + width, levelOf(a, arrow.from[1])];
    const end: Point = [b.x, levelOf(b, arrow.to[1])];
    if (b.x > a.x) {
      const middle = (start[0] + end[0]) / 2;
      return {
        points: [start, [middle, start[1]], [middle, end[1]], end],
        label: [middle, Math.min(start[1], end[1]) - 19],
        isBetween: true,
      };
    }
    const out = start[0] + 16;
    const back = end[0] - (leadsBack(arrow) ? 23 : 14);
    const y = a.y + tallest + 14;
    return {
      points: [start, [out, start[1]], [out, y], [back, y], [back, end[1]], end],
      label: [(out + back) / 2, y + 12],
    };
  });
  return {
    frames,
    routes,
    width: ROW.width,
    height: (frames.at(-1)?.y ?? 0) + tallest + (arrows.some(leadsBack) ? below : top),
  };
}

/** Arrows run down on the right, taking two lanes in turn. The last one returns on the left. */
function inColumn({ boxes, arrows }: Graph) {
  const { left, right, gap } = COLUMN;
  const width = COLUMN.width - left - right;
  let y = COLUMN.top;
  const frames = boxes.map((box): Frame => {
    const frame = { x: left, y, width, height: heightOf(box) };
    y += frame.height + gap;
    return frame;
  });
  const routes = arrows.map((arrow, at): Route => {
    const [a, b] = [frames[arrow.from[0]], frames[arrow.to[0]]] as [Frame, Frame];
    // One step may end one arrow and begin the next.
    const from = levelOf(a, arrow.from[1]) + 4;
    const to = levelOf(b, arrow.to[1]) - 4;
    const edge = leadsBack(arrow) ? left : left + width;
    const lane = leadsBack(arrow) ? left - 17 : edge + (at % 2 === 0 ? 18 : 30);
    const label: Point = [leadsBack(arrow) ? lane : lane - 8, a.y + a.height + gap / 2];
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
  return { frames, routes, width: COLUMN.width, height: y - (arrows.some(leadsBack) ? 0 : gap - COLUMN.top) };
}

function drawnBox({ index, letter, title, lines }: Box, frame: Frame): Markup {
  const { x, y, width, height } = frame;
  const steps = lines.map(({ text, matters }, at) => {
    const middle = levelOf(frame, at);
    const ground = html`<rect class="matters" x="${x + 1}" y="${middle - LINE / 2 + 1}" width="${width - 2}" height="${LINE - 2}"/>`;
    const shown = withoutMiddle(text, Math.floor((width - 2 * PADDING) / STEP_CHARACTER));
    const words = html`<text class="step${matters ? '' : ' other'}" x="${x + PADDING}" y="${middle + 4}">${shown}</text>`;
    return html`<g><title>${text}</title>${matters ? ground : null}${words}</g>`;
  });
  const name = shortened(title, Math.floor((width - TITLE_LEFT - 4) / TITLE_CHARACTER));
  return html`<a href="#op=${index}"><rect class="box" x="${x}" y="${y}" width="${width}" height="${height}" rx="6"/>
<circle class="badge" cx="${x + 16}" cy="${y + 14}" r="8"/>
<text class="badge-text" x="${x + 16}" y="${y + 18}" text-anchor="middle">${letter}</text>
<text class="box-title" x="${x + TITLE_LEFT}" y="${y + 18}">${name}</text>${steps}</a>`;
}

function drawnArrow(
  arrow: Arrow,
  { points, label: [x, y], isBetween }: Route,
  marker: string,
  arrangement: Arrangement,
): Markup {
  const line = html`<path class="edge" d="M${points.map((point) => point.join(' ')).join(' L')}" marker-end="url(#${marker})"/>`;
  const text = (style: string, words: string, level: number, anchor: string): Markup =>
    html`<text class="${style}" x="${x}" y="${level}" text-anchor="${anchor}">${words}</text>`;
  if (isBetween)
    return html`${line}${text('edge-kind', arrow.kind, y - 3, 'middle')}${text('edge-words', arrow.words, y + 13, 'middle')}`;
  const anchor = arrangement === 'row' ? 'middle' : leadsBack(arrow) ? 'start' : 'end';
  return html`${line}${text('edge-words', `${arrow.words} (${arrow.kind})`, y + 4, anchor)}`;
}
