/** Estimates how wide a text is, and fits it into a width. Pictures are drawn without a browser to measure it. */

import { truncate } from '../runtime/text.ts';

/** Pixels per em of the two fonts of picture.css. The bold one is also wider. */
const FONT_SIZES = { plain: 12, bold: 13 * 1.14 } as const;

export type Font = keyof typeof FONT_SIZES;

/** In em, rounded up from DejaVu Sans, which is the widest of the usual fonts. */
const CHARACTER_WIDTHS: readonly (readonly [RegExp, number])[] = [
  [/[ijlIJ .,:;'’|/]/, 0.32],
  [/[frt()[\]!-]/, 0.42],
  [/[csz?"“”_*]/, 0.55],
  [/[a-lnopquvxy\d{}$µ]/, 0.64],
  [/[A-LN-VX-Z]/, 0.76],
  [/[w→=+<>#~^&✗]/, 0.84],
];
const OTHER_WIDTH = 1;

export function measureText(text: string, font: Font = 'plain'): number {
  let em = 0;
  for (const character of text) em += CHARACTER_WIDTHS.find(([set]) => set.test(character))?.[1] ?? OTHER_WIDTH;
  return Math.ceil(em * FONT_SIZES[font]);
}

export function truncateToFit(text: string, width: number, font: Font = 'plain'): string {
  let shown = truncate(text, Math.ceil(width));
  while (shown.length > 2 && measureText(shown, font) > width) shown = truncate(shown, [...shown].length - 1);
  return shown;
}

/** Where a line may break, the best place first: between words, within a list of nodes, within a name, anywhere. */
const BREAKS = [/(?<= )/, /(?<=[,→])/, /(?<=[-._/])/, /(?:)/u];

export function wrapText(text: string, fits: (line: string) => boolean): string[] {
  const split = (part: string, level: number): string[] => {
    const pattern = BREAKS[level];
    if (pattern === undefined || fits(part.trimEnd())) return [part];
    return part.split(pattern).flatMap((piece) => split(piece, level + 1));
  };
  const lines = [''];
  for (const piece of split(text, 0)) {
    const line = lines.pop() as string;
    lines.push(...(line === '' || fits((line + piece).trimEnd()) ? [line + piece] : [line, piece]));
  }
  return lines.map((line) => line.trimEnd());
}
