/**
 * The service's home page: each system's standing (the outcome of its latest nightly run, or else trial), the failures
 * that need attention, the running jobs, and trends over nightly runs.
 */

import type { NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialListing } from '../../history/store/trial-listing.ts';
import { type Content, escapeScriptJson, html, type Markup } from '../../reports/escape.ts';
import { renderNightlyBanner, renderNotesAndFailures } from '../../reports/nightly/banner.ts';
import { formatNightlyHeadline } from '../../reports/nightly/sentence.ts';
import { renderOutcomeStrip } from '../../reports/nightly/strip.ts';
import { selectComparableRuns } from '../../reports/nightly/systems.ts';
import { computeTrends, formatTrendValue, isExcused, toStripCell } from '../../reports/nightly/trends.ts';
import { renderCollapsed, renderList, renderParagraph, renderSection, renderTable } from '../../reports/parts.ts';
import { describeTestedSystem, formatSystemLabel } from '../../reports/tested-system.ts';
import { formatCount, pluralize } from '../../runtime/text.ts';
import { formatAge } from '../badge.ts';
import { indexFailures, selectOpenFailures, type TrackedFailure } from '../failures.ts';
import { describeProgress, isRunning } from '../nightly-runs.ts';
import { listStandings, type Standing, selectStanding } from '../standing.ts';
import type { TrialService } from '../trial-service.ts';
import { formatFailureName, renderFailureLink } from './failures.ts';
import {
  formatNightlyRunPath,
  type Page,
  renderChartFigure,
  renderFailureState,
  renderNightlyRunLink,
  renderOutcome,
  renderTrialLink,
} from './layout.ts';
import { buildCurrentPage, buildNightlyLinks, listSystemLabels } from './nightly-runs.ts';
import { renderJobTable } from './queue.ts';
import { renderTrialTable } from './trial-table.ts';
import { NO_TRIALS } from './trials.ts';

const LATEST_TRIALS_SHOWN = 8;
const TREND_TABLE_ROWS = 14;
/** These show that the store got slower. The other trends describe the test, so only the table has them. */
const CHARTED_TRENDS = ['recovery time', 'p99 latency'];

export function renderOverviewPage(trialService: TrialService): Page {
  const { nightlyRuns, listing } = trialService.parts;
  const { running = [], runs = [] } = Object.groupBy(nightlyRuns.listRecent(), (run) =>
    isRunning(run) ? 'running' : 'runs',
  );
  const failures = indexFailures(trialService.parts);
  const standings = listStandings(trialService, failures);
  const worst = selectStanding(standings);
  const links = buildNightlyLinks(listing, failures);
  const pages = runs.flatMap((run, index) =>
    standings.some(({ night }) => night?.id === run.id) ? buildCurrentPage(run, runs.slice(0, index), failures) : [],
  );
  const worstPage = pages.find(({ run }) => worst.what === 'night' && run.id === worst.name);
  const worstFailure = worst.what === 'failure' ? failures.get(worst.name ?? '') : undefined;
  const shown = pages.flatMap((page) => page.failures).filter((failure) => !isExcused(failure));
  const otherFailures = selectOpenFailures(failures).filter(
    (failure) => failure !== worstFailure && !shown.some(({ fingerprint }) => fingerprint.id === failure.id),
  );
  const body = html`${worstPage === undefined ? renderBanner(worst, listing, worstFailure) : renderNightlyBanner(worstPage, links, renderOrigin(worstPage.run))}
${renderSection('Open failures', renderList(otherFailures.map(renderOpenFailure), 'plain'))}
${standings.length < 2 ? null : renderSystemTable(standings, listing, failures)}
${pages.map((page) => (page === worstPage ? null : renderSection(formatNightlyHeadline(page.run), renderNotesAndFailures(page, links))))}
${renderActivity(trialService, running)}
${renderLatestTrials(trialService)}
${renderTrends(worst.night === undefined ? runs : selectComparableRuns(worst.night, runs), worst.night)}`;
  return { title: 'Overview', navigationPath: '/', body };
}

const renderOrigin = ({ id, startedAt, endedAt }: NightlyRun): Markup =>
  html`<a href="${formatNightlyRunPath(id)}">All results</a> · ${formatAge(Date.now() - (endedAt ?? startedAt))}`;

const renderOpenFailure = (failure: TrackedFailure): Markup =>
  html`${renderFailureLink(failure)}${renderFailureState(failure.state)} <small>last seen ${formatAge(Date.now() - failure.lastSeenAt)}</small>`;

/** The banner for a standing that does not come from a nightly run. */
function renderBanner(
  { system, outcome, at, name }: Standing,
  listing: TrialListing,
  failure?: TrackedFailure,
): Markup {
  const renderHeader = (title: string, note: Content = null): Markup =>
    html`<header class="verdict ${outcome ?? 'none'}"><div class="verdict-line">${renderOutcome(outcome, 'no result')}</div><h1>${title}</h1>${renderParagraph(note)}</header>`;
  if (name === null || at === null) return renderHeader('No result yet from a run without planted bugs.');
  if (failure !== undefined)
    return renderHeader(`A failure is open: ${formatFailureName(failure)}.`, [
      failure.finding.headline,
      html`<br>`,
      renderOpenFailure(failure),
    ]);
  const tested = system === null ? '' : ` of ${describeTestedSystem({ system, name: listing.nameOfSystem(system) })}`;
  const title = `Latest trial${tested} without a planted bug: ${listing.findTrial(name)?.anomaly ?? outcome}.`;
  return renderHeader(title, [renderTrialLink(name), `, ${formatAge(Date.now() - at)}`]);
}

function renderSystemTable(
  standings: readonly Standing[],
  listing: TrialListing,
  failures: ReadonlyMap<string, TrackedFailure>,
): Markup | null {
  const renderLastTested = (runKind: Standing['what'], name: string): Content => {
    const failure = failures.get(name);
    if (failure !== undefined) return [renderFailureLink(failure), renderFailureState(failure.state)];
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
  const columns = [{ title: 'outcome', kind: 'bare' }, { title: 'system', kind: 'head' }, 'based on', 'when'] as const;
  return renderSection('Systems', renderTable('State of each system', columns, rows));
}

function renderActivity(trialService: TrialService, nightlyRuns: readonly NightlyRun[]): Markup | null {
  const { jobs } = trialService.parts;
  const running = jobs.listByState('running');
  const waiting = jobs.count('waiting');
  return renderSection('Now', [
    nightlyRuns.map((run) =>
      renderParagraph(html`<a href="${formatNightlyRunPath(run.id)}">${describeProgress(run)}</a>`),
    ),
    running.length === 0 ? null : renderJobTable(trialService, running),
    running.length + nightlyRuns.length > 0
      ? null
      : renderParagraph(html`Nothing is running. <a href="/start">Start a trial</a>`),
    waiting === 0 ? null : renderParagraph(html`<a href="/queue">${pluralize(waiting, 'job')} waiting</a>`),
  ]);
}

function renderLatestTrials(trialService: TrialService): Markup | null {
  const { trials, total } = trialService.parts.listing.page({ omitsShrunkCopies: true }, LATEST_TRIALS_SHOWN);
  const allTrialsLink = renderParagraph(html`<a href="/trials">All trials (${formatCount(total)})</a>`);
  return renderSection(
    'Latest trials',
    total === 0 ? renderParagraph(NO_TRIALS) : [renderTrialTable(trialService, trials, 'Latest trials'), allTrialsLink],
  );
}

/**
 * Renders a strip of nightly outcomes, charts that the browser draws from embedded data, and all trends as a table.
 */
function renderTrends(nightlyRuns: readonly NightlyRun[], referenceRun: NightlyRun | undefined): Markup | null {
  // A trend needs at least two runs.
  if (nightlyRuns.length < 2) return null;
  const cells = nightlyRuns.map(toStripCell);
  const trends = computeTrends(nightlyRuns).filter(({ points }) => points.some(({ value }) => value !== null));
  const charted = trends.filter(
    ({ name, points }) => CHARTED_TRENDS.includes(name) && points.filter(({ value }) => value !== null).length > 1,
  );
  const charts = charted.map(({ name }, index) =>
    renderChartFigure(name, html`data-trend="${index}"`, `${name}, run by run`),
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
  const columns = [
    { title: 'nightly run', kind: 'head' },
    { title: 'outcome', kind: 'bare' },
    ...numberColumns,
  ] as const;
  const body = [
    referenceRun === undefined
      ? null
      : renderParagraph(`Nightly runs of ${listSystemLabels(referenceRun).join(', ')}`, 'note'),
    renderOutcomeStrip(cells, formatNightlyRunPath),
    html`<div class="charts js-only">${charts}</div><script type="application/json" id="trend-data">${escapeScriptJson(charted)}</script>`,
    renderCollapsed(
      'The last nightly runs as a table',
      renderTable('Trends', columns, rows.slice(-TREND_TABLE_ROWS).reverse()),
    ),
  ];
  return renderSection('Trends', body, 'trends');
}
