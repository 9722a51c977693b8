/** Draws an anomaly's core: operations as bars on a time axis, "completed before" as arrows, faults as bands. */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { html, type Markup, trusted } from '../../escape.ts';
import { gap, moment, SECONDS, stretch, type TimeScale } from '../../times.ts';
import { client, label, letter, plural, shortened } from '../../wording.ts';
import { type DrawnFaults, faultsToDraw } from '../faults/drawn.ts';
import type { FaultPeriod } from '../faults/periods.ts';
import { attendance, type NodeSpan, tellingRole } from '../nodes/timeline.ts';
import { tellApart } from '../sentence/long-values.ts';
import { scaleFor } from '../sentence/precision.ts';
import { periodTimes } from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import { BAR_HEIGHT, type Bar, type Box, type Curve, curveBetween, type PlacedLabel, placeLabels } from './labels.ts';
import { orderArrows, type Stretch, type TimeMapping, timeMapping } from './layout.ts';
import { type Core, labelAmong } from './selection.ts';

const WIDTH = 960;
const LEFT = 108;
const RIGHT = 40;
/** How many characters of a client's name fit before its row. */
const NAME_MAX = 12;
const ROW = 56;
const BAND = 22;
const AXIS = 34;
/** Space between the last row's labels and the axis, with and without labels for axis breaks. */
const CUT_ROOM = 22;
const AXIS_ROOM = 8;
/** Average character widths in pixels, for bold labels and for the smaller text beside them. */
const CHARACTER = 7.5;
const SMALL_CHARACTER = 6.3;
/** The plot's edges lie a little outside the first and last times. */
const PLOT_LEFT = LEFT - 8;
const PLOT_RIGHT = WIDTH - RIGHT + 20;
/** Space after the last grant of a lease, in which both holds are seen to go on. */
const HOLD_ROOM = 120;
/** More arrows than this hide the bars. */
const ARROWS_MAX = 18;

/**
 * An inline SVG element that uses the page's style sheet; null if the anomaly has no operations to draw. With `linked`,
 * each operation links to the timeline.
 */
export function corePicture(
  data: TrialData,
  anomaly: Anomaly,
  core: Core,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  linked = false,
): Markup | null {
  const { operations } = core;
  if (operations.length === 0) return null;
  const clients = [...new Set(operations.map((operation) => operation.process))];
  const showsHolds = anomaly.shape === 'lease-held-twice';
  const width = WIDTH - LEFT - RIGHT - (showsHolds ? HOLD_ROOM : 0);
  const mapping = timeMapping(operations, LEFT, width);
  const from = mapping.stretches[0]?.from ?? operations[0]?.invokedAt ?? 0;
  const to = mapping.stretches.at(-1)?.to ?? from;
  const faults = faultsToDraw(data, anomaly, from, to);
  const top = 8 + heightOfBands(faults);
  const rowTop = (operation: Operation): number => top + clients.indexOf(operation.process) * ROW;
  const bottom = top + clients.length * ROW + (mapping.stretches.some(({ cut }) => cut) ? CUT_ROOM : AXIS_ROOM);
  const height = bottom + AXIS;
  const bar = (operation: Operation): Bar => {
    const x = mapping.x(operation.invokedAt);
    const open = operation.outcome === 'info' || operation.completedAt === null;
    const end = open ? PLOT_RIGHT : mapping.x(operation.completedAt ?? operation.invokedAt);
    return { x, end: Math.max(end, x + 4), y: rowTop(operation) + 21 };
  };
  const bars = operations.map(bar);
  const scale = scaleFor(data, anomaly);
  const arrows = arrowsShown(operations, anomaly).map(([a, b]) => curveBetween(bars[a] as Bar, bars[b] as Bar));
  const who = `${plural(operations.length, 'operation')} of ${plural(clients.length, 'client')}`;
  const names = clients.map((process) => data.notation?.clients?.[process] ?? client({ process }));
  const rows = names.map((whole, i) => {
    const name = tellApart(whole, names, NAME_MAX);
    return html`<rect class="${i % 2 === 0 ? 'row' : 'row alt'}" x="0" y="${top + i * ROW}" width="${WIDTH}" height="${ROW}"/>
<text class="row-name" x="10" y="${top + i * ROW + 34}">${name}</text>`;
  });
  return html`<svg class="core" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="${linked ? 'group' : 'img'}"
 aria-label="${who} between ${moment(from, scale)} and ${moment(to, scale)}" xmlns="http://www.w3.org/2000/svg">
${DEFINITIONS}
${rows}
${faultBands(faults, mapping.x, [from, to], bottom, scale)}
${axis(mapping, from, top, bottom, scale)}
${showsHolds ? bars.map(holdBand) : null}
${arrows.map(arrowPath)}
${labelled(operations, bars, anomaly, spans, mapping, arrows, bottom, scale, linked)}
</svg>`;
}

/**
 * Limits the arrows so that they don't hide the bars. Prefers arrows that touch the impossible answer, then the
 * shortest.
 */
function arrowsShown(operations: readonly Operation[], anomaly: Anomaly): readonly (readonly [number, number])[] {
  const arrows = orderArrows(operations);
  if (arrows.length <= ARROWS_MAX) return arrows;
  const rank = ([a, b]: readonly [number, number]): number => {
    const before = operations[a];
    const after = operations[b];
    if (before?.index === anomaly.culprit || after?.index === anomaly.culprit) return -1;
    return (after?.invokedAt ?? 0) - (before?.completedAt ?? 0);
  };
  return [...arrows].sort((a, b) => rank(a) - rank(b)).slice(0, ARROWS_MAX);
}

const DEFINITIONS = html`<defs>
<pattern id="core-info" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
<rect class="hatch-ground" width="6" height="6"/><rect class="hatch-line" width="2.4" height="6"/></pattern>
<linearGradient id="core-fade"><stop offset="0.35" stop-color="white"/><stop offset="1" stop-color="white" stop-opacity="0.12"/></linearGradient>
<mask id="core-mask" maskContentUnits="objectBoundingBox"><rect width="1" height="1" fill="url(#core-fade)"/></mask>
<marker id="core-arrow" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="7" markerHeight="7" orient="auto">
<path class="arrow-head" d="M0 0.6 L7.4 4 L0 7.4 Z"/></marker></defs>`;

function fixed(pixels: number): string {
  return String(Math.round(pixels * 10) / 10);
}

export const heightOfBands = ({ faults, note }: DrawnFaults): number => (faults.length + Number(note !== null)) * BAND;

export function faultBands(
  { faults, note }: DrawnFaults,
  xOf: (at: number) => number,
  time: readonly [number, number],
  bottom: number,
  scale = SECONDS,
): Markup {
  const bands = faults.map((fault, lane) => faultBand(fault, lane, xOf, time, bottom, scale));
  const y = 16 + faults.length * BAND;
  return html`${bands}${note && html`<text class="fault-name" x="${PLOT_LEFT + 6}" y="${y}">${note}</text>`}`;
}

/** Draws a fault as a band, labelled with its name and times. Adds an arrow if the fault extends beyond from..to. */
function faultBand(
  fault: FaultPeriod,
  lane: number,
  xOf: (at: number) => number,
  [from, to]: readonly [number, number],
  bottom: number,
  scale = SECONDS,
): Markup {
  const { startedAt, endedAt, words } = fault;
  const x = startedAt <= from ? PLOT_LEFT : startedAt > to ? PLOT_RIGHT : xOf(startedAt);
  const end = endedAt === null || endedAt >= to ? PLOT_RIGHT : endedAt < from ? PLOT_LEFT : xOf(endedAt);
  const y = 4 + lane * BAND;
  const arrows = (text: string): string =>
    `${startedAt < from ? '← ' : ''}${text}${endedAt === null || endedAt > to ? ' →' : ''}`;
  const room = Math.floor((PLOT_RIGHT - PLOT_LEFT - 12) / SMALL_CHARACTER);
  const text =
    [arrows(`${words}, ${periodTimes(fault, scale)}`), arrows(words)].find((one) => one.length <= room) ??
    shortened(words, room);
  const start = Math.max(PLOT_LEFT + 6, Math.min(x + 6, PLOT_RIGHT - 6 - text.length * SMALL_CHARACTER));
  const area = (style: string, height: number): Markup =>
    html`<rect class="${style}" x="${fixed(x)}" y="${y}" width="${fixed(Math.max(end - x, 3))}" height="${height}"/>`;
  const name = html`<text class="fault-name" x="${fixed(start)}" y="${y + 12.5}">${text}</text>`;
  const ground = startedAt > to || (endedAt ?? to) < from ? null : area('fault-ground', bottom - y);
  return html`<g class="fault">${ground}${area('fault-band', BAND - 5)}${name}</g>`;
}

interface CutText extends Box {
  readonly middle: number;
  readonly length: string;
  /** Empty if the previous label leaves no room. */
  readonly text: string;
}

/** Labels each axis break with its length. A label is shortened or omitted if another break is close. */
function cutTexts({ stretches }: TimeMapping, bottom: number, scale: TimeScale): readonly CutText[] {
  const cuts = stretches.filter(({ cut }) => cut);
  let free = 0;
  return cuts.map((stretched, at) => {
    const length = lengthOf(stretched, scale);
    const middle = middleOf(stretched);
    const next = cuts[at + 1];
    const room =
      next === undefined ? PLOT_RIGHT : middleOf(next) - (lengthOf(next, scale).length * SMALL_CHARACTER) / 2 - 6;
    const half = (text: string): number => (text.length * SMALL_CHARACTER) / 2;
    const whole = `${length} left out`;
    const fits = (text: string, until: number): boolean => middle - half(text) >= free && middle + half(text) <= until;
    const text = fits(whole, room) ? whole : fits(length, PLOT_RIGHT) ? length : '';
    if (text !== '') free = middle + half(text) + 6;
    return { x: middle - half(text), y: bottom - 18, width: 2 * half(text), height: 13, middle, length, text };
  });
}

function lengthOf({ from, to }: Stretch, scale: TimeScale): string {
  return gap(to - from, scale);
}

function middleOf({ x, width }: Stretch): number {
  return x + width / 2;
}

function axis(mapping: TimeMapping, from: number, top: number, bottom: number, scale: TimeScale): Markup {
  const y = bottom + 0.5;
  const marks: Markup[] = [];
  let free = 0;
  const mark = (at: number): void => {
    const x = mapping.x(at);
    const text = moment(at, scale);
    const half = (text.length * SMALL_CHARACTER) / 2;
    marks.push(html`<line class="tick" x1="${fixed(x)}" x2="${fixed(x)}" y1="${top}" y2="${y + 5}"/>`);
    if (x - half < free) return;
    marks.push(html`<text class="tick-text" x="${fixed(x)}" y="${y + 19}" text-anchor="middle">${text}</text>`);
    free = x + half + 8;
  };
  mark(from);
  for (const { middle, length, text } of cutTexts(mapping, bottom, scale)) {
    const slashes = html`<path class="cut" d="M${fixed(middle - 5)} ${y + 6} l4 -12 M${fixed(middle + 1)} ${y + 6} l4 -12"/>`;
    const words = html`<text class="cut-text" x="${fixed(middle)}" y="${bottom - 8}" text-anchor="middle">${text}</text>`;
    marks.push(html`<g><title>${length} left out</title>${slashes}${text === '' ? null : words}</g>`);
  }
  for (const stretched of mapping.stretches) mark(stretched.to);
  return html`<line class="axis" x1="${PLOT_LEFT}" x2="${PLOT_RIGHT}" y1="${y}" y2="${y}"/>${marks}`;
}

/** Continues a grant's bar for as long as its owner holds the lease, which is beyond the picture. */
function holdBand({ end, y }: Bar): Markup {
  const text = html`<text class="op-node" x="${PLOT_RIGHT - 6}" y="${y + 13}" text-anchor="end">holds the lease →</text>`;
  return html`<rect class="hold" x="${fixed(end)}" y="${y}" width="${fixed(PLOT_RIGHT - end)}" height="${BAR_HEIGHT}"/>${text}`;
}

function arrowPath(curve: Curve): Markup {
  const [start, ...rest] = curve.map(([x, y]) => `${fixed(x)} ${fixed(y)}`);
  return html`<path class="arrow" d="M${start ?? ''} C${rest.join(' ')}" marker-end="url(#core-arrow)"/>`;
}

/** Draws the bars and their labels. A bar that crosses an axis break gets a break mark too. */
function labelled(
  operations: readonly Operation[],
  bars: readonly Bar[],
  anomaly: Anomaly,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  mapping: TimeMapping,
  arrows: readonly Curve[],
  bottom: number,
  scale: TimeScale,
  linked: boolean,
): Markup {
  const cuts = mapping.stretches.filter((stretched) => stretched.cut);
  const texts = operations.map((operation) => ({
    text: shortened(labelAmong(operation, operations), 34),
    where: nodeLabel(operation, spans),
    times: timesOf(operation, scale),
  }));
  const sizes = texts.map(({ text, where, times }, i) => {
    const short = 26 + text.length * CHARACTER + where.length * SMALL_CHARACTER;
    return { bar: bars[i] as Bar, short, full: short + 8 + times.length * SMALL_CHARACTER };
  });
  const obstacles = cutTexts(mapping, bottom, scale);
  const first = operations.findIndex(({ index }) => index === anomaly.culprit);
  const places = placeLabels(sizes, arrows, obstacles, PLOT_LEFT, PLOT_RIGHT, first);
  return html`${operations.map((operation, i) => {
    const { x, end, y } = bars[i] as Bar;
    const { text, where, times } = texts[i] as (typeof texts)[number];
    const place = places[i] as PlacedLabel;
    const name = letter(i);
    const culprit = operation.index === anomaly.culprit;
    const kind = operation.completedAt === null ? 'info' : operation.outcome;
    const mask = kind === 'info' ? trusted(' mask="url(#core-mask)"') : null;
    const breaks = cuts.map(middleOf).filter((middle) => middle > x + 6 && middle < end - 6);
    const aside = (words: string): Markup => html`<tspan class="op-node" dx="7">${words}</tspan>`;
    const words = [text, aside(where), place.form === 'full' ? aside(times) : null];
    const drawn = html`<g class="op ${kind}${culprit ? ' culprit' : ''}"><title>${label(operation)}, ${times}</title>
<rect class="bar" x="${fixed(x)}" y="${y}" width="${fixed(end - x)}" height="${BAR_HEIGHT}" rx="3"${mask}/>
${breaks.map((middle) => broken(middle, y))}<circle class="badge" cx="${fixed(place.x + 8)}" cy="${place.baseline - 4}" r="8"/>
<text class="badge-text${name.length > 1 ? ' long' : ''}" x="${fixed(place.x + 8)}" y="${place.baseline}" text-anchor="middle">${name}</text>
${place.form === 'letter' ? null : html`<text class="op-text" x="${fixed(place.x + 20)}" y="${place.baseline}">${words}</text>`}</g>`;
    return linked ? html`<a href="#op=${operation.index}">${drawn}</a>` : drawn;
  })}`;
}

/** Draws the axis break mark (//) on a bar. */
function broken(middle: number, y: number): Markup {
  const top = y - 3;
  const foot = y + BAR_HEIGHT + 3;
  const a = `${fixed(middle - 6)} ${foot} L${fixed(middle + 1)} ${top}`;
  const b = `${fixed(middle)} ${foot} L${fixed(middle + 7)} ${top}`;
  return html`<path class="gap" d="M${a} L${fixed(middle + 7)} ${top} L${fixed(middle)} ${foot} Z"/><path class="cut" d="M${a} M${b}"/>`;
}

export function timesOf(operation: Operation, scale: TimeScale): string {
  if (operation.outcome === 'info' || operation.completedAt === null)
    return `${moment(operation.invokedAt, scale)} to ?`;
  if (operation.completedAt === operation.invokedAt) return `at ${moment(operation.invokedAt, scale)}`;
  return stretch(operation.invokedAt, operation.completedAt, scale, '–');
}

/**
 * Labels an operation's node, e.g. "n2 leader t4". A change during the operation is shown as "n2 leader t4→follower
 * t5".
 */
export function nodeLabel(operation: Operation, spans: ReadonlyMap<string, readonly NodeSpan[]>): string {
  if (operation.node === null) return '';
  const { call, end } = attendance(spans, operation);
  const first = tellingRole(call, true);
  const last = tellingRole(end, true);
  const words = first === last || last === '' ? first : first === '' ? last : `${first}→${last}`;
  return `${shortened(operation.node, 16)} ${words}`.trim();
}
