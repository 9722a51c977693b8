/**
 * Serves a trial's report in a sandbox with its own origin, because it may contain uploaded data. Even if escaping
 * fails, an injected script does not get the privileges of the service's pages.
 */

import { createHash } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { Response } from 'express';
import type { Markup } from '../reports/escape.ts';
import { loadNavigationStyle } from './assets.ts';
import { Problem } from './problem.ts';
import { resolveReportPath } from './work/report-file.ts';

/** Applies in addition to the report's own policy, which allows its script and style by hash. */
const SANDBOX_POLICY = [
  'sandbox allow-scripts allow-downloads',
  "default-src 'none'",
  "script-src 'unsafe-inline'",
  "style-src 'unsafe-inline'",
  'img-src data: blob:',
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'self'",
].join('; ');

/** `bar` adds the service's navigation above the report. Throws Problem 404 if there is no report. */
export async function sendReport(
  response: Response,
  directory: string,
  trial: string,
  bar: Markup | null = null,
): Promise<void> {
  const file = resolveReportPath(directory, trial);
  if (!existsSync(file))
    throw new Problem(404, 'no-report', 'there is no report of this trial: judging it again writes one');
  response.set({
    'Content-Security-Policy': SANDBOX_POLICY,
    'X-Frame-Options': 'SAMEORIGIN',
    'Cache-Control': 'no-store',
  });
  response.type('text/html');
  if (bar !== null) {
    response.send(insertNavigationBar(await readFile(file, 'utf8'), bar));
    return;
  }
  await pipeline(createReadStream(file), response).catch(() => response.destroy());
}

/** Inserts the navigation bar and adds its style's hash to the report's content security policy. */
function insertNavigationBar(page: string, bar: Markup): string {
  const style = loadNavigationStyle();
  const digest = createHash('sha256').update(style, 'utf8').digest('base64');
  return page
    .replace("style-src '", `style-src 'sha256-${digest}' '`)
    .replace('</head>', () => `<style>${style}</style></head>`)
    .replace('<main>', () => `${bar.markup}<main>`);
}
