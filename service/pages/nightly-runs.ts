/** The /nights pages: the list of nightly runs, and the details of one. */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { type Content, html } from '../../reports/escape.ts';
import type { NightlyLinks } from '../../reports/nightly/banner.ts';
import { DEFAULT_OUT } from '../../reports/nightly/default-out.ts';
import { describeFailure } from '../../reports/nightly/failure-text.ts';
import { buildItemReproCommand } from '../../reports/nightly/outcome.ts';
import { renderNightlyBody } from '../../reports/nightly/page-body.ts';
import { buildNightlyPage, type NightlyPage } from '../../reports/nightly/page-data.ts';
import { renderOutcomeStrip } from '../../reports/nightly/strip.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { groupFailures, toStripCell } from '../../reports/nightly/trends.ts';
import { renderCopyableCommand, renderList, renderParagraph, renderTable } from '../../reports/parts.ts';
import { formatSystemLabel } from '../../reports/tested-system.ts';
import { capitalize } from '../../reports/wording.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { truncate } from '../../runtime/text.ts';
import { nightlyRunFilterFields } from '../api/nightly-runs.ts';
import { indexFailures, NOT_TRACKED, type TrackedFailure } from '../failures.ts';
import { describeProgress, filterNightlyRuns, isRunning } from '../nightly-runs.ts';
import type { TrialService } from '../trial-service.ts';
import { parseFilters, renderFilterForm, renderSelectFilter } from './filters.ts';
import {
  formatNightlyRunPath,
  type Page,
  renderFailureState,
  renderNightlyRunLink,
  renderOutcome,
  renderTimestamp,
} from './layout.ts';

const FAILURES_NAMED = 4;
const COLUMNS = [
  { title: 'outcome', kind: 'bare' },
  { title: 'nightly run', kind: 'head' },
  'failures',
  'system',
  'commit',
  { title: 'started (UTC)', kind: 'number' },
] as const;

export function renderNightlyRunsPage({ parts }: TrialService, query: object): Page {
  const { nightlyRuns, listing } = parts;
  const { values, ...filters } = parseFilters(nightlyRunFilterFields, query);
  const runs = nightlyRuns.listRecent();
  const matching = filterNightlyRuns(runs, values);
  const failures = indexFailures(parts);
  const form = renderFilterForm('/nights', filters, [
    renderSelectFilter(filters, 'outcome', OUTCOMES),
    renderSelectFilter(filters, 'anomaly', listing.listAnomalies()),
    renderSelectFilter(filters, 'system', runs.flatMap(listSystemLabels).sort()),
  ]);
  const emptyMessage =
    runs.length > 0
      ? 'No nightly run matches these filters.'
      : html`No nightly runs yet: run <code>npx ordeal nightly</code> with this results folder.`;
  const results =
    matching.length === 0
      ? renderParagraph(emptyMessage)
      : [
          renderOutcomeStrip(matching.filter((run) => !isRunning(run)).map(toStripCell), formatNightlyRunPath),
          renderTable('Nightly runs', COLUMNS, matching.map((run) => renderRow(run, failures)).reverse()),
        ];
  return {
    title: 'Nightly runs',
    navigationPath: '/nights',
    body: html`<h1>Nightly runs</h1>${form}${results}`,
    status: filters.status,
  };
}

export const listSystemLabels = (run: NightlyRun): string[] =>
  systemsOf(run).flatMap(
    (system) =>
      formatSystemLabel(system, run.items.find((item) => item.system === system && item.systemName)?.systemName) ?? [],
  );

function renderRow(run: NightlyRun, failures: ReadonlyMap<string, TrackedFailure>): Content[] {
  const titles = groupFailures(run, []).map((failure) => [
    truncate(capitalize(describeFailure(failure).title), 80),
    renderFailureState(failures.get(failure.fingerprint.id)?.state),
  ]);
  const omittedNote = titles.length > FAILURES_NAMED ? `and ${titles.length - FAILURES_NAMED} more` : null;
  return [
    renderOutcome(isRunning(run) ? null : toStripCell(run).outcome, 'running'),
    [renderNightlyRunLink(run.id), run.interrupted ? html` <small>interrupted</small>` : null],
    renderList([...titles.slice(0, FAILURES_NAMED), omittedNote], 'plain') ?? '–',
    listSystemLabels(run).join(', ') || '–',
    truncate(run.commit ?? '–', 20),
    renderTimestamp(run.startedAt),
  ];
}

export function renderNightlyRunPage({ parts }: TrialService, id: string): Page {
  const { run, earlier } = parts.nightlyRuns.getWithEarlier(id);
  const failures = indexFailures(parts);
  const body = renderNightlyBody(buildCurrentPage(run, earlier, failures), buildNightlyLinks(parts.listing, failures));
  return { title: `Nightly run of ${id}`, navigationPath: '/nights', body };
}

/** Does not call a failure closed that has come back since. */
export function buildCurrentPage(
  run: NightlyRun,
  earlier: readonly NightlyRun[],
  failures: ReadonlyMap<string, TrackedFailure>,
): NightlyPage {
  const page = buildNightlyPage(run, earlier);
  const closed = page.closed.filter(
    ({ fingerprint }) => (failures.get(fingerprint.id)?.state ?? 'closed') === 'closed',
  );
  return { ...page, closed };
}

export function buildNightlyLinks(listing: TrialListing, failures: ReadonlyMap<string, TrackedFailure>): NightlyLinks {
  // A nightly run's trials may be in another results folder, or deleted.
  const findStoredTrial = ({ trial }: NightlyItem): string | null => trial && (listing.findTrial(trial)?.id ?? null);
  return {
    report: (item) => findStoredTrial(item) && `/trials/${item.trial}`,
    // Renders the command that reproduces an item (one trial or hunt of the run). If its trial is stored here, the
    // command names its bundle: the trial as a downloadable file.
    renderRepro(item) {
      const { again: command, bundle } = item;
      const trial = findStoredTrial(item);
      const name = `repeat ${item.id}`;
      if (command === null) return null;
      if (trial === null || bundle === null)
        return renderCopyableCommand(buildItemReproCommand(DEFAULT_OUT, item) ?? command, name);
      const commandForDownload = command.replace(
        ordealCommand('repro', bundle),
        ordealCommand('repro', `${trial}.ordeal`),
      );
      const downloadInstruction = html`<a href="/api/v1/trials/${trial}/bundle" download>Download the bundle</a> into your project, then type:`;
      return html`${renderParagraph(downloadInstruction)}${renderCopyableCommand(commandForDownload, name)}`;
    },
    runUrl: formatNightlyRunPath,
    stateOf: (id) => failures.get(id)?.state ?? NOT_TRACKED,
    describeProgress,
  };
}
