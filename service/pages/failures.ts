/** The /failures page: failed trials, grouped by fingerprint (an identifier of their symptom). */

import type { TrialListing } from '../../history/store/trial-listing.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { failureTitle } from '../../reports/nightly/failure-text.ts';
import { renderList, renderParagraph } from '../../reports/parts.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { capitalize } from '../../reports/wording.ts';
import { formatCount, pluralize, truncate } from '../../runtime/text.ts';
import { FailureStates } from '../failure-states.ts';
import { addGroupMessages, type FailureGroup } from '../failures.ts';
import type { TrialService } from '../trial-service.ts';
import { type Page, renderFailureState, renderOutcome, renderTimestamp, renderTrialLink } from './layout.ts';
import { renderShrunkLinks } from './trial-table.ts';

const GROUPS_MAX = 100;
const INTRODUCTION =
  'Failures are grouped by symptom. One that a nightly run found stays open until a later run shows that it is gone.';

export async function renderFailuresPage(trialService: TrialService): Promise<Page> {
  const { failures, listing, nightlyRuns } = trialService.parts;
  const states = new FailureStates(nightlyRuns.listRecent());
  const { groups, complete } = failures.listGroups();
  const shownGroups = await addGroupMessages(groups.slice(0, GROUPS_MAX), (trial) =>
    trialService.tryDescribeVerdict(trial),
  );
  const body = html`<h1>Failures</h1>
${renderParagraph(groups.length === 0 ? 'There were no failures.' : INTRODUCTION)}
${complete ? null : renderParagraph('Older failures are still being grouped: load the page again to see more.', 'note')}
${shownGroups.map((group) => renderGroup(listing, states, group, group.message))}`;
  return { title: 'Failures', navigationPath: '/failures', body };
}

function renderGroup(
  listing: TrialListing,
  states: FailureStates,
  failure: FailureGroup,
  message: string | null,
): Markup {
  const { fingerprint, count, planted, first, last, trials } = failure;
  const plantedNote =
    planted === 0
      ? ''
      : planted === count
        ? `, ${count === 1 ? '' : 'all '}with a planted bug`
        : `, ${formatCount(planted)} of them with a planted bug`;
  const latestReal = trials.find(({ bugs }) => bugs.length === 0);
  const state = planted === count ? 'not tracked' : states.ofFingerprint(fingerprint.id, latestReal?.startedAt);
  const title = capitalize(failureTitle(fingerprint));
  // A title with a code ends in the same words as the message.
  const name =
    message === null || fingerprint.code === undefined
      ? title
      : `${last.anomaly ?? 'Trial'} (${formatSystemLabel(last.system, last.systemName) ?? 'history'})`;
  const lines = trials.map((trial) => [
    renderTrialLink(trial.id),
    trial.bugs.length === 0 ? null : html` <small>${trial.bugs.join(', ')}</small>`,
    renderShrunkLinks(listing, trial),
  ]);
  return html`<article class="group"><h2>${renderOutcome(fingerprint.outcome, '')} ${truncate(name, 300)}${renderFailureState(state)}</h2>
${message === null ? null : html`<blockquote>${truncate(message, 500)}</blockquote>`}
<p class="note">${pluralize(count, 'trial')}${plantedNote}; first ${renderTimestamp(first.startedAt)}, last ${renderTimestamp(last.startedAt)} · fingerprint <code>${fingerprint.id}</code></p>
${renderList([...lines, count > trials.length ? `and ${formatCount(count - trials.length)} more` : null], 'plain')}</article>`;
}
