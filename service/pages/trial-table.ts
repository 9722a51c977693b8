/** The table of trials that several pages show. */

import type { TrialLine, TrialListing } from '../../history/store/trial-listing.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderTable } from '../../reports/parts.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { outcome, trialLink, when } from './layout.ts';

/** `pick` adds checkboxes for choosing two trials to compare. */
export function trialTable(listing: TrialListing, trials: readonly TrialLine[], label: string, pick = false): Markup {
  const chosen = ({ id }: TrialLine): Markup =>
    html`<input type="checkbox" name="t" value="${id}" aria-label="Compare ${id}">`;
  return renderTable(
    label,
    [
      ...(pick ? [{ title: 'compare', kind: 'bare' } as const] : []),
      { title: 'outcome', kind: 'bare' },
      'anomaly',
      { title: 'trial', kind: 'head' },
      'system',
      'world',
      'workload',
      'planted bug',
      { title: 'started (UTC)', kind: 'number' },
      { title: 'lasted', kind: 'number' },
    ],
    trials.map((trial) => [
      ...(pick ? [chosen(trial)] : []),
      outcome(trial.outcome, trial.state),
      trial.anomaly === null ? '–' : html`<b>${trial.anomaly}</b>`,
      [trialLink(trial.id), shrunkLinks(listing, trial)],
      formatSystemLabel(trial.system, trial.systemName) ?? '–',
      trial.world ?? '–',
      trial.workload ?? '–',
      trial.bugs.join(', ') || '–',
      when(trial.startedAt),
      trial.durationNs === null || trial.workload === null ? '–' : formatDuration(trial.durationNs),
    ]),
  );
}

/** Links to the trials that were shrunk from this one, and names their anomaly if it is another. */
export function shrunkLinks(listing: TrialListing, trial: TrialLine): Markup[] {
  if (trial.outcome !== 'violation') return [];
  return listing.shrunkOf(trial).map(({ id, anomaly }) => {
    const other = anomaly === null || anomaly === trial.anomaly ? '' : `: ${anomaly}`;
    return html`<small class="shrunk"><a href="/trials/${id}" title="${id}">shrunk trial</a>${other}</small>`;
  });
}
