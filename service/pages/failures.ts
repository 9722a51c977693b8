/** The /failures page: the list of failures, and the other trials that did not pass, grouped by their symptoms. */

import type { TrialListing } from '../../history/store/trial-listing.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { failureTitle, formatTitle } from '../../reports/nightly/failure-text.ts';
import { renderList, renderParagraph } from '../../reports/parts.ts';
import { capitalize } from '../../reports/wording.ts';
import { formatCount, pluralize, truncate } from '../../runtime/text.ts';
import type { TrialLabel } from '../../series/failure/label.ts';
import { countPlanted, type FailureGroup, GROUP_TRIALS_SHOWN } from '../failures.ts';
import type { TrialService } from '../trial-service.ts';
import { type Page, renderFailureState, renderOutcome, renderTimestamp, renderTrialLink } from './layout.ts';
import { renderShrunkLinks } from './trial-table.ts';

/** Open failures are shown however many they are. */
const OTHER_GROUPS_MAX = 100;
const INTRODUCTION =
  'Failures are grouped by symptom. One stays open until replays on changed code show that it is gone.';

export function renderFailuresPage(trialService: TrialService): Page {
  const { groups, complete } = trialService.listFailureGroups();
  const { open = [], others = [] } = Object.groupBy(groups, ({ state }) => (state === 'open' ? 'open' : 'others'));
  const omitted = others.length - OTHER_GROUPS_MAX;
  const body = html`<h1>Failures</h1>
${renderParagraph(groups.length === 0 && complete ? 'There were no failures.' : INTRODUCTION)}
${complete ? null : renderParagraph('Some trials are not grouped yet: load the page again to see more.', 'note')}
${[...open, ...others.slice(0, OTHER_GROUPS_MAX)].map((group) => renderGroup(trialService.parts.listing, group))}
${omitted > 0 ? renderParagraph(`Not shown: ${pluralize(omitted, 'older failure')}, none of them open.`, 'note') : null}`;
  return { title: 'Failures', navigationPath: '/failures', body };
}

/** "Crash (raft)". It leaves out a fingerprint's message, which the finding's sentence repeats. */
export function formatFailureName({ fingerprint, finding }: TrialLabel): string {
  const { code, titleParts } = fingerprint;
  const name = finding.name ?? (fingerprint.outcome === 'violation' ? titleParts.name : 'Trial');
  const title = code === undefined ? failureTitle(fingerprint) : formatTitle({ ...titleParts, name, message: '' });
  return truncate(capitalize(title), 300);
}

export const renderFailureLink = (label: TrialLabel): Markup =>
  html`<a href="/failures#failure-${label.fingerprint.id}">${formatFailureName(label)}</a>`;

function renderGroup(listing: TrialListing, group: FailureGroup): Markup {
  const { fingerprint, finding, state, trials, firstSeenAt, lastSeenAt } = group;
  const count = trials.length;
  const planted = countPlanted(trials);
  const plantedNote =
    planted === 0
      ? ''
      : planted === count
        ? `, ${count === 1 ? '' : 'all '}with a planted bug`
        : `, ${formatCount(planted)} of them with a planted bug`;
  const lines = trials
    .slice(0, GROUP_TRIALS_SHOWN)
    .map((trial) => [
      renderTrialLink(trial.id),
      trial.bugs.length === 0 ? null : html` <small>${trial.bugs.join(', ')}</small>`,
      renderShrunkLinks(listing, trial),
    ]);
  return html`<article class="group" id="failure-${fingerprint.id}"><h2>${renderOutcome(fingerprint.outcome, '')} ${formatFailureName(group)}${renderFailureState(state)}</h2>
<blockquote>${truncate(finding.headline, 500)}</blockquote>
<p class="note">${count === 0 ? 'No trial is stored' : pluralize(count, 'trial')}${plantedNote}; first ${renderTimestamp(firstSeenAt)}, last ${renderTimestamp(lastSeenAt)} · failure <code>${fingerprint.id}</code></p>
${renderList([...lines, count > lines.length ? `and ${formatCount(count - lines.length)} more` : null], 'plain')}</article>`;
}
