/**
 * Renders a nightly run's index.html, one self-contained file that links to the trials' reports in the same results
 * folder.
 */

import { loadNightlyScript, loadPageStyle } from '../browser-bundle.ts';
import { html } from '../escape.ts';
import { renderCopyableCommand } from '../parts.ts';
import { renderStaticPage } from '../static-page.ts';
import { appendTestedSystem } from '../tested-system.ts';
import { truncate } from '../wording.ts';
import { describeNightlyRun } from './outcome.ts';
import { type NightlyLinks, renderNightlyBody } from './page-body.ts';
import type { NightlyPage } from './page-data.ts';
import { describeTestedSystems } from './systems.ts';

const RELATIVE_LINKS: NightlyLinks = {
  report: ({ report }) => report && encodeURI(report),
  file: encodeURI,
  // index-script.js completes the bundle's path.
  again: ({ again, bundle, id }) =>
    again === null
      ? null
      : html`<span data-bundle="${bundle ?? ''}">${renderCopyableCommand(again, `repeat ${id}`)}</span>`,
  night: () => null,
};

export function renderIndex(page: NightlyPage): string {
  const title = html`${appendTestedSystem(truncate(describeNightlyRun(page.night), 90), describeTestedSystems(page.night))} · Ordeal`;
  const body = html`<a class="skip" href="#trials">Skip to the trials</a>
<main>${renderNightlyBody(page, RELATIVE_LINKS)}</main>`;
  return renderStaticPage(title, loadPageStyle('night'), body, loadNightlyScript());
}
