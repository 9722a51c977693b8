/** Hit testing: finds the operation, fault, node or message under the pointer. */

import { countLeading } from '../../../history/lists.ts';
import { ended, type Operation } from '../../../history/operation.ts';
import { captionAt } from '../captions.ts';
import type { Lane } from '../model.ts';
import { type MessageView, messageLine } from './draw-system.ts';
import { type Layout, rowAt } from './layout.ts';
import type { Pen } from './pen.ts';
import type { Selection } from './view.ts';

/** Hit tolerance, in pixels. */
const REACH = 5;

export function hitAt(layout: Layout, messages: MessageView, pen: Pen, x: number, y: number): Selection | null {
  const row = rowAt(layout, y);
  if (row === null || x < pen.left) return null;
  const { model } = pen;
  const { from, to } = pen.state;
  const perPixel = (to - from) / (pen.width - pen.left);
  const at = from + (x - pen.left) * perPixel;
  switch (row.kind) {
    case 'faults': {
      const band = model.bands.findLastIndex(
        (one) =>
          one.kind === row.fault &&
          one.startedAt - REACH * perPixel <= at &&
          at <= (one.endedAt ?? model.end) + REACH * perPixel,
      );
      const fault = model.bands[band];
      return fault === undefined ? null : { kind: 'fault', index: fault.index, band };
    }
    case 'node': {
      const message = nearestMessage(layout, messages, pen, x, y);
      if (message !== null) return { kind: 'message', position: message };
      return { kind: 'node', node: row.node, at: Math.round(at) };
    }
    case 'lane': {
      const lane = model.lanes[row.lane];
      const operation = lane === undefined ? null : nearestOperation(lane, at, REACH * perPixel);
      return operation === null ? null : { kind: 'op', index: operation.index };
    }
    case 'captions': {
      const operation = captionAt(pen, row, x);
      return operation === undefined ? null : { kind: 'op', index: operation.index };
    }
    case 'states': {
      // The step that happened last, or the operation at which the order got stuck.
      const { steps, stuck } = row.order;
      const operation =
        stuck !== null && at > ended(stuck) ? stuck : steps.findLast((step) => step.at <= at)?.operation;
      return operation === undefined ? null : { kind: 'op', index: operation.index };
    }
    case 'density':
    case 'heading':
      return null;
  }
}

function nearestOperation(lane: Lane, at: number, reach: number): Operation | null {
  let best: Operation | null = null;
  let bestDistance = reach;
  for (let i = countLeading(lane.reached, (time) => time < at - reach); i < lane.operations.length; i++) {
    const operation = lane.operations[i] as Operation;
    if (operation.invokedAt > at + reach) break;
    const distance = Math.max(0, operation.invokedAt - at, at - (lane.ends[i] as number));
    if (distance < bestDistance || (distance === bestDistance && best === null)) {
      best = operation;
      bestDistance = distance;
    }
  }
  return best;
}

function nearestMessage(layout: Layout, view: MessageView, pen: Pen, x: number, y: number): number | null {
  let best: number | null = null;
  let bestDistance = REACH;
  for (const position of view.positions) {
    const message = pen.model.messages[position];
    const line = message === undefined ? null : messageLine(pen, message, layout.nodeRows);
    if (line === null) continue;
    const [x1, y1, x2, y2] = line;
    const distance = distanceToLine(x, y, x1, y1, x2, y2);
    if (distance < bestDistance) {
      best = position;
      bestDistance = distance;
    }
  }
  return best;
}

function distanceToLine(x: number, y: number, x1: number, y1: number, x2: number, y2: number): number {
  const length = (x2 - x1) ** 2 + (y2 - y1) ** 2;
  const along = length === 0 ? 0 : Math.max(0, Math.min(1, ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / length));
  return Math.hypot(x - x1 - along * (x2 - x1), y - y1 - along * (y2 - y1));
}
