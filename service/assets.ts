/** Serves the compiled style sheet and browser script under content-hashed names. */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Router } from 'express';
import { loadPageStyle } from '../reports/browser-bundle.ts';
import { compiledPath } from '../runtime/compiled.ts';

export interface Assets {
  readonly script: string;
  readonly style: string;
  readonly router: Router;
}

/** CSS for the navigation bar, which is also shown above reports. */
export const loadNavigationStyle = (): string => readFileSync(compiledPath('bar.css'), 'utf8');

let cachedAssets: { readonly script: Asset; readonly style: Asset } | null = null;

export function createAssets(): Assets {
  cachedAssets ??= {
    script: createAsset('js', readFileSync(compiledPath('service-page.js'), 'utf8')),
    style: createAsset(
      'css',
      loadPageStyle('timeline', 'night') + loadNavigationStyle() + readFileSync(compiledPath('service.css'), 'utf8'),
    ),
  };
  const { script, style } = cachedAssets;
  const router = Router();
  for (const { name, type, text } of [script, style])
    router.get(`/${name}`, (_request, response) => {
      response.type(type).set('Cache-Control', 'public, max-age=31536000, immutable').send(text);
    });
  router.get('/icon.svg', (_request, response) => {
    response.type('image/svg+xml').set('Cache-Control', 'public, max-age=86400').send(ICON);
  });
  return { script: `/assets/${script.name}`, style: `/assets/${style.name}`, router };
}

/** The site icon: a check mark and a cross. */
const ICON =
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="#3a4350"/>' +
  '<path d="M7 17l5 5 6-11M20 12l6 9M26 12l-6 9" fill="none" stroke="#fff" stroke-width="2.6" stroke-linecap="round" stroke-linejoin="round"/></svg>';

interface Asset {
  readonly name: string;
  readonly type: string;
  readonly text: string;
}

function createAsset(type: 'js' | 'css', text: string): Asset {
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 16);
  return { name: `${digest}.${type}`, type, text };
}
