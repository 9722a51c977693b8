/**
 * Renders the body of a nightly run's page, for its index file and for the service: the banner, the trends, and a
 * folded table for each kind of item. An item is one check of the run; `ITEM_SECTIONS` describes the kinds.
 */

import { WORST_FIRST } from '../../history/outcome.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { formatCount, truncate } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { renderOutcomeBadge } from '../outcome-badge.ts';
import {
  renderCollapsed,
  renderCopyableCommand,
  renderFacts,
  renderParagraph,
  renderSection,
  renderTable,
} from '../parts.ts';
import { formatDuration } from '../times.ts';
import { type NightlyLinks, renderFailure, renderItemName, renderNightlyBanner } from './banner.ts';
import { describeFailure } from './failure-text.ts';
import { buildNightlyCommand, HOW_TO_REPRODUCE, nightlyExitCodeOf, outcomeOfItem } from './outcome.ts';
import { outlineFailure } from './outline.ts';
import type { NightlyPage } from './page-data.ts';
import { renderSparkline } from './sparkline.ts';
import { renderOutcomeStrip } from './strip.ts';
import { isExcused } from './trends.ts';

/** Maximum rows per table. Failures come first. */
const ROWS_MAX = 3000;

const ITEM_SECTIONS = [
  {
    kind: 'replay',
    id: 'replays',
    title: 'Earlier failures',
    note: 'Their replays failed, or have not yet shown a fix.',
  },
  {
    kind: 'canary',
    id: 'canaries',
    title: 'Items that must fail (canaries)',
    note: 'These test the checker with planted bugs and faulty systems. If it misses one, don’t trust this run’s passes.',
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
  const { run, failures } = page;
  const excused = failures.filter(isExcused).map((failure) => renderFailure(outlineFailure(failure), links));
  return html`${renderNightlyBanner(page, links, 'Ordeal')}
<div class="run-details">
${failures.length === 0 ? null : renderCollapsed('Where to run these commands', renderParagraph(HOW_TO_REPRODUCE))}
${renderCollapsed(`Expected failures (${excused.length})`, excused)}
${ITEM_SECTIONS.map((kind) => renderItemTable(run, kind, links))}
${renderAbout(run)}
</div>
${renderTrends(page, links)}`;
}

function renderTrends({ recentOutcomes, trends }: NightlyPage, links: NightlyLinks): Markup | null {
  if (recentOutcomes.length < 2) return null;
  const measured = trends.filter(({ points }) => points.some(({ value }) => value !== null));
  return renderSection(
    'Trends',
    [
      renderOutcomeStrip(recentOutcomes, links.runUrl),
      renderCollapsed('Measurements', html`<div class="trends">${measured.map(renderSparkline)}</div>`),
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
      [renderItemName(item, links), renderItemNote(item)],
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
  return html`<section id="${id}">${renderCollapsed(`${title} (${formatCount(items.length)})`, body)}</section>`;
}

/** The note below an item's name. For a failure it only links to the full description further up the page. */
function renderItemNote(item: NightlyItem): Markup | null {
  const { fingerprint, state, kind, outcome, sentence } = item;
  if (fingerprint !== null)
    return html`<span class="said"><a href="#failure-${fingerprint.id}">${describeFailure({ fingerprint, items: [item] }).name}</a></span>`;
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

function renderAbout(run: NightlyRun): Markup | null {
  const total = (name: 'operations' | 'seeds'): string =>
    formatCount(run.items.reduce((sum, { measures }) => sum + measures[name], 0));
  const instructions = `To repeat this nightly run, type this in the project where it ran${run.commit === null ? '' : ', at the same commit'}:`;
  return renderCollapsed('About this nightly run', [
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
    renderCopyableCommand(buildNightlyCommand(run), 'repeat this nightly run'),
    renderParagraph(
      'Simulated trials reproduce exactly. Trials on real processes get the same faults at the same times but can end differently.',
      'note',
    ),
  ]);
}
