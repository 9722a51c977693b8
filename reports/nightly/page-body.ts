/**
 * Renders the body of a nightly run's page, for its index file and for the service: the verdict, then what failed, then
 * a table for each kind of item. An item is one check of the run; `ITEM_SECTIONS` describes the kinds.
 */

import { WORST_FIRST } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { type Content, html, type Markup } from '../escape.ts';
import { renderOutcomeBadge } from '../outcome-badge.ts';
import {
  renderCollapsed,
  renderCopyableCommand,
  renderFacts,
  renderList,
  renderParagraph,
  renderSection,
  renderTable,
} from '../parts.ts';
import { appendTestedSystem, formatSystemLabel } from '../tested-system.ts';
import { formatDuration } from '../times.ts';
import { capitalize, formatCount, pluralize, truncate } from '../wording.ts';
import { renderCanaryWarning } from './canary-warning.ts';
import { buildBisectCommand, describeRange, HOW_TO_BISECT } from './commit-range.ts';
import { describeExpected, describeUnusedExpectations } from './expected.ts';
import {
  buildNightlyCommand,
  buildNightlySentences,
  HOW_TO_REPRODUCE,
  nightlyExitCodeOf,
  nightlyOutcomeOf,
  outcomeOfItem,
} from './outcome.ts';
import type { NightlyPage } from './page-data.ts';
import { renderSparkline } from './sparkline.ts';
import { renderOutcomeStrip } from './strip.ts';
import { describeTestedSystems, systemsOf } from './systems.ts';
import { describeRecurrence, type EarlierFailure, failureTitle, type NightlyFailure } from './trends.ts';

/** Links that differ between the index file and the service. Each is null if the reader cannot reach its target. */
export interface NightlyLinks {
  /** The address of an item's report. */
  report(item: NightlyItem): string | null;
  /** The address of a file among the run's results. */
  file?(path: string): string;
  /** Renders the command or control that reproduces a failed item. */
  renderRepro(item: NightlyItem): Markup | null;
  /** The address of another nightly run's page. */
  runUrl(id: string): string | null;
}

/** Maximum rows per table. Failures come first. */
const ROWS_MAX = 3000;
/** How many items a list holds. */
const ITEMS_MAX = 200;

const ITEM_SECTIONS = [
  { kind: 'replay', id: 'replays', title: 'Replays that failed', note: 'The trials of earlier failures, run again.' },
  {
    kind: 'canary',
    id: 'canaries',
    title: 'Checks that must fail (canaries)',
    note: 'These test the checker with planted bugs and faulty systems. If it misses one, don’t trust this night’s passes.',
  },
  { kind: 'trial', id: 'trials', title: 'Trials', note: '' },
  { kind: 'hunt', id: 'hunt', title: 'Hunt', note: 'Random trials, run in the remaining time.' },
  {
    kind: 'corpus',
    id: 'regressions',
    title: 'Regressions',
    note: 'Failures found earlier. Fixed bugs must stay fixed, and planted bugs must still be caught.',
  },
] as const;

export function renderNightlyBody(page: NightlyPage, links: NightlyLinks): Markup {
  const { night: run } = page;
  return html`${renderHeader(page)}
${renderFailures(page, links)}
${renderSkippedItems(run)}
${renderEarlierFailures(page)}
${renderSection('Expected, but not seen', renderList(describeUnusedExpectations(run)))}
${renderTrends(page, links)}
${ITEM_SECTIONS.map((kind) => renderItemTable(run, kind, links))}
${renderAbout(run)}`;
}

function renderHeader({ night: run, gaps }: NightlyPage): Markup {
  const outcome = nightlyOutcomeOf(run);
  const state = run.interrupted ? 'interrupted' : run.endedAt === null ? 'not ended' : null;
  const names = systemsOf(run).map((systemId) =>
    formatSystemLabel(systemId, run.items.findLast(({ system }) => system === systemId)?.systemName),
  );
  const tested = renderFacts(
    [
      ['System', truncate(names.join(', '), 200) || 'none'],
      ['Commit', run.commit && truncate(run.commit, 20)],
      ['Planted in every trial', run.bugs.join(', ')],
    ],
    'facts',
  );
  const notCovered =
    gaps.length === 0 ? null : html`<div class="not-covered"><b>Not covered</b>${renderList(gaps)}</div>`;
  const [result, ...extent] = buildNightlySentences(run);
  return html`<header class="verdict ${outcome}">
<div class="verdict-line">${renderOutcomeBadge(outcome)}${state && html`<span class="shape">${state}</span>`}<span class="brand">Ordeal nightly</span></div>
<h1>${appendTestedSystem(result, describeTestedSystems(run))}</h1>
${renderParagraph(extent, 'circumstances')}${notCovered}${renderCanaryWarning(run)}${tested}
</header>`;
}

function renderFailures({ night: run, failures }: NightlyPage, links: NightlyLinks): Markup | null {
  if (failures.length === 0) return null;
  const instructions = renderCollapsed('Where to run these commands', renderParagraph(HOW_TO_REPRODUCE));
  return renderSection(
    'What failed',
    [failures.map((failure) => renderFailure(run, failure, links)), instructions],
    'failures',
  );
}

function renderFailure(run: NightlyRun, failure: NightlyFailure, links: NightlyLinks): Markup {
  const { fingerprint, items, memory: recurrence, expected, aliases } = failure;
  const { id, outcome } = fingerprint;
  const [first = null, ...others] = items
    .slice(0, ITEMS_MAX)
    .map((item) => [
      renderParagraph([renderItemName(item, links.report(item)), ': ', truncate(item.sentence, 700)]),
      renderFileLinks(item, links),
      links.renderRepro(item),
    ]);
  return html`<article class="failure ${outcome}" id="failure-${id}">
<h3>${capitalize(failureTitle(fingerprint))}${recurrence.seenOn === 0 ? html` <span class="fresh">new</span>` : null}</h3>
<p class="note">${renderOutcomeBadge(outcome)} <span>${describeRecurrence(recurrence)}</span> <code>${id}</code></p>
${expected && renderParagraph(html`<b>${capitalize(describeExpected(expected))}</b>`)}
${aliases.length === 0 ? null : renderParagraph(`Also seen as: ${aliases.join('; ')}`, 'note')}
${first}${renderCommitRange(run, failure)}${renderCollapsed(`${formatCount(items.length - 1)} more with this failure`, renderList(others))}</article>`;
}

function renderFileLinks({ log, nodeFiles, original }: NightlyItem, { file }: NightlyLinks): Markup | null {
  const named = Object.entries({ 'Whole log': log, 'Nodes’ files': nodeFiles, 'Report before shrinking': original });
  const links = named.map(([name, path]) => (path && file ? html`<a href="${file(path)}">${name}</a>` : null));
  return renderParagraph(links, 'note');
}

function renderCommitRange(run: NightlyRun, failure: NightlyFailure): Content {
  if (failure.range === null) return null;
  const bisect = buildBisectCommand(run, failure);
  const bisectHelp = bisect && [
    renderCopyableCommand(bisect, `bisect ${failure.fingerprint.id}`),
    renderParagraph(HOW_TO_BISECT, 'note'),
  ];
  return [
    renderParagraph(`It ${describeRange(failure.range)}.${bisect === null ? '' : ' To find the commit:'}`),
    bisectHelp,
  ];
}

/** Planned items that did not run, each with its reason. */
export function renderSkippedItems({ items }: Pick<NightlyRun, 'items'>, max = ITEMS_MAX): Markup | null {
  const skipped = items.filter(({ state }) => state === 'not-run');
  const lines = skipped
    .slice(0, max)
    .map((item) => [renderItemName(item, null), ': ', truncate(item.sentence.replace(/^not run: /, ''), 300)]);
  return renderSection(
    'Not run',
    renderList([...lines, skipped.length > max ? `and ${formatCount(skipped.length - max)} more` : null]),
  );
}

export function renderEarlierFailures({ untested: unresolved, gone }: Pick<NightlyPage, 'untested' | 'gone'>): Content {
  const renderLine = ({ fingerprint, last: lastSeenDate, seenOn: failedRunCount, replay }: EarlierFailure): Content => [
    `${truncate(failureTitle(fingerprint), 300)}: seen on ${pluralize(failedRunCount, 'night')}, most recently on ${lastSeenDate} `,
    html`<code>${fingerprint.id}</code>`,
    replay === undefined ? null : html`<br>${capitalize(replay)}.`,
  ];
  return [
    renderSection('Failed earlier, still open', renderList(unresolved.map(renderLine))),
    renderSection('No longer failing', renderList(gone.map(renderLine))),
  ];
}

function renderTrends({ strip: recentOutcomes, trends }: NightlyPage, links: NightlyLinks): Markup | null {
  if (recentOutcomes.length < 2) return null;
  const measured = trends.filter(({ points }) => points.some(({ value }) => value !== null));
  return renderSection(
    'Trends',
    [
      renderOutcomeStrip(recentOutcomes, links.runUrl),
      html`<div class="trends">${measured.map(renderSparkline)}</div>`,
    ],
    'trends',
  );
}

function renderItemTable(
  run: NightlyRun,
  { kind, id, title, note }: (typeof ITEM_SECTIONS)[number],
  links: NightlyLinks,
): Markup | null {
  const items = run.items.filter((item) => item.kind === kind);
  if (items.length === 0) return null;
  const rank = (item: NightlyItem): number => WORST_FIRST.indexOf(outcomeOfItem(item));
  const measures = MEASURE_COLUMNS.filter(({ format }) => items.some((item) => format(item) !== null));
  const rows = items
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, ROWS_MAX)
    .map((item) => [
      renderItemOutcome(item),
      [renderItemName(item, links.report(item)), renderItemNote(item)],
      ...measures.map(({ format }) => format(item) ?? '–'),
    ]);
  const columns = [
    { title: 'outcome', kind: 'bare' },
    { title: 'what', kind: 'head' },
    ...measures.map(({ name }) => ({ title: name, kind: 'number' }) as const),
  ] as const;
  const body = [
    renderParagraph(note, 'note'),
    html`<div class="items">${renderTable(`${title} as a table`, columns, rows)}</div>`,
    items.length > ROWS_MAX
      ? renderParagraph(`and ${formatCount(items.length - ROWS_MAX)} more, all in result.json`)
      : null,
  ];
  return renderSection(html`${title} <span class="count">${items.length}</span>`, body, id);
}

/** The note below an item's name. For a failure it only links to the full description further up the page. */
function renderItemNote({ fingerprint, state, kind, outcome, sentence }: NightlyItem): Markup | null {
  if (fingerprint !== null)
    return html`<span class="said"><a href="#failure-${fingerprint.id}">${truncate(capitalize(failureTitle(fingerprint)), 60)}</a></span>`;
  if (state !== 'done' || (outcome === 'pass' && kind === 'trial')) return null;
  return html`<span class="said">${truncate(sentence, kind === 'hunt' ? 1500 : 260)}</span>`;
}

interface MeasureColumn {
  readonly name: string;
  readonly format: (item: NightlyItem) => string | null;
}

const formatOptional = (value: number | null, format: (value: number) => string): string | null =>
  value === null ? null : format(value);

const MEASURE_COLUMNS: readonly MeasureColumn[] = [
  {
    name: 'operations',
    format: ({ measures }) => (measures.operations === 0 ? null : formatCount(measures.operations)),
  },
  {
    name: 'faults with effect',
    format: ({ measures: { faults, faultsBit: effective } }) => (faults === 0 ? null : `${effective} of ${faults}`),
  },
  { name: 'p50', format: ({ measures }) => formatOptional(measures.p50Ns, formatDuration) },
  { name: 'p99', format: ({ measures }) => formatOptional(measures.p99Ns, formatDuration) },
  { name: 'recovery', format: ({ measures }) => formatOptional(measures.recoveryNs, formatDuration) },
  { name: 'checker', format: ({ measures }) => formatOptional(measures.checkMs, (ms) => formatDuration(ms * 1e6)) },
  {
    name: 'seeds',
    format: ({ measures, kind }) => (measures.seeds === 0 || kind === 'trial' ? null : formatCount(measures.seeds)),
  },
  {
    name: 'caught after',
    format: ({ measures }) => formatOptional(measures.detectedMs, (ms) => formatDuration(ms * 1e6)),
  },
  { name: 'took', format: ({ wallMs }) => formatOptional(wallMs, (ms) => formatDuration(ms * 1e6)) },
];

/** The item's outcome as a coloured icon and word. */
function renderItemOutcome(item: NightlyItem): Markup {
  if (item.outcome === null)
    return html`<span class="waiting">${item.state === 'running' ? 'running' : 'not run'}</span>`;
  return html`<span class="sign ${item.outcome}">${renderOutcomeBadge(item.outcome)}</span>`;
}

function renderItemName({ id, shard }: NightlyItem, address: string | null): Content {
  const name = id.replace(/^(trial|canary|corpus)\//, '');
  return [address === null ? name : html`<a href="${address}">${name}</a>`, shard === null ? '' : ` (shard ${shard})`];
}

function renderAbout(run: NightlyRun): Markup | null {
  const total = (name: 'operations' | 'seeds'): string =>
    formatCount(run.items.reduce((sum, { measures }) => sum + measures[name], 0));
  const instructions = `To run this night again, type this in the project where it ran${run.commit === null ? '' : ', at the same commit'}:`;
  return renderSection('About this night', [
    renderFacts(
      [
        ['Began', `${new Date(run.startedAt).toISOString().slice(0, 19)}Z`],
        ['Took', run.endedAt && formatDuration((run.endedAt - run.startedAt) * 1e6)],
        ['Budget', formatDuration(run.budgetMs * 1e6)],
        ['Operations judged', total('operations')],
        ['Seeds', total('seeds')],
        ['Plan', run.plan],
        ['Host', truncate(run.host, 40)],
        ['Exit code', nightlyExitCodeOf(run)],
      ],
      'facts',
    ),
    renderParagraph(instructions),
    renderCopyableCommand(buildNightlyCommand(run), 'run this night again'),
    renderParagraph(
      'Simulated trials repeat exactly. Trials on real processes get the same faults at the same times but can end differently.',
      'note',
    ),
  ]);
}
