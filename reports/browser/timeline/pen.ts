/** Shared drawing state: the canvas, the mapping from time to x, colours and patterns. */

import { visible } from '../../../runtime/visible.ts';
import type { Model } from '../model.ts';
import { hatch, type Palette } from '../palette.ts';
import type { ViewState } from './view.ts';

export const FONT = '11.5px ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, "DejaVu Sans", sans-serif';
export const FONT_BOLD = `600 ${FONT}`;

export interface Pen extends Patterns {
  readonly context: CanvasRenderingContext2D;
  readonly model: Model;
  readonly state: ViewState;
  readonly palette: Palette;
  /** Left and right edges of the plot area. */
  readonly left: number;
  readonly width: number;
  readonly x: (at: number) => number;
}

export interface Patterns {
  readonly infoPattern: CanvasPattern | string;
  readonly idlePattern: CanvasPattern | string;
  readonly downPattern: CanvasPattern | string;
}

export function patternsOf(context: CanvasRenderingContext2D, palette: Palette): Patterns {
  return {
    infoPattern: hatch(context, palette.info, palette['info-soft'], 6),
    idlePattern: hatch(context, palette.fault, palette.surface, 8),
    downPattern: hatch(context, palette.muted, palette.sunk, 7),
  };
}

/**
 * Caches text widths by font. Measuring is the most expensive part of drawing text, and frames repeat the same strings.
 */
const widths = new Map<string, number>();
const WIDTHS_MAX = 4000;

export function widthOf(context: CanvasRenderingContext2D, text: string): number {
  const name = `${context.font}|${text}`;
  let width = widths.get(name);
  if (width === undefined) {
    if (widths.size >= WIDTHS_MAX) widths.clear();
    width = context.measureText(text).width;
    widths.set(name, width);
  }
  return width;
}

/**
 * Draws text with the same escaping as the rest of the page. All canvas text must go through here, because recorded
 * names and values may contain characters that hide or reorder text.
 */
export function drawText(context: CanvasRenderingContext2D, text: string, x: number, y: number): void {
  context.fillText(visible(text), x, y);
}

/** Draws text with an outline in the background's colour, so that lines behind it do not cross its letters. */
export function drawHaloed({ context, palette }: Pen, text: string, x: number, y: number): void {
  context.strokeStyle = palette.surface;
  context.lineWidth = 3.5;
  context.lineJoin = 'round';
  context.strokeText(visible(text), x, y);
  drawText(context, text, x, y);
}

/**
 * Escapes hidden characters, then truncates the text to fit `width`. Returns '' if too little would remain to be
 * useful.
 */
export function fitted(context: CanvasRenderingContext2D, recorded: string, width: number): string {
  if (width < 6) return '';
  const text = visible(recorded);
  const whole = widthOf(context, text);
  if (whole <= width) return text;
  const characters = [...text];
  const room = Math.floor((characters.length * width) / whole) - 1;
  return room < 3 ? '' : `${characters.slice(0, room).join('')}…`;
}
