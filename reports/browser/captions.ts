/**
 * Names the operations of a proof in a row above their bars. There the letters and labels can move apart, however close
 * the bars are.
 */

import { countLeading } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import { label } from '../wording.ts';
import { endOf } from './model.ts';
import type { Row } from './timeline/layout.ts';
import { drawHaloed, drawText, FONT_BOLD, fitted, type Pen, widthOf } from './timeline/pen.ts';

/** Radius of a letter's circle. */
const BADGE = 7.5;
const LETTER_WIDTH = 2 * BADGE + 3;
const GAP = 6;

type CaptionRow = Row & { readonly kind: 'captions' };

interface Caption {
  readonly operation: Operation;
  readonly letter: string | undefined;
  readonly text: string;
  /** Where its bar begins, and where the caption does. */
  readonly anchor: number;
  x: number;
  readonly width: number;
}

function captionsOf({ context, model, state, left, width: right, x }: Pen, row: CaptionRow): readonly Caption[] {
  const begun = row.operations.slice(
    0,
    countLeading(row.operations, ({ invokedAt }) => invokedAt <= state.to),
  );
  const inView = begun.filter((operation) => endOf(operation, model.end) >= state.from);
  const most = Math.floor((right - left) / (LETTER_WIDTH + GAP));
  const shown = inView.length <= most ? inView : inView.filter(({ index }) => model.letters.has(index)).slice(0, most);
  context.font = FONT_BOLD;
  const captions = shown.map((operation): Caption => {
    const letter = model.letters.get(operation.index);
    const fixed = (letter === undefined ? 0 : LETTER_WIDTH) + GAP;
    const text = fitted(context, label(operation), (right - left) / shown.length - fixed);
    const anchor = Math.max(left, x(operation.invokedAt));
    return { operation, letter, text, anchor, x: anchor - BADGE + 2, width: fixed + widthOf(context, text) };
  });
  // Push the captions apart to the right, then back from the right edge.
  let free = left + 1;
  for (const caption of captions) {
    caption.x = Math.max(free, caption.x);
    free = caption.x + caption.width;
  }
  free = right + GAP;
  for (const caption of captions.toReversed()) {
    caption.x = Math.min(caption.x, free - caption.width);
    free = caption.x;
  }
  return captions;
}

export function captionAt(pen: Pen, row: CaptionRow, x: number): Operation | undefined {
  return captionsOf(pen, row).find((caption) => caption.x <= x && x < caption.x + caption.width)?.operation;
}

export function drawCaptions(pen: Pen, row: CaptionRow, culprits: ReadonlySet<number>): void {
  const { context, palette } = pen;
  const y = row.y + BADGE + 2;
  for (const { operation, letter, text, anchor, x } of captionsOf(pen, row)) {
    if (letter === undefined && text === '') continue;
    const isCulprit = culprits.has(operation.index);
    context.beginPath();
    context.moveTo(x + BADGE, y + BADGE);
    context.lineTo(anchor + 2, row.y + row.height + 3);
    context.lineWidth = 1;
    context.strokeStyle = isCulprit ? palette.bad : palette.ink;
    context.stroke();
    context.fillStyle = isCulprit ? palette.bad : palette.ink;
    drawHaloed(pen, text, x + (letter === undefined ? 0 : LETTER_WIDTH), y + 4);
    if (letter === undefined) continue;
    context.beginPath();
    context.arc(x + BADGE, y, BADGE, 0, 2 * Math.PI);
    context.fill();
    context.fillStyle = palette.surface;
    drawText(context, letter, x + BADGE - widthOf(context, letter) / 2, y + 4);
  }
}
