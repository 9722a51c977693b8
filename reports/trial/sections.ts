/** The sections at the end of a report: how much the trial tested, and where the record came from. */

import { listArgumentKeys } from '../../history/declarations/keys-and-values.ts';
import { isTransaction } from '../../history/declarations/questions.ts';
import { formatCount, formatPercent, pluralize, truncate } from '../../runtime/text.ts';
import { html, type Markup } from '../escape.ts';
import { type Fact, renderCollapsed, renderFacts, renderFoldedSection } from '../parts.ts';
import { formatDuration, hasTimeUnit } from '../times.ts';
import { renderFaultTable } from './faults/table.ts';
import { hasRates } from './overview.ts';
import type { ChartSeries } from './page-data/series.ts';
import { formatPerformanceRows } from './performance-figures.ts';
import { isImportedHistory, type TrialData } from './trial-data.ts';

/** Shows the amount of activity, the faults that took effect, and the checker's effort. */
export function renderCoverageSection(data: TrialData, series: ChartSeries): Markup | null {
  const { statistics, model, keys, figures, isolation } = data.verdict;
  const { operations, ok, fail, info, overlappingPairs, concurrencyMax, ms, steps: searchSteps } = statistics;
  const concurrencyNote = concurrencyMax === 0 ? '' : `, up to ${formatCount(concurrencyMax)} at once`;
  const latency =
    series.overall === null || !hasTimeUnit(data)
      ? []
      : (['p50', 'p95', 'p99', 'max'] as const).map((name) => `${name} ${formatDuration(series.overall?.[name] ?? 0)}`);
  const undecided = keys.filter((key) => key.valid === 'unknown').length;
  const rows: Fact[] = [
    ...formatPerformanceRows(figures),
    [
      'Operations',
      `${formatCount(operations)}${hasRates(data) ? `, ${formatCount((1e9 * operations) / data.trial.durationNs)} a second` : ''}`,
    ],
    ['ok / fail / info', [ok, fail, info].map((part) => formatPercent(part, operations)).join(' / ')],
    ['Keys', formatCount(isolation === undefined ? statistics.keys : countTransactionKeys(data))],
    [
      'Overlap',
      `${pluralize(overlappingPairs, 'pair')} ${isolation === undefined ? 'on one key' : 'of transactions'}${concurrencyNote}`,
    ],
    ['Latency of ok answers', latency.join(', ')],
    ['Elections won', describeElections(data)],
    [
      'Checker',
      `${model}: ${formatDuration(ms * 1e6)}${searchSteps === 0 ? '' : `, ${pluralize(searchSteps, 'step')}`}`,
    ],
    ['Undecided', undecided === 0 ? null : pluralize(undecided, 'key')],
  ];
  const rareStateItems = Object.entries(data.marks)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(
      ([name, times]) =>
        html`<li class="${times === 0 ? 'zero' : 'hit'}"><span>${name}</span><b>${times === 0 ? 'never' : formatCount(times)}</b></li>`,
    );
  const rareStates =
    rareStateItems.length === 0
      ? null
      : html`<div><h3>Rare states reached</h3><ul class="marks">${rareStateItems}</ul></div>`;
  return renderFoldedSection(
    'Coverage',
    [html`<div class="columns">${renderFacts(rows)}${rareStates}</div>`, renderFaultTable(data, series)],
    'coverage',
  );
}

function countTransactionKeys({ operations }: TrialData): number {
  const keys = new Set<string>();
  for (const operation of operations)
    for (const key of isTransaction(operation) ? listArgumentKeys(operation) : []) keys.add(`${operation.key} ${key}`);
  return keys.size;
}

/** Null for a store without terms. */
function describeElections({ nodeEvents }: TrialData): string | null {
  const wonTerms = [
    ...new Set(
      nodeEvents.flatMap(({ kind, role, term }) => (kind === 'status' && role === 'leader' && term ? term : [])),
    ),
  ];
  const first = Math.min(...wonTerms);
  const last = Math.max(...wonTerms);
  return wonTerms.length === 0
    ? null
    : `${wonTerms.length} (${first === last ? `term ${first}` : `terms ${first} to ${last}`})`;
}

const PROVENANCE_LABELS: { readonly [name: string]: string } = {
  commit: 'Ordeal commit',
  version: 'Ordeal version',
  node: 'Node.js',
};

/** A JSON replacer that drops file paths, which mean nothing outside the machine that ran the trial. */
const omitPaths = (name: string, value: unknown): unknown => (name === 'path' ? undefined : value);

/** Shows where the report came from, and offers the history and the spec for download. */
export function renderProvenanceSection(data: TrialData, downloads: Markup | null): Markup | null {
  const { trial } = data;
  const recorded = Object.entries(trial.provenance).filter(
    ([name, value]) => value !== null && name !== 'storeKey' && name !== 'huntArgs',
  );
  const rows: (readonly [string, string | null])[] = [
    [isImportedHistory(trial) ? 'File' : 'Trial', trial.id],
    ['Started', trial.startedAt],
    ['Outcome and exit code', `${trial.outcome}, ${trial.exitCode}`],
    ...(data.notes ?? []).map((note) => ['How the file was read', note] as const),
    ['Trace hash', trial.traceHash],
  ];
  const origin = recorded.map(
    ([name, value]): Fact => [
      PROVENANCE_LABELS[name] ?? name,
      truncate(typeof value === 'string' ? value : JSON.stringify(value, omitPaths), 300),
    ],
  );
  const spec = trial.spec === null ? null : html`<pre tabindex="0">${JSON.stringify(trial.spec, null, 2)}</pre>`;
  const body = [
    downloads,
    renderFacts(rows.map(([name, text]) => [name, truncate(text ?? '', 300)])),
    renderCollapsed('Versions and machine', renderFacts(origin)),
    renderCollapsed('The spec', spec, 'spec'),
  ];
  return renderFoldedSection('Evidence and provenance', body, 'evidence');
}
