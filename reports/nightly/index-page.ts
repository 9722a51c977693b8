/** Renders a night's index page. It is one self-contained HTML file that links to the trials' reports. */

import { loadNightlyScript, loadPageStyle } from '../browser-bundle.ts';
import { html } from '../escape.ts';
import { command } from '../parts.ts';
import { staticPage } from '../static-page.ts';
import { withTested } from '../tested-system.ts';
import { shortened } from '../wording.ts';
import { type NightLinks, nightBody } from './night-body.ts';
import type { NightPage } from './night-page.ts';
import { sentenceOfNight } from './outcome.ts';
import { testedInNight } from './systems.ts';

const IN_FOLDER: NightLinks = {
  report: ({ report }) => report && encodeURI(report),
  file: encodeURI,
  // index-script.js completes the bundle's path.
  again: ({ again, bundle, id }) =>
    again === null ? null : html`<span data-bundle="${bundle ?? ''}">${command(again, `repeat ${id}`)}</span>`,
  night: () => null,
};

export function renderIndex(page: NightPage): string {
  const title = html`${withTested(shortened(sentenceOfNight(page.night), 90), testedInNight(page.night))} · Ordeal`;
  const body = html`<a class="skip" href="#trials">Skip to the trials</a>
<main>${nightBody(page, IN_FOLDER)}</main>`;
  return staticPage(title, loadPageStyle('night'), body, loadNightlyScript());
}
