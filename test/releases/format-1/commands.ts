/** Commands to run on this folder's data, and the part of each output that must stay. */

import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Asked, type Format, first, lines, outcome, type Route, records, written } from '../stored-format.ts';

const DATA = fileURLToPath(new URL('data', import.meta.url));
const PASS = '2026-12-18-2120-register-s7';
const VIOLATION = '2026-12-18-2120-register-s7-3';
const KEY_VALUE = '2026-12-18-2120-kv-s5';
const UPLOADED = '2026-12-18-2124-history';
const CUT_SHORT = '2026-12-18-2121-register-s6';
const SEVERAL = '2026-12-18-2126-register-s21';
const TRIALS = [
  PASS,
  VIOLATION,
  '2026-12-18-2120-register-s4',
  KEY_VALUE,
  SEVERAL,
  UPLOADED,
  CUT_SHORT,
  '2026-12-18-2124-register-s11',
];

interface Listed {
  readonly id: string;
  readonly outcome: string | null;
  readonly state: string;
}
interface Shown extends Listed {
  readonly operations: number;
  readonly changed: boolean;
  readonly verdict: { readonly anomalies?: readonly { readonly shape?: string; readonly violation?: string }[] } | null;
}
interface Checked {
  readonly file: string;
  readonly outcome: string;
  readonly model: string;
  readonly format: string;
  readonly ops: number;
  readonly anomalies?: readonly { readonly shape: string }[];
}

interface Operation {
  readonly process: number;
  readonly f: string;
  readonly key?: unknown;
  readonly value?: unknown;
  readonly outcome: string;
  readonly result?: unknown;
  readonly invokedAt: number;
  readonly completedAt?: number | null;
}

function operationsIn(out: string): { operations: number; same: string } {
  // Fields that a later version adds do not count.
  const kept = records<Operation>(out).map(({ process, f, key, value, outcome, result, invokedAt, completedAt }) =>
    JSON.stringify([process, f, key ?? null, value ?? null, outcome, result ?? null, invokedAt, completedAt ?? null]),
  );
  const same = createHash('sha256').update(kept.join('\n')).digest('hex').slice(0, 16);
  return { operations: kept.length, same };
}

const taken = (out: string): string => (first<{ trial?: string }>(out).trial ? 'taken' : 'refused');
const repeated = (out: string): unknown => ({ record: first<{ record: unknown }>(out).record });

const OPENING: readonly Asked[] = [
  {
    name: 'show: list',
    args: ['show', '--json', '--store', 'store'],
    keep: (out) => Object.fromEntries(records<Listed>(out).map((trial) => [trial.id, trial.outcome ?? trial.state])),
  },
  ...TRIALS.map((id) => ({ name: `show: ${id}`, args: ['show', id, '--json', '--store', 'store'], keep: shown })),
  ...[PASS, VIOLATION, UPLOADED].map((id) => ({
    name: `operations: ${id}`,
    args: ['show', id, '--operations', '--store', 'store'],
    keep: operationsIn,
  })),
  ...[VIOLATION, KEY_VALUE].flatMap((id) => [
    { name: `export ndjson: ${id}`, args: ['export', id, '--store', 'store'], keep: operationsIn },
    {
      name: `export edn: ${id}`,
      args: ['export', id, '--format', 'edn', '--store', 'store'],
      keep: (out: string) => ({ events: lines(out).length }),
    },
  ]),
  {
    name: 'export bundle',
    args: ['export', VIOLATION, '--bundle', 'out.ordeal', '--store', 'store'],
    keep: (_, folder) => written(folder, 'out.ordeal'),
  },
  ...['md', 'svg'].map((format) => ({
    name: `report ${format}`,
    args: ['report', VIOLATION, '--format', format, '--store', 'store'],
    keep: (out: string) => (out.length > 100 ? 'printed' : 'empty'),
  })),
  ...[SEVERAL, UPLOADED, CUT_SHORT].map((id) => ({
    name: `report html: ${id}`,
    args: ['report', id, '--store', 'store'],
    keep: (_: string, folder: string) => written(folder, `store/reports/${id}.html`),
  })),
  {
    name: 'show: judged after its recording was cut short',
    args: ['show', CUT_SHORT, '--json', '--store', 'store'],
    keep: outcome,
  },
  ...['exported-pass.ndjson.gz', 'hand-violation.ndjson', 'broken.edn'].map((file) => ({
    name: `check: ${file}`,
    args: ['check', '--json', `histories/${file}`],
    keep: outcome,
  })),
  { name: 'check: all histories', args: ['check', '--json', 'histories'], keep: checked },
  {
    name: 'shrink: a history',
    args: ['shrink', 'histories/exported-violation.ndjson', '--core', 'core.ndjson', '--json', '--quiet'],
    keep: (out) => first<{ after: unknown }>(out).after,
  },
  ...readdirSync(join(DATA, 'bundles'))
    .sort()
    .map((name) => ({
      name: `import: ${name}`,
      args: ['import', `bundles/${name}`, '--json', '--store', 'new'],
      keep: taken,
    })),
  {
    name: 'import: a failure of a night',
    args: ['import', 'nights/violation/bundles/hunt-s5541586.ordeal', '--json', '--store', 'new'],
    keep: taken,
  },
  {
    name: 'show: what was imported',
    args: ['show', '--json', '--store', 'new'],
    keep: (out) =>
      records<Listed>(out)
        .map((trial) => trial.outcome)
        .sort(),
  },
  {
    name: 'repro: a history',
    args: ['repro', 'histories/exported-violation.edn', '--json', '--quiet', '--store', 'new'],
    keep: outcome,
  },
  {
    name: 'merge: two shards',
    args: ['merge', 'nights/shard-1', 'nights/shard-2', '--out', 'merged', '--json', '--store', 'store'],
    keep: (out, folder) => {
      const night = first<{ outcome: string; exitCode: number; date: string }>(out);
      const { outcome, exitCode, date } = night;
      return { outcome, exitCode, date, index: written(folder, 'merged/index.html') };
    },
  },
];

const RUNNING: readonly Asked[] = [
  {
    name: 'repro: a stored trial',
    args: ['repro', VIOLATION, '--json', '--quiet', '--store', 'store'],
    keep: repeated,
  },
  {
    name: 'repro: a bundle',
    args: ['repro', 'bundles/simulated.ordeal', '--json', '--quiet', '--store', 'new'],
    keep: repeated,
  },
  {
    name: 'run: a spec of a file',
    args: ['run', '--spec', 'spec.json', '--json', '--quiet', '--store', 'new'],
    keep: outcome,
  },
  {
    name: 'run: a spec of the store',
    args: ['run', '--spec-of', PASS, '--json', '--quiet', '--store', 'store'],
    keep: outcome,
  },
  { name: 'corpus run', args: ['corpus', 'run', '--corpus', 'corpus'], keep: () => null },
  {
    name: 'nightly: an older configuration',
    args: ['nightly', '--config', 'ordeal.yaml', '--dry-run', '--seed-of', '2026-12-18', '--store', 'store'],
    keep: () => null,
  },
];

function shown(out: string): unknown {
  const { state, outcome, operations, changed, verdict } = first<Shown>(out);
  return {
    state,
    outcome,
    operations,
    changed,
    shapes: (verdict?.anomalies ?? []).map((anomaly) => anomaly.shape ?? anomaly.violation),
  };
}

function checked(out: string): unknown {
  return Object.fromEntries(
    records<Checked>(out).map(({ file, outcome, model, format, ops, anomalies = [] }) => [
      file,
      [outcome, model, format, ops, ...anomalies.map((anomaly) => anomaly.shape)].join(' '),
    ]),
  );
}

const ROUTES: readonly Route[] = [
  ['/'],
  ['/trials'],
  [`/trials/${VIOLATION}`],
  ['/queue'],
  ['/queue/4'],
  ['/failures'],
  [`/compare?t=${PASS}&t=${VIOLATION}`],
  ['/health'],
  ['/ready'],
  ['/metrics'],
  ['/api/v1/openapi.json'],
  ['/api/v1/badge.svg'],
  ['/api/v1/standing'],
  ['/api/v1/trends'],
  ['/api/v1/failures'],
  [`/api/v1/trials/${VIOLATION}/report`],
  [`/api/v1/trials/${VIOLATION}/bundle`],
  [`/api/v1/trials/${VIOLATION}`, outcome],
  [`/api/v1/trials/${VIOLATION}/verdict`, outcome],
  [
    `/api/v1/trials/${VIOLATION}/operations`,
    (body) => (JSON.parse(body) as { operations: unknown[] }).operations.length,
  ],
  ['/api/v1/trials?outcome=violation&limit=50', (body) => (JSON.parse(body) as { trials: unknown[] }).trials.length],
  ['/api/v1/queue?ended=50', endedJobs],
];

interface EndedJob {
  readonly job: number;
  readonly kind: string;
  readonly state: string;
  readonly outcome: string | null;
}

function endedJobs(body: string): string[] {
  const { ended } = JSON.parse(body) as { ended: readonly EndedJob[] };
  return ended.map(({ job, kind, state, outcome }) => `${job} ${kind} ${state} ${outcome}`);
}

export const FORMAT: Format = { data: DATA, opening: OPENING, running: RUNNING, routes: ROUTES };
