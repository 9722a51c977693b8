/** The first page: what needs attention, what is running, and how the numbers change from night to night. */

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
import { ageOf } from '../badge.ts';
import { type Standing, standingOf, standingsOf } from '../standing.ts';
import type { TrialService } from '../trial-service.ts';
import { chartFigure, nightAddress, nightLink, outcome, type Page, trialLink } from './layout.ts';
import { jobTable } from './queue.ts';
import { trialTable } from './trial-table.ts';
import { NO_TRIALS } from './trials.ts';

const LATEST = 8;
const NOT_RUN_MAX = 10;
const TABLE_NIGHTS = 14;

export function overviewPage(trialService: TrialService): Page {
  const { nights, listing } = trialService.parts;
  const all = nights.all();
  const standings = standingsOf(trialService);
  const worst = standingOf(standings);
  const shown = all.find(({ id }) => id === worst.name);
  const current = all.filter(({ id }) => standings.some(({ name }) => name === id));
  const earlier = {
    gone: current.flatMap((night) => findGoneFailures(night, all)),
    untested: current.flatMap((night) => findOpenFailures(night, all)),
  };
  const body = html`${standing(worst, shown, listing)}
${standings.length < 2 ? null : systemTable(standings, listing)}
${attention(listing, current, all)}
${renderSkippedItems({ items: current.flatMap(({ items }) => items) }, NOT_RUN_MAX)}
${renderEarlierFailures(earlier)}
${now(trialService, all.at(-1))}
${latestTrials(listing)}
${trends(shown === undefined ? all : selectComparableRuns(shown, all), shown)}`;
  return { title: 'Overview', under: '/', body };
}

function standing(
  { system, outcome: of, at, name }: Standing,
  night: NightlyRun | undefined,
  listing: TrialListing,
): Markup {
  const verdict = (title: Content, more: Content = null): Markup =>
    html`<header class="verdict ${of ?? 'none'}"><div class="verdict-line">${outcome(of, 'no result')}</div><h1>${title}</h1>${more}</header>`;
  if (name === null || at === null) return verdict('No result yet from a run without planted bugs.');
  const ago = ageOf(Date.now() - at);
  if (night === undefined) {
    const anomaly = listing.line(name)?.anomaly ?? null;
    const title = [
      anomaly === null ? 'Latest' : `${anomaly} in the latest`,
      ' trial without a planted bug: ',
      trialLink(name),
      appendTestedSystem(`, ${ago}.`, system && describeTestedSystem({ system, name: listing.nameOfSystem(system) })),
    ];
    return verdict(title);
  }
  const commit = night.commit === null ? null : html`, commit <code>${night.commit}</code>`;
  const note = [
    nightLink(night.id),
    ` ended ${ago}`,
    system === null ? null : `, system ${formatSystemLabel(system, listing.nameOfSystem(system))}`,
    commit,
  ];
  return verdict(formatNightlyHeadline(night), [renderCanaryWarning(night), renderParagraph(note, 'note')]);
}

function systemTable(standings: readonly Standing[], listing: TrialListing): Markup | null {
  const tested = (what: Standing['what'], name: string): Content => {
    if (what === 'night') return nightLink(name);
    const anomaly = listing.line(name)?.anomaly ?? null;
    return [trialLink(name), anomaly && `: ${anomaly}`];
  };
  const rows = standings.map(({ system, what, outcome: of, at, name }) => [
    outcome(of, ''),
    formatSystemLabel(system, listing.nameOfSystem(system)) ?? '–',
    name === null ? '–' : tested(what, name),
    at === null ? '–' : ageOf(Date.now() - at),
  ]);
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'system', kind: 'head' },
    'last tested',
    'when',
  ] as const;
  return renderSection('Systems', renderTable('Standing of each system', columns, rows));
}

/** Lists the failures of each system's latest night. */
function attention(
  listing: TrialListing,
  current: readonly NightlyRun[],
  nights: readonly NightlyRun[],
): Markup | null {
  const row = (title: string, items: readonly NightlyItem[], memory: string): Content[] => {
    // The night's trials may be in a different store.
    const trial = items.find((item) => item.trial !== null && listing.line(item.trial) !== null)?.trial ?? null;
    return [
      outcome(items[0]?.outcome ?? null, ''),
      html`${truncate(title, 200)}<br><small>${truncate(items[0]?.sentence ?? '', 300)}</small>`,
      items.length,
      memory,
      trial === null ? '–' : trialLink(trial),
    ];
  };
  const rows = current
    .flatMap((night) => groupFailures(night, nights))
    .map(({ fingerprint, items, memory, expected }) => {
      const note = expected === null ? '' : `; ${describeExpected(expected)}`;
      return row(capitalize(failureTitle(fingerprint)), items, describeRecurrence(memory) + note);
    });
  // List interrupted items too. They have no fingerprint, but they keep the night from passing.
  for (const item of current.flatMap(({ items }) => selectCountedItems(items)))
    if (item.fingerprint === null && item.outcome !== null && item.outcome !== 'pass')
      rows.push(row(item.id, [item], '–'));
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

function now({ parts: { jobs } }: TrialService, latest: NightlyRun | undefined): Markup | null {
  const running = jobs.in('running');
  const waiting = jobs.count('waiting');
  return renderSection('Now', [
    latest?.endedAt === null && !latest.interrupted
      ? renderParagraph(html`<a href="${nightAddress(latest.id)}">${formatNightlyHeadline(latest)}</a>`)
      : null,
    running.length === 0
      ? renderParagraph(html`Nothing is running. <a href="/start">Start a trial</a>`)
      : jobTable(running),
    waiting === 0 ? null : renderParagraph(html`<a href="/queue">${pluralize(waiting, 'job')} waiting</a>`),
  ]);
}

function latestTrials(listing: TrialListing): Markup | null {
  const { trials, total } = listing.page({ foldsShrunk: true }, LATEST);
  const all = renderParagraph(html`<a href="/trials">All trials (${formatCount(total)})</a>`);
  return renderSection(
    'Latest trials',
    total === 0 ? renderParagraph(NO_TRIALS) : [trialTable(listing, trials, 'Latest trials'), all],
  );
}

/** The strip of nights, charts that the browser draws from embedded data, and a table of the same numbers. */
function trends(nights: readonly NightlyRun[], of: NightlyRun | undefined): Markup | null {
  // A trend needs at least two nights.
  if (nights.length < 2) return null;
  const marks = nights.map(toStripCell);
  const told = computeTrends(nights).filter(({ points }) => points.some(({ value }) => value !== null));
  const charts = told.map(({ name }, at) => chartFigure(name, html`data-trend="${at}"`, `${name}, night by night`));
  const rows = marks.map((mark, at) => [
    html`<a href="${nightAddress(mark.night)}">${mark.night}</a>`,
    outcome(mark.outcome, ''),
    mark.failures,
    ...told.map(({ unit, points }) => formatTrendValue(unit, points[at]?.value ?? null)),
  ]);
  const numbers = ['distinct failures', ...told.map(({ name }) => name)].map(
    (title) => ({ title, kind: 'number' }) as const,
  );
  const columns = [{ title: 'night', kind: 'head' }, { title: 'outcome', kind: 'bare' }, ...numbers] as const;
  const body = [
    of === undefined ? null : renderParagraph(`Nights of ${systemsOf(of).join(', ')}`, 'note'),
    renderOutcomeStrip(marks, nightAddress),
    html`<div class="charts js-only">${charts}</div><script type="application/json" id="trend-data">${escapeScriptJson(told)}</script>`,
    renderCollapsed('The last nights as a table', renderTable('Trends', columns, rows.slice(-TABLE_NIGHTS).reverse())),
  ];
  return renderSection('Trends', body, 'trends');
}
