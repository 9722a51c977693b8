/**
 * Renders a nightly run's index.html, one self-contained file that links to the trials' reports in the same results
 * folder.
 */

import { loadNightlyScript, loadPageStyle } from '../browser-bundle.ts';
import { html } from '../escape.ts';
import { renderCopyableCommand } from '../parts.ts';
import { renderStaticPage } from '../static-page.ts';
import type { NightlyLinks } from './banner.ts';
import { DEFAULT_OUT } from './default-out.ts';
import { buildItemReproCommand } from './outcome.ts';
import { renderNightlyBody } from './page-body.ts';
import type { NightlyPage } from './page-data.ts';
import { formatNightlyHeadline } from './sentence.ts';

const RELATIVE_LINKS: NightlyLinks = {
  report: ({ report }) => report && encodeURI(report),
  file: encodeURI,
  // The command names a bundle (the exported failing trial) by a relative path, which index-script.js makes absolute.
  renderRepro(item) {
    const command = buildItemReproCommand(DEFAULT_OUT, item);
    return command === null ? null : renderCopyableCommand(command, `repeat ${item.id}`);
  },
  runUrl: () => null,
};

export function renderIndex(page: NightlyPage): string {
  const title = html`${formatNightlyHeadline(page.run)} · Ordeal`;
  const body = html`<main>${renderNightlyBody(page, RELATIVE_LINKS)}</main>`;
  return renderStaticPage(title, loadPageStyle('night'), body, loadNightlyScript());
}
