/** The page's script (from reports/browser) and styles, compiled and minified by runtime/bundle.mjs. */

import { readFileSync } from 'node:fs';
import { compiled } from '../runtime/compiled.ts';

const texts = new Map<string, string>();

/** JavaScript of the page as one self-contained script. The same sources give the same bytes. */
export function pageScript(): string {
  // Only these two sequences can end a script element or change how it is parsed.
  return text('report-page.js')
    .replace(/<\/script/gi, '<\\/script')
    .replace(/<!--/g, '<\\!--');
}

/** JavaScript of a night's index. */
export const nightScript = (): string => text('night-page.js');

type PageKind = 'timeline' | 'proof' | 'diagram' | 'night' | 'comparison' | 'isolation';

/** The styles of every page, followed by those of one kind of page. */
export function pageStyle(...more: readonly PageKind[]): string {
  return ['page', ...more].map((name) => text(`${name}.css`)).join('');
}

/** Styles for a standalone SVG. */
export function pictureStyle(): string {
  return text('picture.css');
}

function text(file: string): string {
  const known = texts.get(file) ?? readFileSync(compiled(file), 'utf8');
  texts.set(file, known);
  return known;
}
