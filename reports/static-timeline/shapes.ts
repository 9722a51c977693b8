/** The SVG elements of a timeline. `style` is a class of picture.css. */

import { type Content, html, type Markup } from '../escape.ts';
import type { Extent, TimeAxis } from './layout.ts';

/** A horizontal slice of the picture, drawn from y = 0. */
export interface Slice {
  readonly height: number;
  readonly content: Content;
}

export function stackSlices(slices: readonly Slice[]): Slice {
  let height = 0;
  const content = slices.map((slice) => {
    const group = html`<g transform="translate(0 ${height})">${slice.content}</g>`;
    height += slice.height;
    return slice.content === null ? null : group;
  });
  return { height, content };
}

export const createSpacer = (height: number): Slice => ({ height, content: null });

export const renderText = (style: string, x: number, y: number, text: string): Markup =>
  html`<text class="${style}" x="${Math.round(x)}" y="${y}">${text}</text>`;

export const LINE_HEIGHT = 16;

export const drawLine = (style: string, x: number, text: string): Slice => ({
  height: LINE_HEIGHT + 2,
  content: renderText(style, x, 11, text),
});

export const renderBox = (style: string, { left, right }: Extent, y: number, height: number): Markup =>
  html`<rect class="${style}" x="${left}" y="${y}" width="${Math.max(1, right - left).toFixed(1)}" height="${height}"/>`;

/** Even an instant gets this width. */
const BAR_WIDTH_MIN = 5;

/** Without an end, the interval runs to the edge. */
export function locateInterval({ x }: TimeAxis, from: number, to: number | null): Extent {
  return { left: x(from), right: Math.max(x(from) + BAR_WIDTH_MIN, x(to ?? Infinity)) };
}
