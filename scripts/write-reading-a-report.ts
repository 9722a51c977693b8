/**
 * Regenerates the anomaly tables of the manual from the definitions that reports use.
 * Run `node scripts/write-reading-a-report.ts`. A test fails when the tables are out of date.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ISOLATION_KINDS } from '../checker/explain/kinds/isolation.ts';
import { LOG_KINDS } from '../checker/explain/kinds/logs.ts';
import { OBJECT_KINDS } from '../checker/explain/kinds/objects.ts';
import { REGISTER_KINDS } from '../checker/explain/kinds/registers.ts';
import { TRANSACTION_KINDS } from '../checker/explain/kinds/transactions.ts';
import { WATCH_KINDS } from '../checker/explain/kinds/watches.ts';
import { ANOMALY_KINDS, type AnomalyKindName } from '../checker/explain/kinds.ts';

const BEGIN = '<!-- anomalies: node scripts/write-reading-a-report.ts -->';
const END = '<!-- end of anomalies -->';

/** Kinds that mean the same to a reader share one row, which uses the first kind's explanation. */
const SHARES_ROW_WITH: { readonly [name in AnomalyKindName]?: AnomalyKindName } = {
  'never-appended': 'never-written',
  'never-added': 'never-written',
  'failed-add-seen': 'failed-write-read',
  'added-later': 'from-the-future',
};

const GROUPS: readonly { readonly title: string; readonly names: readonly string[] }[] = [
  { title: 'Registers, keys and texts', names: Object.keys(REGISTER_KINDS) },
  { title: 'Queues, stacks, sets, counters and locks', names: Object.keys(OBJECT_KINDS) },
  { title: 'Logs', names: Object.keys(LOG_KINDS) },
  { title: 'Watches', names: Object.keys(WATCH_KINDS) },
  { title: 'Transactions', names: Object.keys({ ...TRANSACTION_KINDS, ...ISOLATION_KINDS }) },
];

function formatAnomalyTables(): string {
  const grouped = new Set(GROUPS.flatMap(({ names }) => names));
  const others = Object.keys(ANOMALY_KINDS).filter((name) => !grouped.has(name));
  return [...GROUPS, { title: 'The system itself, and everything else', names: others }]
    .map(({ title, names }) => {
      const rows = names.flatMap((name) => buildAnomalyRow(name as AnomalyKindName));
      return `### ${title}\n\n${formatTable(['anomaly', 'what it means'], rows)}`;
    })
    .join('\n');
}

function buildAnomalyRow(name: AnomalyKindName): readonly (readonly string[])[] {
  if (SHARES_ROW_WITH[name] !== undefined) return [];
  const mergedKinds = Object.keys(SHARES_ROW_WITH).filter(
    (other) => SHARES_ROW_WITH[other as AnomalyKindName] === name,
  ) as AnomalyKindName[];
  return [[[name, ...mergedKinds].map((kind) => ANOMALY_KINDS[kind].title).join('<br>'), ANOMALY_KINDS[name].meaning]];
}

function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const pagePath = (file: string): string => fileURLToPath(new URL(`../${file}`, import.meta.url));

/** Each page, with the tables that go between its two markers. */
export const PAGES: readonly (readonly [path: string, tables: () => string])[] = [
  [pagePath('docs/reference/anomalies.md'), formatAnomalyTables],
];

/** Replaces the text between a page's markers with `tables`. */
export function replaceTables(text: string, tables: string): string {
  return `${text.slice(0, text.indexOf(BEGIN))}${BEGIN}\n\n${tables}\n${text.slice(text.indexOf(END))}`;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  for (const [path, tables] of PAGES) writeFileSync(path, replaceTables(readFileSync(path, 'utf8'), tables()));
