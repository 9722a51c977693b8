/** The table of trials that several pages show. */

import type { TrialLine, TrialListing } from '../../history/store/trial-listing.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderTable } from '../../reports/parts.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { FailureStates } from '../failure-states.ts';
import type { TrialService } from '../trial-service.ts';
import { renderFailureState, renderOutcome, renderTimestamp, renderTrialLink } from './layout.ts';

/** `isSelectable` adds checkboxes for choosing two trials to compare. */
export function renderTrialTable(
  { parts: { listing, nightlyRuns } }: TrialService,
  trials: readonly TrialLine[],
  label: string,
  isSelectable = false,
): Markup {
  const states = new FailureStates(nightlyRuns.listRecent());
  const renderAnomaly = (trial: TrialLine): Markup => {
    const state = states.ofTrials([trial, ...listing.listShrunkFrom(trial)]);
    return html`<b>${trial.anomaly}</b>${state === 'not tracked' ? null : renderFailureState(state)}`;
  };
  const renderCheckbox = ({ id }: TrialLine): Markup =>
    html`<input type="checkbox" name="t" value="${id}" aria-label="Compare ${id}">`;
  return renderTable(
    label,
    [
      ...(isSelectable ? [{ title: 'compare', kind: 'bare' } as const] : []),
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
      ...(isSelectable ? [renderCheckbox(trial)] : []),
      renderOutcome(trial.outcome, trial.state),
      trial.anomaly === null ? '–' : renderAnomaly(trial),
      [renderTrialLink(trial.id), renderShrunkLinks(listing, trial)],
      formatSystemLabel(trial.system, trial.systemName) ?? '–',
      trial.world ?? '–',
      trial.workload ?? '–',
      trial.bugs.join(', ') || '–',
      renderTimestamp(trial.startedAt),
      // An imported history has no workload, and its times need not be nanoseconds.
      trial.durationNs === null || trial.workload === null ? '–' : formatDuration(trial.durationNs),
    ]),
  );
}

/** Links to the trials that were shrunk from this one, and names their anomaly if it is another. */
export function renderShrunkLinks(listing: TrialListing, trial: TrialLine): Markup[] {
  if (trial.outcome !== 'violation') return [];
  return listing.listShrunkFrom(trial).map(({ id, anomaly }) => {
    const otherAnomaly = anomaly === null || anomaly === trial.anomaly ? '' : `: ${anomaly}`;
    return html`<small class="shrunk"><a href="/trials/${id}" title="${id}">shrunk trial</a>${otherAnomaly}</small>`;
  });
}
