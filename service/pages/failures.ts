/** Failed trials, grouped by fingerprint. */

import type { TrialListing } from '../../history/store/trial-listing.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { failureTitle } from '../../reports/nightly/trends.ts';
import { renderList, renderParagraph } from '../../reports/parts.ts';
import { capitalize, formatCount, pluralize, truncate } from '../../reports/wording.ts';
import { type FailureGroup, withMessages } from '../failures.ts';
import type { TrialService } from '../trial-service.ts';
import { outcome, type Page, trialLink, when } from './layout.ts';
import { shrunkLinks } from './trial-table.ts';

const GROUPS_MAX = 100;

export async function failuresPage(trialService: TrialService): Promise<Page> {
  const { failures, listing } = trialService.parts;
  const { groups, complete } = failures.groups();
  const quoted = await withMessages(groups.slice(0, GROUPS_MAX), (trial) => trialService.quote(trial));
  const body = html`<h1>Failures</h1>
${renderParagraph(groups.length === 0 ? 'There were no failures.' : 'Failures with the same symptom are grouped together.')}
${complete ? null : renderParagraph('Older failures are still being grouped: load the page again to see more.', 'note')}
${quoted.map((one) => group(listing, one, one.message))}`;
  return { title: 'Failures', under: '/failures', body };
}

function group(listing: TrialListing, failure: FailureGroup, message: string | null): Markup {
  const { fingerprint, count: times, planted, first, last, trials } = failure;
  const bugs =
    planted === 0
      ? ''
      : planted === times
        ? `, ${times === 1 ? '' : 'all '}with a planted bug`
        : `, ${formatCount(planted)} of them with a planted bug`;
  const lines = trials.map((trial) => [
    trialLink(trial.id),
    trial.bugs.length === 0 ? null : html` <small>${trial.bugs.join(', ')}</small>`,
    shrunkLinks(listing, trial),
  ]);
  return html`<article class="group"><h2>${outcome(fingerprint.outcome, '')} ${truncate(capitalize(failureTitle(fingerprint)), 300)}</h2>
${message === null ? null : html`<blockquote>${truncate(message, 500)}</blockquote>`}
<p class="note">${pluralize(times, 'trial')}${bugs}; first ${when(first.startedAt)}, last ${when(last.startedAt)} · fingerprint <code>${fingerprint.id}</code></p>
${renderList([...lines, times > trials.length ? `and ${formatCount(times - trials.length)} more` : null], 'plain')}</article>`;
}
