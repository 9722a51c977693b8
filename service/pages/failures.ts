/** Failed trials, grouped by fingerprint. */

import { html } from '../../reports/escape.ts';
import { failureTitle } from '../../reports/nightly/trends.ts';
import { capital, count, plural, shortened } from '../../reports/wording.ts';
import type { TrialService } from '../trial-service.ts';
import { outcome, type Page, trialLink, when } from './layout.ts';

const GROUPS_MAX = 100;

export function failuresPage(trialService: TrialService): Page {
  const { groups, complete } = trialService.parts.failures.groups();
  const body = html`<h1>Failures</h1>
<p>Failures with the same symptom are grouped together.</p>
${complete ? null : html`<p class="note">Older failures are still being grouped: load the page again to see more.</p>`}
${groups.length === 0 ? html`<p>There were no failures.</p>` : null}
${groups
  .slice(0, GROUPS_MAX)
  .map(
    ({ fingerprint, count: times, planted, first, last, trials }) =>
      html`<article class="group"><h2>${outcome(fingerprint.outcome, '')} ${shortened(capital(failureTitle(fingerprint)), 300)}</h2><p>${plural(times, 'trial')}${planted === 0 ? '' : planted === times ? ', all with a planted bug' : `, ${count(planted)} of them with a planted bug`}; first ${when(first.startedAt)}, last ${when(last.startedAt)} · fingerprint <code>${fingerprint.id}</code></p><ul class="plain">${trials.map(
        (trial) =>
          html`<li>${trialLink(trial.id)}${trial.bugs.length === 0 ? null : html` <small>${trial.bugs.join(', ')}</small>`}</li>`,
      )}${times > trials.length ? html`<li>and ${count(times - trials.length)} more</li>` : null}</ul></article>`,
  )}`;
  return { title: 'Failures', under: '/failures', body };
}
