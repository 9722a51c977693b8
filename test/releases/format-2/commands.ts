/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import {
  type Asked,
  ask,
  type Format,
  first,
  openingTrials,
  outcome,
  type Route,
  SHOW_IMPORTED,
} from '../stored-format.ts';

const TRIALS = [
  '2026-12-25-0730-register-s101',
  '2026-12-25-0730-register-s102',
  '2026-12-25-0730-set-s103',
  '2026-12-25-0731-bank-s105',
  '2026-12-25-0731-judged-s109',
  '2026-12-25-0731-list-append-s104',
  '2026-12-25-0731-register-s106',
  '2026-12-25-0731-register-s108',
  '2026-12-25-0731-register-s674157964',
  '2026-12-25-0731-workload-s107',
];

const OPENING: readonly Asked[] = [
  ...openingTrials(TRIALS),
  ...[
    'bundles/etcd',
    'bundles/postgres',
    'bundles/node',
    'nights/own/bundles/trial-own-register-none-1n-s674157964',
  ].map((name) => ask(`import ${name}.ordeal --store imported`)),
  SHOW_IMPORTED,
  ...['own', 'etcd'].map((night) => ask(`merge nights/${night} --out merged-${night} --store merged --json`, outcome)),
  ...[
    'stale.csv',
    'skew.json',
    'skew.json --expect snapshot-isolation',
    'skew.json --consistency-models serializable',
    'postgres.ndjson',
    'postgres.edn',
    'bank.ndjson',
    'columns.tsv --columns process=who,f=did,value=qty,result=got,start=t0,end=t1',
  ].map((rest) => ask(`check --json histories/${rest}`, checked)),
  // A spec alone never runs a file.
  ask('run --spec spec.json --quiet'),
];

const ROUTES: readonly Route[] = [
  ['/'],
  ['/failures'],
  ['/api/v1/standing', outcome],
  ...TRIALS.map((id): Route => [`/api/v1/trials/${id}/verdict`, outcome]),
];

function checked(out: string): unknown {
  const file = first<{ outcome: string; ops: number; format: string }>(out);
  return [file.outcome, file.ops, file.format];
}

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  routes: ROUTES,
};
