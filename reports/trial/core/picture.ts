/**
 * Renders an anomaly's core (its minimal violating subhistory) as SVG: a row for each client, operations as bars on a
 * time axis, "completed before" as arrows, and faults as bands. The `culprit` is the operation whose answer is
 * impossible. Sizes are in pixels.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { html, type Markup, trustMarkup } from '../../escape.ts';
import { formatGap, formatTime, formatTimeRange, SECONDS, type TimeScale } from '../../times.ts';
import { formatClient, formatOperationLabel, letterOf, pluralize, truncate } from '../../wording.ts';
import type { FaultPeriod } from '../faults/periods.ts';
import { type DrawnFaults, selectFaultsToDraw } from '../faults/selection.ts';
import { describeServingRole, findServingStates, type NodeSpan } from '../nodes/timeline.ts';
import { shortenDistinctly } from '../sentence/long-values.ts';
import { chooseAnomalyScale } from '../sentence/precision.ts';
import { formatPeriodTimes } from '../strips.ts';
import type { TrialData } from '../trial-data.ts';
import {
  BAR_HEIGHT,
  type Bar,
  type BoundingBox,
  buildArrowCurve,
  type Curve,
  type PlacedLabel,
  placeLabels,
} from './labels.ts';
import { type AxisSegment, buildTimeMapping, findPrecedenceArrows, type TimeMapping } from './layout.ts';
import { formatCoreLabel, type ShownCore } from './selection.ts';

const WIDTH = 960;
const LEFT_MARGIN = 108;
const RIGHT_MARGIN = 40;
/** How many characters of a client's name fit before its row. */
const NAME_MAX = 12;
const ROW_HEIGHT = 56;
const BAND_HEIGHT = 22;
const AXIS_HEIGHT = 34;
/** Space between the last row's labels and the axis, with and without labels for axis breaks. */
const AXIS_GAP_WITH_BREAKS = 22;
const AXIS_GAP = 8;
/** Average character widths in pixels, for bold labels and for the smaller text beside them. */
const CHARACTER_WIDTH = 7.5;
const SMALL_CHARACTER_WIDTH = 6.3;
/** The plot's edges lie a little outside the first and last times. */
const PLOT_LEFT = LEFT_MARGIN - 8;
const PLOT_RIGHT = WIDTH - RIGHT_MARGIN + 20;
/** Extra width when a lease was granted twice, to show that both owners go on holding it. */
const LEASE_HOLD_WIDTH = 120;
/** More arrows than this hide the bars. */
const ARROWS_MAX = 18;

/**
 * An inline SVG element that uses the page's style sheet; null if the anomaly has no operations to draw. With `linked`,
 * each operation links to the timeline.
 */
export function renderCorePicture(
  data: TrialData,
  anomaly: Anomaly,
  core: ShownCore,
  spans: ReadonlyMap<string, readonly NodeSpan[]>,
  linked = false,
): Markup | null {
  const { operations } = core;
  if (operations.length === 0) return null;
  const clients = [...new Set(operations.map((operation) => operation.process))];
  const showsHolds = anomaly.shape === 'lease-held-twice';
  const width = WIDTH - LEFT_MARGIN - RIGHT_MARGIN - (showsHolds ? LEASE_HOLD_WIDTH : 0);
  const mapping = buildTimeMapping(operations, LEFT_MARGIN, width);
  const from = mapping.segments[0]?.from ?? operations[0]?.invokedAt ?? 0;
  const to = mapping.segments.at(-1)?.to ?? from;
  const faults = selectFaultsToDraw(data, anomaly, from, to);
  const top = 8 + heightOfBands(faults);
  const rowTop = (operation: Operation): number => top + clients.indexOf(operation.process) * ROW_HEIGHT;
  const bottom =
    top + clients.length * ROW_HEIGHT + (mapping.segments.some(({ cut }) => cut) ? AXIS_GAP_WITH_BREAKS : AXIS_GAP);
  const height = bottom + AXIS_HEIGHT;
  const barOf = (operation: Operation): Bar => {
    const x = mapping.x(operation.invokedAt);
    const isIndeterminate = operation.outcome === 'info' || operation.completedAt === null;
    const end = isIndeterminate ? PLOT_RIGHT : mapping.x(operation.completedAt ?? operation.invokedAt);
    return { x, end: Math.max(end, x + 4), y: rowTop(operation) + 21 };
  };
  const bars = operations.map(barOf);
  const scale = chooseAnomalyScale(data, anomaly);
  const arrows = selectArrows(operations, anomaly).map(([a, b]) => buildArrowCurve(bars[a] as Bar, bars[b] as Bar));
  const summary = `${pluralize(operations.length, 'operation')} of ${pluralize(clients.length, 'client')}`;
  const names = clients.map((process) => data.notation?.clients?.[process] ?? formatClient({ process }));
  const rows = names.map((fullName, i) => {
    const name = shortenDistinctly(fullName, names, NAME_MAX);
    return html`<rect class="${i % 2 === 0 ? 'row' : 'row alt'}" x="0" y="${top + i * ROW_HEIGHT}" width="${WIDTH}" height="${ROW_HEIGHT}"/>
<text class="row-name" x="10" y="${top + i * ROW_HEIGHT + 34}">${name}</text>`;
  });
  return html`<svg class="core" viewBox="0 0 ${WIDTH} ${height}" width="${WIDTH}" height="${height}" role="${linked ? 'group' : 'img'}"
 aria-label="${summary} between ${formatTime(from, scale)} and ${formatTime(to, scale)}" xmlns="http://www.w3.org/2000/svg">
${DEFINITIONS}
${rows}
${renderFaultBands(faults, mapping.x, [from, to], bottom, scale)}
${renderAxis(mapping, from, top, bottom, scale)}
${showsHolds ? bars.map(renderLeaseHold) : null}
${arrows.map(renderArrow)}
${renderOperations(operations, bars, anomaly, spans, mapping, arrows, bottom, scale, linked)}
</svg>`;
}

/**
 * Limits the arrows so that they don't hide the bars. Prefers arrows that touch the impossible answer, then the
 * shortest.
 */
function selectArrows(operations: readonly Operation[], anomaly: Anomaly): readonly (readonly [number, number])[] {
  const arrows = findPrecedenceArrows(operations);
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

function formatPixels(pixels: number): string {
  return String(Math.round(pixels * 10) / 10);
}

export const heightOfBands = ({ faults, note }: DrawnFaults): number =>
  (faults.length + Number(note !== null)) * BAND_HEIGHT;

export function renderFaultBands(
  { faults, note }: DrawnFaults,
  xOf: (at: number) => number,
  time: readonly [number, number],
  bottom: number,
  scale = SECONDS,
): Markup {
  const bands = faults.map((fault, lane) => renderFaultBand(fault, lane, xOf, time, bottom, scale));
  const y = 16 + faults.length * BAND_HEIGHT;
  return html`${bands}${note && html`<text class="fault-name" x="${PLOT_LEFT + 6}" y="${y}">${note}</text>`}`;
}

/** Draws a fault as a band, labelled with its name and times. Adds an arrow if the fault extends beyond from..to. */
function renderFaultBand(
  fault: FaultPeriod,
  lane: number,
  xOf: (at: number) => number,
  [from, to]: readonly [number, number],
  bottom: number,
  scale = SECONDS,
): Markup {
  const { startedAt, endedAt, words: faultName } = fault;
  const x = startedAt <= from ? PLOT_LEFT : startedAt > to ? PLOT_RIGHT : xOf(startedAt);
  const end = endedAt === null || endedAt >= to ? PLOT_RIGHT : endedAt < from ? PLOT_LEFT : xOf(endedAt);
  const y = 4 + lane * BAND_HEIGHT;
  const addArrows = (text: string): string =>
    `${startedAt < from ? '← ' : ''}${text}${endedAt === null || endedAt > to ? ' →' : ''}`;
  const maxCharacters = Math.floor((PLOT_RIGHT - PLOT_LEFT - 12) / SMALL_CHARACTER_WIDTH);
  const text =
    [addArrows(`${faultName}, ${formatPeriodTimes(fault, scale)}`), addArrows(faultName)].find(
      (candidate) => candidate.length <= maxCharacters,
    ) ?? truncate(faultName, maxCharacters);
  const start = Math.max(PLOT_LEFT + 6, Math.min(x + 6, PLOT_RIGHT - 6 - text.length * SMALL_CHARACTER_WIDTH));
  const renderArea = (style: string, height: number): Markup =>
    html`<rect class="${style}" x="${formatPixels(x)}" y="${y}" width="${formatPixels(Math.max(end - x, 3))}" height="${height}"/>`;
  const name = html`<text class="fault-name" x="${formatPixels(start)}" y="${y + 12.5}">${text}</text>`;
  const shading = startedAt > to || (endedAt ?? to) < from ? null : renderArea('fault-ground', bottom - y);
  return html`<g class="fault">${shading}${renderArea('fault-band', BAND_HEIGHT - 5)}${name}</g>`;
}

interface AxisBreakLabel extends BoundingBox {
  readonly middle: number;
  readonly length: string;
  /** Empty if the previous label leaves no room. */
  readonly text: string;
}

/** Labels each axis break with its length. A label is shortened or omitted if another break is close. */
function layOutBreakLabels({ segments }: TimeMapping, bottom: number, scale: TimeScale): readonly AxisBreakLabel[] {
  const cuts = segments.filter(({ cut }) => cut);
  let nextLabelX = 0;
  return cuts.map((segment, at) => {
    const length = formatSegmentLength(segment, scale);
    const middle = middleOf(segment);
    const next = cuts[at + 1];
    const rightLimit =
      next === undefined
        ? PLOT_RIGHT
        : middleOf(next) - (formatSegmentLength(next, scale).length * SMALL_CHARACTER_WIDTH) / 2 - 6;
    const halfWidth = (text: string): number => (text.length * SMALL_CHARACTER_WIDTH) / 2;
    const fullText = `${length} left out`;
    const fits = (text: string, until: number): boolean =>
      middle - halfWidth(text) >= nextLabelX && middle + halfWidth(text) <= until;
    const text = fits(fullText, rightLimit) ? fullText : fits(length, PLOT_RIGHT) ? length : '';
    if (text !== '') nextLabelX = middle + halfWidth(text) + 6;
    return {
      x: middle - halfWidth(text),
      y: bottom - 18,
      width: 2 * halfWidth(text),
      height: 13,
      middle,
      length,
      text,
    };
  });
}

function formatSegmentLength({ from, to }: AxisSegment, scale: TimeScale): string {
  return formatGap(to - from, scale);
}

function middleOf({ x, width }: AxisSegment): number {
  return x + width / 2;
}

function renderAxis(mapping: TimeMapping, from: number, top: number, bottom: number, scale: TimeScale): Markup {
  const y = bottom + 0.5;
  const marks: Markup[] = [];
  let nextLabelX = 0;
  const addTick = (at: number): void => {
    const x = mapping.x(at);
    const text = formatTime(at, scale);
    const halfWidth = (text.length * SMALL_CHARACTER_WIDTH) / 2;
    marks.push(html`<line class="tick" x1="${formatPixels(x)}" x2="${formatPixels(x)}" y1="${top}" y2="${y + 5}"/>`);
    if (x - halfWidth < nextLabelX) return;
    marks.push(html`<text class="tick-text" x="${formatPixels(x)}" y="${y + 19}" text-anchor="middle">${text}</text>`);
    nextLabelX = x + halfWidth + 8;
  };
  addTick(from);
  for (const { middle, length, text } of layOutBreakLabels(mapping, bottom, scale)) {
    const slashes = html`<path class="cut" d="M${formatPixels(middle - 5)} ${y + 6} l4 -12 M${formatPixels(middle + 1)} ${y + 6} l4 -12"/>`;
    const breakLabel = html`<text class="cut-text" x="${formatPixels(middle)}" y="${bottom - 8}" text-anchor="middle">${text}</text>`;
    marks.push(html`<g><title>${length} left out</title>${slashes}${text === '' ? null : breakLabel}</g>`);
  }
  for (const segment of mapping.segments) addTick(segment.to);
  return html`<line class="axis" x1="${PLOT_LEFT}" x2="${PLOT_RIGHT}" y1="${y}" y2="${y}"/>${marks}`;
}

/** Continues a grant's bar for as long as its owner holds the lease, which is beyond the picture. */
function renderLeaseHold({ end, y }: Bar): Markup {
  const text = html`<text class="op-node" x="${PLOT_RIGHT - 6}" y="${y + 13}" text-anchor="end">holds the lease →</text>`;
  return html`<rect class="hold" x="${formatPixels(end)}" y="${y}" width="${formatPixels(PLOT_RIGHT - end)}" height="${BAR_HEIGHT}"/>${text}`;
}

function renderArrow(curve: Curve): Markup {
  const [start, ...rest] = curve.map(([x, y]) => `${formatPixels(x)} ${formatPixels(y)}`);
  return html`<path class="arrow" d="M${start ?? ''} C${rest.join(' ')}" marker-end="url(#core-arrow)"/>`;
}

/** Draws the bars and their labels. A bar that crosses an axis break gets a break mark too. */
function renderOperations(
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
  const cuts = mapping.segments.filter((segment) => segment.cut);
  const texts = operations.map((operation) => ({
    text: truncate(formatCoreLabel(operation, operations), 34),
    where: formatNodeLabel(operation, spans),
    times: formatOperationTimes(operation, scale),
  }));
  const sizes = texts.map(({ text, where, times }, i) => {
    const short = 26 + text.length * CHARACTER_WIDTH + where.length * SMALL_CHARACTER_WIDTH;
    return { bar: bars[i] as Bar, short, full: short + 8 + times.length * SMALL_CHARACTER_WIDTH };
  });
  const obstacles = layOutBreakLabels(mapping, bottom, scale);
  const culpritPosition = operations.findIndex(({ index }) => index === anomaly.culprit);
  const placements = placeLabels(sizes, arrows, obstacles, PLOT_LEFT, PLOT_RIGHT, culpritPosition);
  return html`${operations.map((operation, i) => {
    const { x, end, y } = bars[i] as Bar;
    const { text, where, times } = texts[i] as (typeof texts)[number];
    const placement = placements[i] as PlacedLabel;
    const name = letterOf(i);
    const culprit = operation.index === anomaly.culprit;
    const kind = operation.completedAt === null ? 'info' : operation.outcome;
    const mask = kind === 'info' ? trustMarkup(' mask="url(#core-mask)"') : null;
    const breaks = cuts.map(middleOf).filter((middle) => middle > x + 6 && middle < end - 6);
    const aside = (content: string): Markup => html`<tspan class="op-node" dx="7">${content}</tspan>`;
    const content = [text, aside(where), placement.form === 'full' ? aside(times) : null];
    const group = html`<g class="op ${kind}${culprit ? ' culprit' : ''}"><title>${formatOperationLabel(operation)}, ${times}</title>
<rect class="bar" x="${formatPixels(x)}" y="${y}" width="${formatPixels(end - x)}" height="${BAR_HEIGHT}" rx="3"${mask}/>
${breaks.map((middle) => renderBreakMark(middle, y))}<circle class="badge" cx="${formatPixels(placement.x + 8)}" cy="${placement.baseline - 4}" r="8"/>
<text class="badge-text${name.length > 1 ? ' long' : ''}" x="${formatPixels(placement.x + 8)}" y="${placement.baseline}" text-anchor="middle">${name}</text>
${placement.form === 'letter' ? null : html`<text class="op-text" x="${formatPixels(placement.x + 20)}" y="${placement.baseline}">${content}</text>`}</g>`;
    return linked ? html`<a href="#op=${operation.index}">${group}</a>` : group;
  })}`;
}

/** Draws the axis break mark (//) on a bar. */
function renderBreakMark(middle: number, y: number): Markup {
  const top = y - 3;
  const bottom = y + BAR_HEIGHT + 3;
  const a = `${formatPixels(middle - 6)} ${bottom} L${formatPixels(middle + 1)} ${top}`;
  const b = `${formatPixels(middle)} ${bottom} L${formatPixels(middle + 7)} ${top}`;
  return html`<path class="gap" d="M${a} L${formatPixels(middle + 7)} ${top} L${formatPixels(middle)} ${bottom} Z"/><path class="cut" d="M${a} M${b}"/>`;
}

export function formatOperationTimes(operation: Operation, scale: TimeScale): string {
  if (operation.outcome === 'info' || operation.completedAt === null)
    return `${formatTime(operation.invokedAt, scale)} to ?`;
  if (operation.completedAt === operation.invokedAt) return `at ${formatTime(operation.invokedAt, scale)}`;
  return formatTimeRange(operation.invokedAt, operation.completedAt, scale, '–');
}

/**
 * Labels an operation's node, e.g. "n2 leader t4". A change during the operation is shown as "n2 leader t4→follower
 * t5".
 */
export function formatNodeLabel(operation: Operation, spans: ReadonlyMap<string, readonly NodeSpan[]>): string {
  if (operation.node === null) return '';
  const { call, end } = findServingStates(spans, operation);
  const first = describeServingRole(call, true);
  const last = describeServingRole(end, true);
  const roles = first === last || last === '' ? first : first === '' ? last : `${first}→${last}`;
  return `${truncate(operation.node, 16)} ${roles}`.trim();
}
