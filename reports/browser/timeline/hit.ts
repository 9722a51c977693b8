/**
 * Hit testing for a report's timeline: finds the operation, fault, node or message under the pointer. A band is a
 * period in which a fault was active, and a lane is a row of client operations.
 */

import { countLeading } from '../../../history/lists.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { ClientLane } from '../model.ts';
import { findCaptionAt } from './draw-captions.ts';
import { computeMessageLine, type VisibleMessages } from './draw-system.ts';
import { rowAt, type TimelineLayout } from './layout.ts';
import type { Pen } from './pen.ts';
import type { Selection } from './view.ts';

/** Hit tolerance, in pixels. */
const TOLERANCE_PIXELS = 5;

export function hitTest(
  layout: TimelineLayout,
  messages: VisibleMessages,
  pen: Pen,
  x: number,
  y: number,
): Selection | null {
  const row = rowAt(layout, y);
  if (row === null || x < pen.left) return null;
  const { model } = pen;
  const { from, to } = pen.state;
  const nsPerPixel = (to - from) / (pen.right - pen.left);
  const at = from + (x - pen.left) * nsPerPixel;
  switch (row.kind) {
    case 'faults': {
      const band = model.bands.findLastIndex(
        (period) =>
          period.kind === row.fault &&
          period.startedAt - TOLERANCE_PIXELS * nsPerPixel <= at &&
          at <= (period.endedAt ?? model.end) + TOLERANCE_PIXELS * nsPerPixel,
      );
      const fault = model.bands[band];
      return fault === undefined ? null : { kind: 'fault', index: fault.index, band };
    }
    case 'node': {
      const message = findNearestMessage(layout, messages, pen, x, y);
      if (message !== null) return { kind: 'message', position: message };
      return { kind: 'node', node: row.node, at: Math.round(at) };
    }
    case 'lane': {
      const lane = model.lanes[row.lane];
      const operation = lane === undefined ? null : findNearestOperation(lane, at, TOLERANCE_PIXELS * nsPerPixel);
      return operation === null ? null : { kind: 'op', index: operation.index };
    }
    case 'captions': {
      const operation = findCaptionAt(pen, row, x);
      return operation === undefined ? null : { kind: 'op', index: operation.index };
    }
    case 'states': {
      // This row shows a linearization. Select the operation that was linearized last before this time, or, past the
      // end of a partial linearization, the operation that could not extend it (`stuck`).
      const { steps, stuck } = row.order;
      const operation =
        stuck !== null && at > endTimeOf(stuck) ? stuck : steps.findLast((step) => step.at <= at)?.operation;
      return operation === undefined ? null : { kind: 'op', index: operation.index };
    }
    case 'density':
    case 'heading':
      return null;
  }
}

function findNearestOperation(lane: ClientLane, at: number, toleranceNs: number): Operation | null {
  let best: Operation | null = null;
  let bestDistance = toleranceNs;
  for (let i = countLeading(lane.maxEnds, (time) => time < at - toleranceNs); i < lane.operations.length; i++) {
    const operation = lane.operations[i] as Operation;
    if (operation.invokedAt > at + toleranceNs) break;
    const distance = Math.max(0, operation.invokedAt - at, at - (lane.ends[i] as number));
    if (distance < bestDistance || (distance === bestDistance && best === null)) {
      best = operation;
      bestDistance = distance;
    }
  }
  return best;
}

function findNearestMessage(
  layout: TimelineLayout,
  view: VisibleMessages,
  pen: Pen,
  x: number,
  y: number,
): number | null {
  let best: number | null = null;
  let bestDistance = TOLERANCE_PIXELS;
  for (const position of view.positions) {
    const message = pen.model.messages[position];
    const line = message === undefined ? null : computeMessageLine(pen, message, layout.nodeRows);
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
  const lengthSquared = (x2 - x1) ** 2 + (y2 - y1) ** 2;
  const along =
    lengthSquared === 0 ? 0 : Math.max(0, Math.min(1, ((x - x1) * (x2 - x1) + (y - y1) * (y2 - y1)) / lengthSquared));
  return Math.hypot(x - x1 - along * (x2 - x1), y - y1 - along * (y2 - y1));
}
