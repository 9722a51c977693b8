/**
 * Commands to run on the data and programs of format 2, and the part of each output that later versions must reproduce.
 */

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
  waiting,
  withFlags,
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
const SMALL = '--faults none --time 3s --rate 100 --seed 1 --json --quiet';
const OWN_WORKLOAD = 'system.js --set reads=old --workload ./programs/workload.ts --model ./programs/model.js';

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

const RUNNING: readonly Asked[] = [
  ask('nightly --config etcd.yaml --dry-run'),
  ask('check --json histories/stale.csv --model ./programs/model.js', checked),
  ...[
    'node.js --world simulator',
    'node.js --world simulator --workload ./programs/judged.js',
    'node.js --world simulator --workload ./programs/judged.js --set reads=local',
  ].map((rest) => ask(`run --system ./programs/${rest} ${SMALL}`, outcome)),
  ask('repro latest --quiet'),
  ask('run --spec spec.json --system ./programs/node.js --json --quiet', outcome),
  ask('hunt --system ./programs/node.js --set reads=local --seeds 10 --threads 1 --no-shrink --quiet'),
  ...waiting(
    withFlags(
      ask('nightly --config own.yaml --system ./programs/system.js --budget 60s --store store --json --quiet', outcome),
      '--seed-of 2026-12-25',
    ),
    ...['system.js', 'node.js', OWN_WORKLOAD].map((rest) => ask(`run --system ./programs/${rest} ${SMALL}`, outcome)),
    ask('run --spec-of s106 --store store --system ./programs/system.js --json --quiet', outcome),
    ask(`compare ./programs/system.js ./programs/system.js:reads=old --workload register ${SMALL}`),
  ),
];

const ROUTES: readonly Route[] = [
  ['/'],
  ['/failures'],
  ['/start?system=./programs/system.js'],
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
  running: RUNNING,
  routes: ROUTES,
  serveFlags: ['--system', './programs/system.js'],
};
