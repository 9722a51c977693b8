/** The HTML shell of a single-file page. Its policy allows no requests, and no script or style but its own. */

import { createHash } from 'node:crypto';
import { type Content, html, type Markup, trustMarkup } from './escape.ts';

export function renderStaticPage(title: Content, style: string, body: Markup, script?: string): string {
  const scripts = script === undefined ? '' : `script-src '${computeCspHash(script)}'; `;
  const policy = `default-src 'none'; ${scripts}style-src '${computeCspHash(style)}'; base-uri 'none'; form-action 'none'`;
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${trustMarkup(policy)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="referrer" content="no-referrer">
<title>${title}</title>
<style>${trustMarkup(style)}</style>
</head>
<body>
${body}${script === undefined ? null : html`\n<script>${trustMarkup(script)}</script>`}
</body>
</html>
`.markup;
}

/** The SHA-256 of an inline script or style, in Content-Security-Policy syntax. */
function computeCspHash(text: string): string {
  return `sha256-${createHash('sha256').update(text, 'utf8').digest('base64')}`;
}

/** Recognises Ordeal's pages by their head. */
export function isStaticPage(text: string): boolean {
  return text.startsWith(`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; `);
}
