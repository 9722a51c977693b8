/** The row labels at the left edge of the timeline. */

import { countLeading } from '../../../history/lists.ts';
import type { Notation } from '../../../history/notation.ts';
import type { Operation } from '../../../history/operation.ts';
import { moment } from '../../times.ts';
import { client, clientName } from '../../wording.ts';
import { type Lane, scaleWithin } from '../model.ts';
import { nodeGutter } from './draw-system.ts';
import type { Row } from './layout.ts';
import { drawText, FONT, FONT_BOLD, fitted, type Pen, widthOf } from './pen.ts';
import type { ViewState } from './view.ts';

export function drawGutter(pen: Pen, rows: readonly Row[], top: number, height: number): void {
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
      const pointed = row.ofNodes && state.cursor !== null;
      const text = pointed
        ? `nodes at ${moment(state.cursor ?? 0, scaleWithin(pen.model, state, pen.width))}`
        : row.text;
      const shown = fitted(context, text, row.ofNodes ? left - 8 : pen.width);
      // A heading may extend past the gutter. Clear its background so that no plot line crosses it.
      context.fillStyle = palette.surface;
      context.fillRect(0, row.y + 1, widthOf(context, shown) + 8, row.height - 2);
      context.fillStyle = palette.muted;
      drawText(context, shown, 4, middle + 1);
      continue;
    }
    context.fillStyle = palette.line;
    context.fillRect(0, row.y + row.height - 0.5, left, 0.5);
    const name = nameOf(pen, row);
    if (name === '') continue;
    context.font = FONT;
    context.fillStyle = palette.ink;
    drawText(context, fitted(context, name, left - 10), 6, middle);
  }
}

function nameOf({ model, state }: Pen, row: Row): string {
  switch (row.kind) {
    case 'faults':
      return row.fault;
    case 'density':
      return 'all operations';
    case 'states':
      return 'state';
    case 'node':
      return state.cursor === null ? row.node : nodeGutter(model, row.node, state.cursor);
    case 'lane':
      return row.height < 12 ? '' : clientAt(model.lanes[row.lane], state, model.page.trial.notation);
    case 'heading':
    case 'captions':
      return '';
  }
}

/**
 * Labels a lane, e.g. "client 3". A client's number changes after each unknown outcome, so the label shows the number
 * in use at the cursor. Without a cursor, it shows the first and last numbers in the window: "client 3 → 19".
 */
function clientAt(lane: Lane | undefined, { cursor, from, to }: ViewState, notation?: Notation): string {
  if (lane === undefined) return '';
  if (cursor !== null) return client(nearest(lane, cursor) ?? { process: -1 }, notation);
  const { tenures } = lane;
  const last = Math.max(
    0,
    tenures.findLastIndex((tenure) => tenure.from <= to),
  );
  const first = Math.min(
    last,
    Math.max(
      0,
      tenures.findLastIndex((tenure) => tenure.from <= from),
    ),
  );
  const names = tenures.slice(first, last + 1).map(({ process }) => clientName(process, notation));
  if (names.length < 2) return `client ${names[0] ?? '?'}`;
  return `client ${names[0]} → ${names.length > 2 ? '… ' : ''}${names.at(-1)}`;
}

function nearest({ operations, starts, ends }: Lane, at: number): Operation | undefined {
  // The nearest operation is either the last one invoked before `at` or the next.
  const next = countLeading(starts, (time) => time < at);
  const before = next - 1;
  const far = (i: number): number => Math.max(0, (starts[i] as number) - at, at - (ends[i] as number));
  return operations[next >= starts.length || (before >= 0 && far(before) <= far(next)) ? before : next];
}
