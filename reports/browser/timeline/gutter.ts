/**
 * Draws the row labels at the left edge of a report's timeline. The `Pen` holds the canvas, the trial's data and the
 * view's state for one frame.
 */

import { nodeStateAt } from '../../../diagnosis/nodes/timeline.ts';
import { countLeading } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { wrapText } from '../../text-layout.ts';
import { formatTime } from '../../times.ts';
import { formatNodeName, listStateLabels } from '../../trial/nodes/describe.ts';
import { clientNameOf, formatClient } from '../../wording.ts';
import { type ClientLane, chooseWindowScale, type TimelineModel } from '../model.ts';
import type { TimelineRow } from './layout.ts';
import { chooseFitting, drawText, FONT, FONT_BOLD, measureText, type Pen, truncateToWidth } from './pen.ts';
import type { ViewState } from './view.ts';

const LINE_HEIGHT = 12;

export function drawGutter(pen: Pen, rows: readonly TimelineRow[], top: number, height: number): void {
  const { context, palette, state, left } = pen;
  context.fillStyle = palette.surface;
  context.fillRect(0, top, left - 2, height);
  context.fillStyle = palette.line;
  context.fillRect(left - 2, top, 1, height);
  for (const row of rows) {
    if (row.kind === 'captions') continue;
    const middle = row.y + row.height / 2 + 4;
    if (row.kind === 'heading') {
      context.font = FONT_BOLD;
      context.fillStyle = palette.muted;
      // Node labels show the state at the cursor, so the heading gives that time.
      const showsCursorTime = row.ofNodes && state.cursor !== null;
      const text = showsCursorTime
        ? `nodes at ${formatTime(state.cursor ?? 0, chooseWindowScale(pen.model, state, pen.right))}`
        : row.text;
      const shown = truncateToWidth(context, text, row.ofNodes ? left - 8 : pen.right);
      // A heading may extend past the gutter. Clear its background so that no plot line crosses it.
      context.fillStyle = palette.surface;
      context.fillRect(0, row.y + 1, measureText(context, shown) + 8, row.height - 2);
      context.fillStyle = palette.muted;
      drawText(context, shown, 4, middle + 1);
      continue;
    }
    context.fillStyle = palette.line;
    context.fillRect(0, row.y + row.height - 0.5, left, 0.5);
    context.font = FONT;
    context.fillStyle = palette.ink;
    const lines = row.kind === 'node' ? listNodeLines(pen, row) : [fitRowLabel(pen, formatRowLabel(pen, row))];
    for (const [position, line] of lines.entries())
      drawText(context, line, 6, middle + (position - (lines.length - 1) / 2) * LINE_HEIGHT);
  }
}

/** On a phone, a range of clients has room only for its numbers. */
const fitRowLabel = ({ context, left }: Pen, label: string): string =>
  chooseFitting(context, [label], left - 10) || truncateToWidth(context, label.replace(/^client /, ''), left - 10);

/** The node's name, and below it, if a line is left, its role at the cursor. */
function listNodeLines({ context, model, state, left }: Pen, row: TimelineRow & { readonly kind: 'node' }): string[] {
  const width = left - 10;
  const linesMax = Math.floor(row.height / LINE_HEIGHT);
  const lines = wrapText(formatNodeName(row.node), (line) => measureText(context, line) <= width);
  // The names of pods differ at their ends.
  if (lines.length > linesMax) return [lines[0] as string, '…', ...lines.slice(2 - linesMax)];
  const atCursor = state.cursor === null ? null : nodeStateAt(model.spans, row.node, state.cursor);
  const role = atCursor === null ? '' : chooseFitting(context, listStateLabels(atCursor), width);
  return role === '' ? lines : [...lines, role].slice(0, linesMax);
}

function formatRowLabel({ model, state }: Pen, row: TimelineRow): string {
  switch (row.kind) {
    case 'faults':
      return row.fault;
    case 'density':
      return 'all operations';
    case 'states':
      return 'state';
    case 'lane':
      return row.height < 12 ? '' : formatLaneLabel(model, row.lane, state);
    case 'node':
    case 'heading':
    case 'captions':
      return '';
  }
}

/**
 * Labels a lane, e.g. "client 3". A client's number changes after each unknown outcome, so the label shows the number
 * in use at the cursor. Without a cursor, it shows the client of the anomaly's operation in the window, or else the
 * first and last numbers there: "client 3 → 19".
 */
function formatLaneLabel(
  model: TimelineModel,
  position: number,
  { cursor, from, to, anomaly }: Pick<ViewState, 'cursor' | 'from' | 'to' | 'anomaly'>,
): string {
  const lane = model.lanes[position];
  const { notation } = model.page.trial;
  if (lane === undefined) return '';
  if (notation?.anonymous) return 'calls';
  if (cursor !== null) return formatClient(findNearestOperation(lane, cursor) ?? { process: -1 }, notation);
  const { culprit = null, core = [] } = model.page.anomalies[anomaly] ?? {};
  const named = [culprit ?? -1, ...core]
    .flatMap((index) => model.byIndex.get(index) ?? [])
    .filter(({ process }) => model.laneOf.get(process) === position)
    .find(({ invokedAt, completedAt }) => invokedAt <= to && (completedAt ?? Infinity) >= from);
  if (named !== undefined) return formatClient(named, notation);
  const { processes } = lane;
  const last = Math.max(
    0,
    processes.findLastIndex((process) => process.from <= to),
  );
  const first = Math.min(
    last,
    Math.max(
      0,
      processes.findLastIndex((process) => process.from <= from),
    ),
  );
  const names = processes.slice(first, last + 1).map(({ process }) => clientNameOf(process, notation));
  if (names.length < 2) return `client ${names[0] ?? '?'}`;
  return `client ${names[0]} → ${names.length > 2 ? '… ' : ''}${names.at(-1)}`;
}

function findNearestOperation({ operations, starts, ends }: ClientLane, at: number): Operation | undefined {
  // The nearest operation is either the last one invoked before `at` or the next.
  const next = countLeading(starts, (time) => time < at);
  const before = next - 1;
  const distanceTo = (i: number): number => Math.max(0, (starts[i] as number) - at, at - (ends[i] as number));
  return operations[next >= starts.length || (before >= 0 && distanceTo(before) <= distanceTo(next)) ? before : next];
}
