/** The /nights pages: the list of nightly runs, and the details of one. */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { OUTCOMES } from '../../history/trial-records.ts';
import { type Content, html } from '../../reports/escape.ts';
import { type NightlyLinks, renderNightlyBody } from '../../reports/nightly/page-body.ts';
import { buildNightlyPage } from '../../reports/nightly/page-data.ts';
import { renderOutcomeStrip } from '../../reports/nightly/strip.ts';
import { systemsOf } from '../../reports/nightly/systems.ts';
import { failureTitle, groupFailures, toStripCell } from '../../reports/nightly/trends.ts';
import { renderCopyableCommand, renderList, renderParagraph, renderTable } from '../../reports/parts.ts';
import { capitalize, truncate } from '../../reports/wording.ts';
import { ordealCommand } from '../../runtime/shell-quoting.ts';
import { nightlyRunFilterFields } from '../api/nightly-runs.ts';
import { filterNightlyRuns } from '../nightly-runs.ts';
import type { TrialService } from '../trial-service.ts';
import { parseQuery, renderFilterForm, renderSelectFilter } from './filters.ts';
import { formatNightlyRunPath, type Page, renderNightlyRunLink, renderOutcome, renderTimestamp } from './layout.ts';

const FAILURES_NAMED = 4;
const COLUMNS = [
  { title: 'outcome', kind: 'bare' },
  { title: 'night', kind: 'head' },
  'failures',
  'system',
  'commit',
  { title: 'started (UTC)', kind: 'number' },
] as const;

export function renderNightlyRunsPage({ parts: { nightlyRuns, listing } }: TrialService, query: object): Page {
  const { values, texts } = parseQuery(nightlyRunFilterFields, query);
  const runs = nightlyRuns.listRecent();
  const matching = filterNightlyRuns(runs, values);
  const filters = renderFilterForm('/nights', texts, [
    renderSelectFilter(texts, 'outcome', OUTCOMES),
    renderSelectFilter(texts, 'anomaly', listing.valuesOf('anomaly')),
    renderSelectFilter(texts, 'system', [...new Set(runs.flatMap(systemsOf))].sort()),
  ]);
  const emptyMessage =
    runs.length > 0
      ? 'No night matches these filters.'
      : html`No nights yet: run <code>npx ordeal nightly</code> with this results folder.`;
  const results =
    matching.length === 0
      ? renderParagraph(emptyMessage)
      : [
          renderOutcomeStrip(matching.map(toStripCell), formatNightlyRunPath),
          renderTable('Nights', COLUMNS, matching.map(renderRow).reverse()),
        ];
  return { title: 'Nights', navigationPath: '/nights', body: html`<h1>Nights</h1>${filters}${results}` };
}

function renderRow(run: NightlyRun): Content[] {
  const titles = groupFailures(run, []).map(({ fingerprint }) => truncate(capitalize(failureTitle(fingerprint)), 80));
  const omittedNote = titles.length > FAILURES_NAMED ? `and ${titles.length - FAILURES_NAMED} more` : null;
  return [
    run.endedAt === null ? renderOutcome(null, 'not ended') : renderOutcome(toStripCell(run).outcome, ''),
    renderNightlyRunLink(run.id),
    renderList([...titles.slice(0, FAILURES_NAMED), omittedNote], 'plain') ?? '–',
    systemsOf(run).join(', ') || '–',
    truncate(run.commit ?? '–', 20),
    renderTimestamp(run.startedAt),
  ];
}

export function renderNightlyRunPage({ parts: { nightlyRuns, listing } }: TrialService, id: string): Page {
  const { run, earlier } = nightlyRuns.getWithEarlier(id);
  // A nightly run's trials may be in another results folder, or deleted.
  const findStoredTrial = ({ trial }: NightlyItem): string | null => trial && (listing.findTrial(trial)?.id ?? null);
  const links: NightlyLinks = {
    report: (item) => findStoredTrial(item) && `/trials/${item.trial}`,
    // Renders the command that reproduces an item (one trial or hunt of the run). If its trial is stored here, the
    // command names its bundle: the trial as a downloadable file.
    renderRepro(item) {
      const { again: command, bundle } = item;
      const trial = findStoredTrial(item);
      const name = `repeat ${item.id}`;
      if (command === null) return null;
      if (trial === null || bundle === null) return renderCopyableCommand(command, name);
      const commandForDownload = command.replace(
        ordealCommand('repro', bundle),
        ordealCommand('repro', `${trial}.ordeal`),
      );
      const downloadInstruction = html`<a href="/api/v1/trials/${trial}/bundle" download>Download the bundle</a> into your project, then type:`;
      return html`${renderParagraph(downloadInstruction)}${renderCopyableCommand(commandForDownload, name)}`;
    },
    runUrl: formatNightlyRunPath,
  };
  return {
    title: `Night of ${id}`,
    navigationPath: '/nights',
    body: renderNightlyBody(buildNightlyPage(run, earlier), links),
  };
}
