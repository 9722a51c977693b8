/**
 * The service's home page: each system's standing (the outcome of its latest nightly run, or else trial), the failures
 * that need attention, the running jobs, and trends over nightly runs.
 */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { type Content, escapeScriptJson, html, type Markup } from '../../reports/escape.ts';
import { renderCanaryWarning } from '../../reports/nightly/canary-warning.ts';
import { describeExpected } from '../../reports/nightly/expected.ts';
import { selectCountedItems } from '../../reports/nightly/outcome.ts';
import { renderEarlierFailures, renderSkippedItems } from '../../reports/nightly/page-body.ts';
import { renderOutcomeStrip } from '../../reports/nightly/strip.ts';
import { formatNightlyHeadline, selectComparableRuns, systemsOf } from '../../reports/nightly/systems.ts';
import {
  computeTrends,
  describeRecurrence,
  failureTitle,
  findGoneFailures,
  findOpenFailures,
  formatTrendValue,
  groupFailures,
  toStripCell,
} from '../../reports/nightly/trends.ts';
import { renderCollapsed, renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { appendTestedSystem, describeTestedSystem, formatSystemLabel } from '../../reports/tested-system.ts';
import { capitalize, formatCount, pluralize, truncate } from '../../reports/wording.ts';
import { formatAge } from '../badge.ts';
import { listStandings, type Standing, selectStanding } from '../standing.ts';
import type { TrialService } from '../trial-service.ts';
import {
  formatNightlyRunPath,
  type Page,
  renderChartFigure,
  renderNightlyRunLink,
  renderOutcome,
  renderTrialLink,
} from './layout.ts';
import { renderJobTable } from './queue.ts';
import { renderTrialTable } from './trial-table.ts';
import { NO_TRIALS } from './trials.ts';

const LATEST_TRIALS_SHOWN = 8;
const SKIPPED_ITEMS_MAX = 10;
const TREND_TABLE_ROWS = 14;

export function renderOverviewPage(trialService: TrialService): Page {
  const { nightlyRuns, listing } = trialService.parts;
  const runs = nightlyRuns.listRecent();
  const standings = listStandings(trialService);
  const worst = selectStanding(standings);
  const worstRun = runs.find(({ id }) => id === worst.name);
  const latestRuns = runs.filter(({ id }) => standings.some(({ name }) => name === id));
  const earlierFailures = {
    gone: latestRuns.flatMap((run) => findGoneFailures(run, runs)),
    untested: latestRuns.flatMap((run) => findOpenFailures(run, runs)),
  };
  const body = html`${renderStanding(worst, worstRun, listing)}
${standings.length < 2 ? null : renderSystemTable(standings, listing)}
${renderCurrentFailures(listing, latestRuns, runs)}
${renderSkippedItems({ items: latestRuns.flatMap(({ items }) => items) }, SKIPPED_ITEMS_MAX)}
${renderEarlierFailures(earlierFailures)}
${renderActivity(trialService, runs.at(-1))}
${renderLatestTrials(listing)}
${renderTrends(worstRun === undefined ? runs : selectComparableRuns(worstRun, runs), worstRun)}`;
  return { title: 'Overview', navigationPath: '/', body };
}

function renderStanding(
  { system, outcome, at, name }: Standing,
  run: NightlyRun | undefined,
  listing: TrialListing,
): Markup {
  const renderHeader = (title: Content, details: Content = null): Markup =>
    html`<header class="verdict ${outcome ?? 'none'}"><div class="verdict-line">${renderOutcome(outcome, 'no result')}</div><h1>${title}</h1>${details}</header>`;
  if (name === null || at === null) return renderHeader('No result yet from a run without planted bugs.');
  const ago = formatAge(Date.now() - at);
  if (run === undefined) {
    const anomaly = listing.findTrial(name)?.anomaly ?? null;
    const title = [
      anomaly === null ? 'Latest' : `${anomaly} in the latest`,
      ' trial without a planted bug: ',
      renderTrialLink(name),
      appendTestedSystem(`, ${ago}.`, system && describeTestedSystem({ system, name: listing.nameOfSystem(system) })),
    ];
    return renderHeader(title);
  }
  const commit = run.commit === null ? null : html`, commit <code>${run.commit}</code>`;
  const note = [
    renderNightlyRunLink(run.id),
    ` ended ${ago}`,
    system === null ? null : `, system ${formatSystemLabel(system, listing.nameOfSystem(system))}`,
    commit,
  ];
  return renderHeader(formatNightlyHeadline(run), [renderCanaryWarning(run), renderParagraph(note, 'note')]);
}

function renderSystemTable(standings: readonly Standing[], listing: TrialListing): Markup | null {
  const renderLastTested = (runKind: Standing['what'], name: string): Content => {
    if (runKind === 'night') return renderNightlyRunLink(name);
    const anomaly = listing.findTrial(name)?.anomaly ?? null;
    return [renderTrialLink(name), anomaly && `: ${anomaly}`];
  };
  const rows = standings.map(({ system, what: runKind, outcome, at, name }) => [
    renderOutcome(outcome, ''),
    formatSystemLabel(system, listing.nameOfSystem(system)) ?? '–',
    name === null ? '–' : renderLastTested(runKind, name),
    at === null ? '–' : formatAge(Date.now() - at),
  ]);
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'system', kind: 'head' },
    'last tested',
    'when',
  ] as const;
  return renderSection('Systems', renderTable('Standing of each system', columns, rows));
}

/** Lists the failures of each system's latest nightly run. */
function renderCurrentFailures(
  listing: TrialListing,
  latestRuns: readonly NightlyRun[],
  nightlyRuns: readonly NightlyRun[],
): Markup | null {
  const renderRow = (title: string, items: readonly NightlyItem[], recurrence: string): Content[] => {
    // The run's trials may be in a different results folder.
    const trial = items.find((item) => item.trial !== null && listing.findTrial(item.trial) !== null)?.trial ?? null;
    return [
      renderOutcome(items[0]?.outcome ?? null, ''),
      html`${truncate(title, 200)}<br><small>${truncate(items[0]?.sentence ?? '', 300)}</small>`,
      items.length,
      recurrence,
      trial === null ? '–' : renderTrialLink(trial),
    ];
  };
  const rows = latestRuns
    .flatMap((run) => groupFailures(run, nightlyRuns))
    .map(({ fingerprint, items, memory: recurrence, expected }) => {
      const note = expected === null ? '' : `; ${describeExpected(expected)}`;
      return renderRow(capitalize(failureTitle(fingerprint)), items, describeRecurrence(recurrence) + note);
    });
  // List interrupted items too. They have no fingerprint, but they keep the nightly run from passing.
  for (const item of latestRuns.flatMap(({ items }) => selectCountedItems(items)))
    if (item.fingerprint === null && item.outcome !== null && item.outcome !== 'pass')
      rows.push(renderRow(item.id, [item], '–'));
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'failure', kind: 'head' },
    { title: 'times', kind: 'number' },
    'seen before',
    'trial',
  ] as const;
  return rows.length === 0
    ? null
    : renderSection('Needs attention', renderTable('Failures of the night', columns, rows));
}

function renderActivity({ parts: { jobs } }: TrialService, latest: NightlyRun | undefined): Markup | null {
  const running = jobs.listByState('running');
  const waiting = jobs.count('waiting');
  return renderSection('Now', [
    latest?.endedAt === null && !latest.interrupted
      ? renderParagraph(html`<a href="${formatNightlyRunPath(latest.id)}">${formatNightlyHeadline(latest)}</a>`)
      : null,
    running.length === 0
      ? renderParagraph(html`Nothing is running. <a href="/start">Start a trial</a>`)
      : renderJobTable(running),
    waiting === 0 ? null : renderParagraph(html`<a href="/queue">${pluralize(waiting, 'job')} waiting</a>`),
  ]);
}

function renderLatestTrials(listing: TrialListing): Markup | null {
  const { trials, total } = listing.page({ omitsShrunkCopies: true }, LATEST_TRIALS_SHOWN);
  const allTrialsLink = renderParagraph(html`<a href="/trials">All trials (${formatCount(total)})</a>`);
  return renderSection(
    'Latest trials',
    total === 0 ? renderParagraph(NO_TRIALS) : [renderTrialTable(listing, trials, 'Latest trials'), allTrialsLink],
  );
}

/**
 * Renders a strip of nightly outcomes, charts that the browser draws from embedded data, and the same numbers as a
 * table.
 */
function renderTrends(nightlyRuns: readonly NightlyRun[], referenceRun: NightlyRun | undefined): Markup | null {
  // A trend needs at least two runs.
  if (nightlyRuns.length < 2) return null;
  const cells = nightlyRuns.map(toStripCell);
  const trends = computeTrends(nightlyRuns).filter(({ points }) => points.some(({ value }) => value !== null));
  const charts = trends.map(({ name }, index) =>
    renderChartFigure(name, html`data-trend="${index}"`, `${name}, night by night`),
  );
  const rows = cells.map((cell, index) => [
    html`<a href="${formatNightlyRunPath(cell.night)}">${cell.night}</a>`,
    renderOutcome(cell.outcome, ''),
    cell.failures,
    ...trends.map(({ unit, points }) => formatTrendValue(unit, points[index]?.value ?? null)),
  ]);
  const numberColumns = ['distinct failures', ...trends.map(({ name }) => name)].map(
    (title) => ({ title, kind: 'number' }) as const,
  );
  const columns = [{ title: 'night', kind: 'head' }, { title: 'outcome', kind: 'bare' }, ...numberColumns] as const;
  const body = [
    referenceRun === undefined ? null : renderParagraph(`Nights of ${systemsOf(referenceRun).join(', ')}`, 'note'),
    renderOutcomeStrip(cells, formatNightlyRunPath),
    html`<div class="charts js-only">${charts}</div><script type="application/json" id="trend-data">${escapeScriptJson(trends)}</script>`,
    renderCollapsed(
      'The last nights as a table',
      renderTable('Trends', columns, rows.slice(-TREND_TABLE_ROWS).reverse()),
    ),
  ];
  return renderSection('Trends', body, 'trends');
}
