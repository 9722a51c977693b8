/** The table of trials that several pages show. A setting gets a column only if the trials differ in it. */

import type { TrialLine, TrialListing, TrialSetup } from '../../history/store/trial-listing.ts';
import { html, type Markup } from '../../reports/escape.ts';
import { renderTable } from '../../reports/parts.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { formatDuration } from '../../reports/times.ts';
import { formatValue } from '../../reports/wording.ts';
import { truncate } from '../../runtime/text.ts';
import { testedCommit } from '../../trial/provenance.ts';
import { findFailureOfTrial, indexFailures } from '../failures.ts';
import type { TrialService } from '../trial-service.ts';
import { renderFailureState, renderOutcome, renderTimestamp, renderTrialLink } from './layout.ts';

const SETTING_NAMES = [
  'file',
  'system',
  'options',
  'nodes',
  'world',
  'workload',
  'faults',
  'planted bug',
  'commit',
] as const;
type SettingName = (typeof SETTING_NAMES)[number];

const LIST_CHARS_MAX = 120;

/** `ticked` adds checkboxes for choosing two trials to compare. */
export function renderTrialTable(
  { parts: { listing, database } }: TrialService,
  trials: readonly TrialLine[],
  label: string,
  ticked?: readonly string[],
): Markup {
  const isSelectable = ticked !== undefined;
  const failures = indexFailures({ database });
  const renderAnomaly = (trial: TrialLine): Markup =>
    html`<b>${trial.anomaly}</b>${renderFailureState(findFailureOfTrial(failures, trial)?.state)}`;
  const renderCheckbox = ({ id }: TrialLine): Markup =>
    html`<input type="checkbox" name="t" value="${id}" aria-label="Compare ${id}"${ticked?.includes(id) ? html` checked` : null}>`;
  const settings = trials.map((trial) => describeSettings(trial, listing.readSetup(trial)));
  const differs = (name: SettingName): boolean => settings.some((row) => row[name] !== settings[0]?.[name]);
  const differing = SETTING_NAMES.filter(differs);
  const shared = SETTING_NAMES.flatMap((name) => {
    const value = settings[0]?.[name];
    return value && !differs(name) ? html` <span>${name} <b>${value}</b></span>` : [];
  });
  const hasAnomalies = trials.some(({ anomaly }) => anomaly !== null);
  // Most names begin with the time, but those of an upload or of a nightly run's trials may not.
  const needsTimes = trials.some(({ id }) => !/^\d{4}-\d\d-\d\d-\d{4}-/.test(id));
  const table = renderTable(
    label,
    [
      ...(isSelectable ? [{ title: 'compare', kind: 'bare' } as const] : []),
      { title: 'outcome', kind: 'bare' },
      ...(hasAnomalies ? ['anomaly'] : []),
      { title: 'trial', kind: 'head' },
      ...differing,
      ...(needsTimes ? [{ title: 'started (UTC)', kind: 'number' } as const] : []),
      { title: 'lasted', kind: 'number' },
    ],
    trials.map((trial, position) => [
      ...(isSelectable ? [renderCheckbox(trial)] : []),
      renderOutcome(trial.outcome, trial.state),
      ...(hasAnomalies ? [trial.anomaly === null ? '–' : renderAnomaly(trial)] : []),
      [renderTrialLink(trial.id), renderShrunkLinks(listing, trial)],
      ...differing.map((name) => settings[position]?.[name] || '–'),
      ...(needsTimes ? [renderTimestamp(trial.startedAt)] : []),
      // An imported history has no workload, and its times need not be nanoseconds.
      trial.durationNs === null || trial.workload === null ? '–' : formatDuration(trial.durationNs),
    ]),
  );
  return html`${shared.length === 0 ? null : html`<p class="note shared-settings">In every row:${shared}</p>`}${table}`;
}

function describeSettings(
  trial: TrialLine,
  { file, faults, nodes, options, provenance }: TrialSetup,
): Record<SettingName, string> {
  const assignments = Object.entries(options).map(([name, value]) => `${name}=${formatValue(value)}`);
  return {
    file: truncate(file ?? '', LIST_CHARS_MAX),
    system: formatSystemLabel(trial.system, trial.systemName) ?? '',
    options: truncate(assignments.join(', '), LIST_CHARS_MAX),
    nodes: String(nodes ?? ''),
    world: trial.world ?? '',
    workload: trial.workload ?? '',
    faults: faults === null ? '' : truncate(faults.join(', '), LIST_CHARS_MAX) || 'none',
    'planted bug': trial.bugs.join(', '),
    // An upload's provenance has the commit of the service's folder, which the history did not test.
    commit: file !== null ? '' : truncate(testedCommit(provenance) ?? '', 20),
  };
}

/** Links to the trials that were shrunk from this one, and names their anomaly if it is another. */
export function renderShrunkLinks(listing: TrialListing, trial: TrialLine): Markup[] {
  if (trial.outcome !== 'violation') return [];
  return listing.listShrunkFrom(trial).map(({ id, anomaly }) => {
    const otherAnomaly = anomaly === null || anomaly === trial.anomaly ? '' : `: ${anomaly}`;
    return html`<small class="shrunk"><a href="/trials/${id}" title="${id}">shrunk trial</a>${otherAnomaly}</small>`;
  });
}
