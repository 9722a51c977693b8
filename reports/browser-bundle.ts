/** Loads the scripts and style sheets that reports embed. runtime/bundle.mjs compiles and minifies them. */

import { readFileSync } from 'node:fs';
import { compiledPath } from '../runtime/compiled.ts';

const assetCache = new Map<string, string>();

/** JavaScript of the page as one self-contained script. The same sources give the same bytes. */
export function loadPageScript(): string {
  // Only these two sequences can end a script element or change how it is parsed.
  return loadAsset('report-page.js')
    .replace(/<\/script/gi, '<\\/script')
    .replace(/<!--/g, '<\\!--');
}

/** JavaScript of a nightly run's index page. */
export const loadNightlyScript = (): string => loadAsset('night-page.js');

type PageKind = 'timeline' | 'picture' | 'proof' | 'diagram' | 'night' | 'comparison' | 'isolation';

/** The styles of every page, followed by those of one kind of page. */
export function loadPageStyle(...kinds: readonly PageKind[]): string {
  return ['page', ...kinds].map((name) => loadAsset(`${name}.css`)).join('');
}

/** Styles for a standalone SVG. Many viewers know no CSS variables, so it gets the page's light colours. */
export function loadPictureStyle(): string {
  const lookUp = (name: string): string => new RegExp(`${name}:([^;}]+)`).exec(loadAsset('page.css'))?.[1] ?? '';
  return loadAsset('picture.css').replace(/var\((--[\w-]+)\)/g, (_, name: string) => lookUp(name));
}

function loadAsset(file: string): string {
  const text = assetCache.get(file) ?? readFileSync(compiledPath(file), 'utf8');
  assetCache.set(file, text);
  return text;
}
