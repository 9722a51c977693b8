/**
 * What the timeline's drawing functions share: the `Pen` (the canvas, the data, the mapping from time to x, and the
 * colours for one frame), and functions that measure and draw text.
 */

import { escapeInvisible } from '../../../runtime/escape-invisible.ts';
import type { TimelineModel } from '../model.ts';
import { createHatchPattern, type Palette } from '../palette.ts';
import type { ViewState } from './view.ts';

export const FONT = '11.5px ui-sans-serif, system-ui, -apple-system, "Segoe UI", Roboto, "DejaVu Sans", sans-serif';
export const FONT_BOLD = `600 ${FONT}`;

export interface Pen extends Patterns {
  readonly context: CanvasRenderingContext2D;
  readonly model: TimelineModel;
  readonly state: ViewState;
  readonly palette: Palette;
  /** Left and right edges of the plot area. */
  readonly left: number;
  readonly right: number;
  readonly x: (at: number) => number;
}

export interface Patterns {
  readonly infoPattern: CanvasPattern | string;
  readonly noEffectPattern: CanvasPattern | string;
  readonly downPattern: CanvasPattern | string;
}

export function createPatterns(context: CanvasRenderingContext2D, palette: Palette): Patterns {
  return {
    infoPattern: createHatchPattern(context, palette.info, palette['info-soft'], 6),
    noEffectPattern: createHatchPattern(context, palette.fault, palette.surface, 8),
    downPattern: createHatchPattern(context, palette.muted, palette.sunk, 7),
  };
}

/**
 * Caches text widths by font. Measuring is the most expensive part of drawing text, and frames repeat the same strings.
 */
const widthCache = new Map<string, number>();
const CACHED_WIDTHS_MAX = 4000;

export function measureText(context: CanvasRenderingContext2D, text: string): number {
  const cacheKey = `${context.font}|${text}`;
  let width = widthCache.get(cacheKey);
  if (width === undefined) {
    if (widthCache.size >= CACHED_WIDTHS_MAX) widthCache.clear();
    width = context.measureText(text).width;
    widthCache.set(cacheKey, width);
  }
  return width;
}

/** The first of the texts that fits, or ''. */
export const chooseFitting = (context: CanvasRenderingContext2D, texts: readonly string[], width: number): string =>
  texts.find((text) => measureText(context, text) <= width) ?? '';

/**
 * Draws text with the same escaping as the rest of the page. All canvas text must go through here, because recorded
 * names and values may contain characters that hide or reorder text.
 */
export function drawText(context: CanvasRenderingContext2D, text: string, x: number, y: number): void {
  context.fillText(escapeInvisible(text), x, y);
}

/** Draws text with an outline in the background's colour, so that lines behind it do not cross its letters. */
export function drawOutlinedText({ context, palette }: Pen, text: string, x: number, y: number): void {
  context.strokeStyle = palette.surface;
  context.lineWidth = 3.5;
  context.lineJoin = 'round';
  context.strokeText(escapeInvisible(text), x, y);
  drawText(context, text, x, y);
}

/**
 * Escapes hidden characters, then truncates the text to fit `width`. Returns '' if too little would remain to be
 * useful.
 */
export function truncateToWidth(context: CanvasRenderingContext2D, recorded: string, width: number): string {
  if (width < 6) return '';
  const text = escapeInvisible(recorded);
  const fullWidth = measureText(context, text);
  if (fullWidth <= width) return text;
  const characters = [...text];
  const fittingCount = Math.floor((characters.length * width) / fullWidth) - 1;
  return fittingCount < 3 ? '' : `${characters.slice(0, fittingCount).join('')}…`;
}
