/**
 * Draws the clients' operations on the timeline as bars: solid for ok, outlined for fail, and hatched for info.
 * Operations that don't match the search or the focused key are dimmed.
 */

import { isAboutKey } from '../../../history/declarations/keys-and-values.ts';
import { countLeading } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { formatKeyName, formatOperationLabel } from '../../wording.ts';
import { type ClientLane, endOf, type TimelineModel } from '../model.ts';
import type { TimelineRow } from './layout.ts';
import { chooseFitting, drawOutlinedText, drawText, FONT, measureText, type Pen } from './pen.ts';
import type { TickRaster } from './tick-raster.ts';

/** Bars narrower than this are drawn as plain ticks. */
const TICK_WIDTH = 2.5;
/** If a lane has more bars than this, there is no room for labels. */
const LABELLED_MAX = 400;

export interface Emphasis {
  /** Indexes of the operations in the anomalies' cores. A core is the small subhistory that shows an anomaly. */
  readonly core: ReadonlySet<number>;
  /** Indexes of the operations whose answer is impossible. */
  readonly culprits: ReadonlySet<number>;
  /** Operations that a search found; null without a search. */
  readonly found: ReadonlySet<number> | null;
  /** Emphasis bits for each lane's operations, precomputed to avoid lookups in every frame. */
  readonly lanes: readonly Uint8Array[];
}

/**
 * Bits of `Emphasis.lanes`. FULL_BAR draws a core operation as a bar however short it is; FOCUSED prevents dimming.
 * Search hits get both.
 */
const FULL_BAR = 1;
const FOCUSED = 2;

/** Computes which operations to highlight for a search result and a focused key. */
export function computeEmphasis(
  model: TimelineModel,
  found: readonly Operation[] | null,
  key: string | null,
): Emphasis {
  const core = new Set<number>();
  const culprits = new Set<number>();
  for (const anomaly of model.page.anomalies) {
    // Skip the anomalies of other keys, whose cores would look like a part of the focused key's.
    if (key !== null && anomaly.key !== null && anomaly.key !== key && model.keys.includes(anomaly.key)) continue;
    for (const index of anomaly.core) core.add(index);
    if (anomaly.culprit !== null) culprits.add(anomaly.culprit);
  }
  const hits = found === null ? null : new Set(found.map((operation) => operation.index));
  const lanes = model.lanes.map(({ operations }) => {
    const emphasisBits = new Uint8Array(operations.length);
    operations.forEach((operation, i) => {
      const hit = hits?.has(operation.index) ?? false;
      const focused = hits === null ? key === null || isAboutKey(operation, key) : hit;
      emphasisBits[i] = (core.has(operation.index) || hit ? FULL_BAR : 0) | (focused ? FOCUSED : 0);
    });
    return emphasisBits;
  });
  return { core, culprits, found: hits, lanes };
}

type LaneRow = TimelineRow & { readonly kind: 'lane' };

/** Draws a lane's very short operations as pixels. Returns the remaining visible operations, which need bars. */
export function rasterizeLane(
  pen: Pen,
  row: LaneRow,
  lane: ClientLane,
  emphasis: Emphasis,
  raster: TickRaster,
  top: number,
): readonly Operation[] {
  const { from, to, selected } = pen.state;
  const { operations, starts, ends, outcomes } = lane;
  const emphasisBits = emphasis.lanes[row.lane] ?? new Uint8Array(operations.length);
  const selectedIndex = selected?.kind === 'op' ? selected.index : -1;
  const bars: Operation[] = [];
  const pixelsPerNs = (pen.right - pen.left) / (to - from);
  let hasTicks = false;
  // `maxEnds[i]` is the latest end among operations 0 to i. It never decreases, so a binary search can skip the
  // operations that end before the visible range.
  const firstVisible = countLeading(lane.maxEnds, (time) => time < from);
  for (let i = firstVisible; i < starts.length; i++) {
    const start = starts[i] as number;
    if (start > to) break;
    const end = ends[i] as number;
    if (end < from) continue;
    const width = (end - start) * pixelsPerNs;
    const bits = emphasisBits[i] as number;
    const operation = operations[i] as Operation;
    if (width >= TICK_WIDTH || (bits & FULL_BAR) !== 0 || operation.index === selectedIndex) {
      bars.push(operation);
      continue;
    }
    raster.addTick((start - from) * pixelsPerNs, width, outcomes[i] as number, (bits & FOCUSED) !== 0);
    hasTicks = true;
  }
  if (hasTicks) raster.flushLane(row.y - top, row.height);
  return bars;
}

/**
 * Draws the bars of a lane, and as many labels as there is room for. The `captioned` operations get no label, because
 * draw-captions.ts names them.
 */
export function drawBars(
  pen: Pen,
  row: LaneRow,
  bars: readonly Operation[],
  emphasis: Emphasis,
  captioned: ReadonlySet<Operation>,
): void {
  for (const operation of bars) drawBar(pen, row, operation, emphasis);
  if (row.height < 16 || bars.length > LABELLED_MAX) return;
  for (const operation of bars) if (!captioned.has(operation)) drawLabel(pen, row, operation, emphasis);
}

/** The left and right edges of a bar, which has a minimum width and ends just outside the plot. */
function barEdgesOf(pen: Pen, operation: Operation, emphasis: Emphasis): readonly [left: number, right: number] {
  const start = pen.x(operation.invokedAt);
  const minWidth = emphasis.core.has(operation.index) ? 5 : 3;
  const end = Math.max(start + minWidth, pen.x(endOf(operation, pen.model.end)));
  return [Math.max(pen.left - 3, start), Math.min(pen.right + 3, end)];
}

function isFocused(pen: Pen, operation: Operation, emphasis: Emphasis): boolean {
  if (emphasis.found !== null) return emphasis.found.has(operation.index);
  return pen.state.key === null || isAboutKey(operation, pen.state.key);
}

function drawBar(pen: Pen, row: TimelineRow, operation: Operation, emphasis: Emphasis): void {
  const { context, palette, state } = pen;
  const focused = isFocused(pen, operation, emphasis) || emphasis.core.has(operation.index);
  const culprit = emphasis.culprits.has(operation.index);
  const selected = state.selected?.kind === 'op' && state.selected.index === operation.index;
  const hovered = state.hovered?.kind === 'op' && state.hovered.index === operation.index;
  const [x, end] = barEdgesOf(pen, operation, emphasis);
  const y = row.y + 3;
  const height = row.height - 6;
  // Hide the lines behind a dimmed bar.
  context.fillStyle = palette.surface;
  context.fillRect(x, y, end - x, height);
  context.globalAlpha = focused || selected || hovered ? 1 : 0.28;
  if (operation.outcome === 'info') {
    drawIndeterminateBar(pen, x, y, end - x, height);
  } else if (operation.outcome === 'ok') {
    context.fillStyle = culprit ? '#c8372d' : palette.ok;
    context.fillRect(x, y, end - x, height);
  } else {
    context.strokeStyle = palette.fail;
    context.lineWidth = 1.2;
    context.strokeRect(x + 0.6, y + 0.6, Math.max(1, end - x - 1.2), height - 1.2);
  }
  if (selected || hovered || emphasis.core.has(operation.index)) {
    const gap = selected ? 2 : 0.5;
    context.strokeStyle = selected ? palette.focus : culprit ? palette.bad : palette.ink;
    context.lineWidth = selected ? 2 : 1.4;
    context.strokeRect(x - gap, y - gap, end - x + 2 * gap, height + 2 * gap);
  }
  context.globalAlpha = 1;
}

function drawIndeterminateBar(pen: Pen, x: number, y: number, width: number, height: number): void {
  const { context } = pen;
  const alpha = context.globalAlpha;
  const steps = Math.max(1, Math.min(8, Math.floor(width / 10)));
  context.fillStyle = pen.infoPattern;
  for (let i = 0; i < steps; i++) {
    context.globalAlpha = alpha * (1 - (0.75 * i) / steps);
    context.fillRect(x + (width * i) / steps, y, width / steps, height);
  }
  context.globalAlpha = alpha;
  context.fillStyle = pen.palette.info;
  context.fillRect(x, y, 2, height);
}

/** The operation's key, unless it is the one in focus or the only one. */
const nameOtherKey = ({ model, state }: Pen, { key }: Operation): string =>
  key === null || key === state.key || model.keys.length < 2 ? '' : formatKeyName(key);

/** "write 3", or "k7: write 3" if the key is not in focus. */
export const formatBarLabel = (pen: Pen, operation: Operation): string =>
  [nameOtherKey(pen, operation), formatOperationLabel(operation)].filter(Boolean).join(': ');

/** A label stands in its bar, or else after it. It is left out if it would reach the lane's next operation. */
function drawLabel(pen: Pen, row: LaneRow, operation: Operation, emphasis: Emphasis): void {
  const { context, palette, model } = pen;
  const [x, end] = barEdgesOf(pen, operation, emphasis);
  const lane = model.lanes[row.lane]?.operations ?? [];
  // A binary search for the lane's first operation with a higher index.
  const next = lane[countLeading(lane, ({ index }) => index <= operation.index)];
  const limit = Math.min(pen.right, next === undefined ? pen.right : pen.x(next.invokedAt));
  const focused = isFocused(pen, operation, emphasis) || emphasis.core.has(operation.index);
  const key = nameOtherKey(pen, operation);
  const label = formatBarLabel(pen, operation);
  context.font = FONT;
  const roomInside = Math.min(end, limit) - x - 8;
  const roomAfter = limit - end - 12;
  // A dimmed bar must not draw attention, so no more than its key stands beside it.
  const text =
    chooseFitting(context, [label], focused ? Math.max(roomInside, roomAfter) : roomInside) ||
    chooseFitting(context, [key], Math.max(roomInside, roomAfter));
  if (text === '') return;
  const fitsInside = measureText(context, text) <= roomInside;
  const left = fitsInside ? x + 5 : end + 4;
  const baseline = row.y + row.height / 2 + 4;
  const isOnSolid = fitsInside && operation.outcome === 'ok';
  context.fillStyle = !focused ? palette.muted : isOnSolid ? '#ffffff' : palette.ink;
  if (isOnSolid) drawText(context, text, left, baseline);
  else drawOutlinedText(pen, text, left, baseline);
}
