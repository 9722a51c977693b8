/**
 * Regenerates the anomaly tables in two documentation pages from the definitions that reports use.
 * Run `npx tsx scripts/write-reading-a-report.ts`. A test fails when the tables are out of date.
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ISOLATION_KINDS } from '../checker/explain/kinds/isolation.ts';
import { LOG_KINDS } from '../checker/explain/kinds/logs.ts';
import { OBJECT_KINDS } from '../checker/explain/kinds/objects.ts';
import { REGISTER_KINDS } from '../checker/explain/kinds/registers.ts';
import { INVARIANTS } from '../checker/explain/kinds/system.ts';
import { TRANSACTION_KINDS } from '../checker/explain/kinds/transactions.ts';
import { ANOMALY_KINDS, type AnomalyKindName } from '../checker/explain/kinds.ts';

const BEGIN = '<!-- anomalies: npx tsx scripts/write-reading-a-report.ts -->';
const END = '<!-- end of anomalies -->';

/** Kinds that mean the same to a reader share one row, which uses the first kind's explanation. */
const TOLD_WITH: { readonly [name in AnomalyKindName]?: AnomalyKindName } = {
  'never-appended': 'never-written',
  'never-added': 'never-written',
  'failed-add-seen': 'failed-write-read',
  'added-later': 'from-the-future',
};

const GROUPS: readonly (readonly [title: string, names: readonly string[]])[] = [
  ['Registers, keys and texts', Object.keys(REGISTER_KINDS)],
  ['Queues, stacks, sets, counters and locks', Object.keys(OBJECT_KINDS)],
  ['Logs', Object.keys(LOG_KINDS)],
  ['Transactions', Object.keys({ ...TRANSACTION_KINDS, ...ISOLATION_KINDS })],
];

function kindTables(): string {
  const grouped = new Set(GROUPS.flatMap(([, names]) => names));
  const others = Object.keys(ANOMALY_KINDS).filter((name) => !grouped.has(name));
  return [...GROUPS, ['The system itself, and everything else', others] as const]
    .map(([title, names]) => {
      const rows = names.flatMap((name) => kindRow(name as AnomalyKindName));
      return `### ${title}\n\n${table(['anomaly', 'what it means'], rows)}`;
    })
    .join('\n');
}

function kindRow(name: AnomalyKindName): readonly (readonly string[])[] {
  if (TOLD_WITH[name] !== undefined) return [];
  const same = Object.keys(TOLD_WITH).filter(
    (other) => TOLD_WITH[other as AnomalyKindName] === name,
  ) as AnomalyKindName[];
  return [[[name, ...same].map((one) => ANOMALY_KINDS[one].title).join('<br>'), ANOMALY_KINDS[name].meaning]];
}

function invariantTable(): string {
  const rows = Object.entries(INVARIANTS).map(([name, { title, meaning }]) => [name, title, meaning]);
  return table(['invariant', 'in a report', 'what it means'], rows);
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

const page = (file: string): string => fileURLToPath(new URL(`../${file}`, import.meta.url));

/** Each page, with the tables that go between its two markers. */
export const PAGES: readonly (readonly [path: string, tables: () => string])[] = [
  [page('docs/reference/reports.md'), kindTables],
  [page('cluster/raft/README.md'), invariantTable],
];

/** Replaces the text between a page's markers with `tables`. */
export function withTables(text: string, tables: string): string {
  return `${text.slice(0, text.indexOf(BEGIN))}${BEGIN}\n\n${tables}\n${text.slice(text.indexOf(END))}`;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  for (const [path, tables] of PAGES) writeFileSync(path, withTables(readFileSync(path, 'utf8'), tables()));
