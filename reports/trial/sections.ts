/** The sections at the end of a report: how much the trial tested, and where the record came from. */

import { html, type Markup } from '../escape.ts';
import { type Fact, facts, folded, section } from '../parts.ts';
import { duration, hasTimeUnit } from '../times.ts';
import { count, percent, plural, shortened } from '../wording.ts';
import { renderFaultTable } from './faults/table.ts';
import { requestedStepsOf } from './loss/collections.ts';
import { hasRates } from './overview.ts';
import type { Series } from './page-data/series.ts';
import { formatPerformanceRows } from './performance-figures.ts';
import type { TrialData } from './trial-data.ts';

/** Shows the amount of activity, the faults that took effect, and the checker's effort. */
export function coverage(data: TrialData, series: Series): Markup | null {
  const { statistics, model, keys, figures, isolation } = data.verdict;
  const { operations, ok, fail, info, overlappingPairs, concurrencyMax, ms, steps } = statistics;
  const atOnce = concurrencyMax === 0 ? '' : `, up to ${count(concurrencyMax)} at once`;
  const latency =
    series.overall === null || !hasTimeUnit(data)
      ? []
      : (['p50', 'p95', 'p99', 'max'] as const).map((name) => `${name} ${duration(series.overall?.[name] ?? 0)}`);
  const undecided = keys.filter((key) => key.valid === 'unknown').length;
  const rows: Fact[] = [
    ...formatPerformanceRows(figures),
    [
      'Operations',
      `${count(operations)}${hasRates(data) ? `, ${count((1e9 * operations) / data.trial.durationNs)} a second` : ''}`,
    ],
    ['ok / fail / info', [ok, fail, info].map((part) => percent(part, operations)).join(' / ')],
    ['Keys', count(isolation === undefined ? statistics.keys : keysInTransactions(data))],
    [
      'Overlap',
      `${plural(overlappingPairs, 'pair')} ${isolation === undefined ? 'on one key' : 'of transactions'}${atOnce}`,
    ],
    ['Latency of ok answers', latency.join(', ')],
    ['Elections won', electionsOf(data)],
    ['Checker', `${model}: ${duration(ms * 1e6)}${steps === 0 ? '' : `, ${plural(steps, 'step')}`}`],
    ['Undecided', undecided === 0 ? null : plural(undecided, 'key')],
  ];
  const marks = Object.entries(data.marks)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(
      ([name, times]) =>
        html`<li class="${times === 0 ? 'zero' : 'hit'}"><span>${name}</span><b>${times === 0 ? 'never' : count(times)}</b></li>`,
    );
  const rare = marks.length === 0 ? null : html`<div><h3>Rare states reached</h3><ul class="marks">${marks}</ul></div>`;
  return section(
    'Coverage',
    [html`<div class="columns">${facts(rows)}${rare}</div>`, renderFaultTable(data, series)],
    'coverage',
  );
}

function keysInTransactions({ operations }: TrialData): number {
  const keys = new Set<string>();
  for (const one of operations)
    for (const [, key] of one.f === 'txn' ? requestedStepsOf(one) : []) keys.add(`${one.key} ${key}`);
  return keys.size;
}

/** Null for a store without terms. */
function electionsOf({ nodeEvents }: TrialData): string | null {
  const won = [
    ...new Set(
      nodeEvents.flatMap(({ kind, role, term }) => (kind === 'status' && role === 'leader' && term ? term : [])),
    ),
  ];
  const first = Math.min(...won);
  const last = Math.max(...won);
  return won.length === 0 ? null : `${won.length} (${first === last ? `term ${first}` : `terms ${first} to ${last}`})`;
}

const ORIGINS: { readonly [name: string]: string } = {
  commit: 'Ordeal commit',
  version: 'Ordeal version',
  node: 'Node.js',
};

/** A file's path is of the machine that ran the trial. */
const withoutPath = (name: string, value: unknown): unknown => (name === 'path' ? undefined : value);

/** Shows where the report came from, and offers the history and the spec for download. */
export function provenance(data: TrialData, downloads: Markup | null): Markup | null {
  const { trial } = data;
  const recorded = Object.entries(trial.provenance).filter(([, value]) => value !== null);
  const rows: (readonly [string, string | null])[] = [
    [trial.world === null ? 'File' : 'Trial', trial.id],
    ['Started', trial.startedAt],
    ['Outcome and exit code', `${trial.outcome}, ${trial.exitCode}`],
    ...(data.notes ?? []).map((note) => ['How the file was read', note] as const),
    ['Trace hash', trial.traceHash],
  ];
  const origin = recorded.map(
    ([name, value]): Fact => [
      ORIGINS[name] ?? name,
      shortened(typeof value === 'string' ? value : JSON.stringify(value, withoutPath), 300),
    ],
  );
  const spec = trial.spec === null ? null : html`<pre tabindex="0">${JSON.stringify(trial.spec, null, 2)}</pre>`;
  const body = [
    downloads,
    facts(rows.map(([name, text]) => [name, shortened(text ?? '', 300)])),
    folded('Versions and machine', facts(origin)),
    folded('The spec', spec, 'spec'),
  ];
  return section('Evidence and provenance', body, 'evidence');
}
