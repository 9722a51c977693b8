/**
 * Draws operations as bars: solid for ok, outlined for fail, and hatched for info. Operations out of focus are dimmed.
 */

import { countLeading } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { label } from '../../wording.ts';
import { endOf, type Lane, type Model } from '../model.ts';
import type { Row } from './layout.ts';
import { drawHaloed, drawText, FONT, type Pen, widthOf } from './pen.ts';
import type { TickRaster } from './tick-raster.ts';

/** Bars narrower than this are drawn as plain ticks. */
const TICK_WIDTH = 2.5;
/** If a lane has more bars than this, there is no room for labels. */
const LABELLED_MAX = 400;

export interface Emphasis {
  readonly core: ReadonlySet<number>;
  readonly culprits: ReadonlySet<number>;
  /** Operations that a search found; null without a search. */
  readonly found: ReadonlySet<number> | null;
  /** Emphasis bits for each lane's operations, precomputed to avoid lookups in every frame. */
  readonly lanes: readonly Uint8Array[];
}

/**
 * Bits of `Emphasis.lanes`. STANDS_OUT forces a full bar for core operations; FOCUSED prevents dimming. Search hits get
 * both.
 */
const STANDS_OUT = 1;
const FOCUSED = 2;

/** Computes which operations to highlight for a search result and a focused key. */
export function emphasisOf(model: Model, found: readonly Operation[] | null, key: string | null): Emphasis {
  const core = new Set<number>();
  const culprits = new Set<number>();
  for (const anomaly of model.page.anomalies) {
    // Another key's proof would look like a part of this one.
    if (key !== null && anomaly.key !== null && anomaly.key !== key && model.keys.includes(anomaly.key)) continue;
    for (const index of anomaly.core) core.add(index);
    if (anomaly.culprit !== null) culprits.add(anomaly.culprit);
  }
  const hits = found === null ? null : new Set(found.map((operation) => operation.index));
  const lanes = model.lanes.map(({ operations }) => {
    const marks = new Uint8Array(operations.length);
    operations.forEach((operation, i) => {
      const hit = hits?.has(operation.index) ?? false;
      const focused = hits === null ? key === null || operation.key === key : hit;
      marks[i] = (core.has(operation.index) || hit ? STANDS_OUT : 0) | (focused ? FOCUSED : 0);
    });
    return marks;
  });
  return { core, culprits, found: hits, lanes };
}

type LaneRow = Row & { readonly kind: 'lane' };

/** Draws a lane's very short operations as pixels. Returns the remaining visible operations, which need bars. */
export function rasterLane(
  pen: Pen,
  row: LaneRow,
  lane: Lane,
  emphasis: Emphasis,
  raster: TickRaster,
  top: number,
): readonly Operation[] {
  const { from, to, selected } = pen.state;
  const { operations, starts, ends, outcomes } = lane;
  const marks = emphasis.lanes[row.lane] ?? new Uint8Array(operations.length);
  const chosen = selected?.kind === 'op' ? selected.index : -1;
  const bars: Operation[] = [];
  const scale = (pen.width - pen.left) / (to - from);
  let ticks = false;
  for (let i = countLeading(lane.reached, (time) => time < from); i < starts.length; i++) {
    const start = starts[i] as number;
    if (start > to) break;
    const end = ends[i] as number;
    if (end < from) continue;
    const width = (end - start) * scale;
    const mark = marks[i] as number;
    const operation = operations[i] as Operation;
    if (width >= TICK_WIDTH || (mark & STANDS_OUT) !== 0 || operation.index === chosen) {
      bars.push(operation);
      continue;
    }
    raster.tick((start - from) * scale, width, outcomes[i] as number, (mark & FOCUSED) !== 0);
    ticks = true;
  }
  if (ticks) raster.lane(row.y - top, row.height);
  return bars;
}

/**
 * Draws the bars of a lane, and as many labels as there is room for. The operations of `proof` have a caption instead.
 */
export function drawBars(
  pen: Pen,
  row: LaneRow,
  bars: readonly Operation[],
  emphasis: Emphasis,
  proof: ReadonlySet<Operation>,
): void {
  for (const operation of bars) drawBar(pen, row, operation, emphasis);
  if (row.height < 16 || bars.length > LABELLED_MAX) return;
  for (const operation of bars) if (!proof.has(operation)) drawLabel(pen, row, operation, emphasis);
}

/** The left and right edges of a bar, which has a minimum width and ends just outside the plot. */
function edgesOf(pen: Pen, operation: Operation, emphasis: Emphasis): readonly [number, number] {
  const start = pen.x(operation.invokedAt);
  const least = emphasis.core.has(operation.index) ? 5 : 3;
  const end = Math.max(start + least, pen.x(endOf(operation, pen.model.end)));
  return [Math.max(pen.left - 3, start), Math.min(pen.width + 3, end)];
}

function isFocused(pen: Pen, operation: Operation, emphasis: Emphasis): boolean {
  if (emphasis.found !== null) return emphasis.found.has(operation.index);
  return pen.state.key === null || operation.key === pen.state.key;
}

function drawBar(pen: Pen, row: Row, operation: Operation, emphasis: Emphasis): void {
  const { context, palette, state } = pen;
  const focused = isFocused(pen, operation, emphasis) || emphasis.core.has(operation.index);
  const culprit = emphasis.culprits.has(operation.index);
  const selected = state.selected?.kind === 'op' && state.selected.index === operation.index;
  const hovered = state.hovered?.kind === 'op' && state.hovered.index === operation.index;
  const [x, end] = edgesOf(pen, operation, emphasis);
  const y = row.y + 3;
  const height = row.height - 6;
  // Hide the lines behind a dimmed bar.
  context.fillStyle = palette.surface;
  context.fillRect(x, y, end - x, height);
  context.globalAlpha = focused || selected || hovered ? 1 : 0.28;
  if (operation.outcome === 'info') {
    fadingBar(pen, x, y, end - x, height);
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

function fadingBar(pen: Pen, x: number, y: number, width: number, height: number): void {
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

/** A label stands in its bar, or else after it. It is left out if it would reach the lane's next operation. */
function drawLabel(pen: Pen, row: LaneRow, operation: Operation, emphasis: Emphasis): void {
  const { context, palette, model } = pen;
  const [x, end] = edgesOf(pen, operation, emphasis);
  const lane = model.lanes[row.lane]?.operations ?? [];
  const next = lane[countLeading(lane, ({ index }) => index <= operation.index)];
  const limit = Math.min(pen.width, next === undefined ? pen.width : pen.x(next.invokedAt));
  const focused = isFocused(pen, operation, emphasis) || emphasis.core.has(operation.index);
  const text = label(operation);
  context.font = FONT;
  const width = widthOf(context, text);
  const inside = x + 5 + width + 3 <= Math.min(end, limit);
  if (!inside && (!focused || end + 4 + width + 8 > limit)) return;
  const left = inside ? x + 5 : end + 4;
  const baseline = row.y + row.height / 2 + 4;
  const isOnSolid = inside && operation.outcome === 'ok';
  context.fillStyle = !focused ? palette.muted : isOnSolid ? '#ffffff' : palette.ink;
  if (isOnSolid) drawText(context, text, left, baseline);
  else drawHaloed(pen, text, left, baseline);
}
