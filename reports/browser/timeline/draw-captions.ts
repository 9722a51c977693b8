/**
 * Draws the timeline's captions: the letter and label of each operation in a violation's proof. Captions have their own
 * row above the client's bars, so that they can spread out however close together the bars are.
 */

import { countLeading } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { endOf } from '../model.ts';
import { formatBarLabel } from './draw-clients.ts';
import type { TimelineRow } from './layout.ts';
import { drawOutlinedText, drawText, FONT_BOLD, measureText, type Pen, truncateToWidth } from './pen.ts';

/** Radius of a letter's circle. */
const BADGE_RADIUS = 7.5;
const LETTER_WIDTH = 2 * BADGE_RADIUS + 3;
const GAP = 6;

type CaptionRow = TimelineRow & { readonly kind: 'captions' };

interface Caption {
  readonly operation: Operation;
  readonly letter: string | undefined;
  readonly text: string;
  /** The x at which the operation's bar begins. A line connects it to the caption, which begins at `x`. */
  readonly anchor: number;
  x: number;
  readonly width: number;
}

function layOutCaptions(pen: Pen, row: CaptionRow): readonly Caption[] {
  const { context, model, state, left, right, x } = pen;
  const begun = row.operations.slice(
    0,
    countLeading(row.operations, ({ invokedAt }) => invokedAt <= state.to),
  );
  const inView = begun.filter((operation) => endOf(operation, model.end) >= state.from);
  const maxCaptions = Math.floor((right - left) / (LETTER_WIDTH + GAP));
  const shown =
    inView.length <= maxCaptions
      ? inView
      : inView.filter(({ index }) => model.letters.has(index)).slice(0, maxCaptions);
  context.font = FONT_BOLD;
  const captions = shown.map((operation): Caption => {
    const letter = model.letters.get(operation.index);
    const fixedWidth = (letter === undefined ? 0 : LETTER_WIDTH) + GAP;
    const text = truncateToWidth(context, formatBarLabel(pen, operation), (right - left) / shown.length - fixedWidth);
    const anchor = Math.max(left, x(operation.invokedAt));
    return {
      operation,
      letter,
      text,
      anchor,
      x: anchor - BADGE_RADIUS + 2,
      width: fixedWidth + measureText(context, text),
    };
  });
  // Push the captions apart to the right, then back from the right edge.
  let freeEdgeX = left + 1;
  for (const caption of captions) {
    caption.x = Math.max(freeEdgeX, caption.x);
    freeEdgeX = caption.x + caption.width;
  }
  freeEdgeX = right + GAP;
  for (const caption of captions.toReversed()) {
    caption.x = Math.min(caption.x, freeEdgeX - caption.width);
    freeEdgeX = caption.x;
  }
  return captions;
}

export function findCaptionAt(pen: Pen, row: CaptionRow, x: number): Operation | undefined {
  return layOutCaptions(pen, row).find((caption) => caption.x <= x && x < caption.x + caption.width)?.operation;
}

/** `culprits` are the indexes of the operations with an impossible answer, which are drawn in red. */
export function drawCaptions(pen: Pen, row: CaptionRow, culprits: ReadonlySet<number>): void {
  const { context, palette } = pen;
  const y = row.y + BADGE_RADIUS + 2;
  for (const { operation, letter, text, anchor, x } of layOutCaptions(pen, row)) {
    if (letter === undefined && text === '') continue;
    const isCulprit = culprits.has(operation.index);
    context.beginPath();
    context.moveTo(x + BADGE_RADIUS, y + BADGE_RADIUS);
    context.lineTo(anchor + 2, row.y + row.height + 3);
    context.lineWidth = 1;
    context.strokeStyle = isCulprit ? palette.bad : palette.ink;
    context.stroke();
    context.fillStyle = isCulprit ? palette.bad : palette.ink;
    drawOutlinedText(pen, text, x + (letter === undefined ? 0 : LETTER_WIDTH), y + 4);
    if (letter === undefined) continue;
    context.beginPath();
    context.arc(x + BADGE_RADIUS, y, BADGE_RADIUS, 0, 2 * Math.PI);
    context.fill();
    context.fillStyle = palette.surface;
    drawText(context, letter, x + BADGE_RADIUS - measureText(context, letter) / 2, y + 4);
  }
}
