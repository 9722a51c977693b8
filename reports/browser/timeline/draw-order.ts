/**
 * Draws the linearization order that the checker found on the timeline: a point on each operation's bar, a line from
 * each point to the next, and a row with the model's state in between. For a key that is not linearizable this is the
 * longest partial order, and `stuck` is the operation that could not extend it.
 */

import { countLeading } from '../../../history/lists.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { formatOperationLabel } from '../../wording.ts';
import type { LinearizationPoint, TimedOrder } from '../linearization-points.ts';
import type { TimelineLayout, TimelineRow } from './layout.ts';
import { drawText, FONT, FONT_BOLD, type Pen, truncateToWidth } from './pen.ts';

/** Points need this many pixels each, on average, to be told apart. */
const STEP_PIXELS = 6;
const POINT_RADIUS = 3.5;

/** The steps in the window, and one on each side. */
function stepsInView(
  { state }: Pen,
  { steps }: TimedOrder,
): { readonly first: number; readonly steps: readonly LinearizationPoint[] } {
  const first = Math.max(0, countLeading(steps, ({ at }) => at < state.from) - 1);
  return { first, steps: steps.slice(first, countLeading(steps, ({ at }) => at <= state.to) + 1) };
}

export const isTooDense = (pen: Pen, order: TimedOrder): boolean =>
  stepsInView(pen, order).steps.length > (pen.right - pen.left) / STEP_PIXELS;

/** A point sits on the lower edge of its bar, clear of the label. */
function pointOf(
  { model, x }: Pen,
  { laneRows }: TimelineLayout,
  operation: Operation,
  at: number,
): readonly [x: number, y: number] {
  const row = laneRows.get(model.laneOf.get(operation.process) ?? -1);
  return [x(at), row === undefined ? 0 : row.y + row.height - 2];
}

/** Call this before the bars are drawn, so that the line passes behind them. */
export function drawOrderLine(pen: Pen, layout: TimelineLayout, order: TimedOrder): void {
  const { context, palette } = pen;
  context.beginPath();
  for (const { operation, at } of stepsInView(pen, order).steps) context.lineTo(...pointOf(pen, layout, operation, at));
  context.lineWidth = 1;
  context.strokeStyle = palette.order;
  context.stroke();
  const last = order.steps.at(-1);
  if (order.stuck === null || last === undefined) return;
  context.beginPath();
  context.moveTo(...pointOf(pen, layout, last.operation, last.at));
  context.lineTo(...pointOf(pen, layout, order.stuck, endTimeOf(order.stuck)));
  context.lineWidth = 1.5;
  context.strokeStyle = palette.bad;
  context.setLineDash([4, 3]);
  context.stroke();
  context.setLineDash([]);
}

export function drawOrderPoints(pen: Pen, layout: TimelineLayout, order: TimedOrder): void {
  const { context, palette } = pen;
  context.beginPath();
  for (const { operation, at } of stepsInView(pen, order).steps) {
    const [x, y] = pointOf(pen, layout, operation, at);
    context.moveTo(x + POINT_RADIUS, y);
    context.arc(x, y, POINT_RADIUS, 0, 2 * Math.PI);
  }
  context.fillStyle = palette.order;
  context.fill();
  context.lineWidth = 1;
  context.strokeStyle = palette.surface;
  context.stroke();
}

/**
 * One box for each time in which the state does not change. A failing key's row ends with the operation that fits
 * nowhere.
 */
export function drawStates(pen: Pen, row: TimelineRow, order: TimedOrder): void {
  const { context, palette, model } = pen;
  const { states, stuck } = order;
  const drawBox = (from: number, to: number, text: string, isStuck = false): void => {
    const x = Math.max(pen.left, pen.x(from));
    const width = Math.min(pen.right, pen.x(to)) - x;
    if (width <= 0) return;
    context.fillStyle = isStuck ? palette['bad-soft'] : palette['order-soft'];
    context.fillRect(x, row.y + 2, width, row.height - 5);
    context.fillStyle = isStuck ? palette.bad : palette.order;
    context.fillRect(x, row.y + 2, 1, row.height - 5);
    context.font = isStuck ? FONT_BOLD : FONT;
    context.fillStyle = isStuck ? palette.bad : palette.ink;
    drawText(context, truncateToWidth(context, text, width - 5), x + 4, row.y + row.height / 2 + 3.5);
  };
  const { first, steps } = stepsInView(pen, order);
  const end = stuck === null ? model.end : endTimeOf(stuck);
  let since = 0;
  let currentState = states[first] ?? '';
  for (const [i, { at }] of steps.entries()) {
    const nextState = states[first + i + 1] ?? '';
    if (nextState === currentState) continue;
    drawBox(since, at, currentState);
    since = at;
    currentState = nextState;
  }
  drawBox(since, end, currentState);
  if (stuck !== null) drawBox(end, model.end, `✕ stuck: ${formatOperationLabel(stuck)} fits nowhere`, true);
}
