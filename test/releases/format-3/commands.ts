/**
 * Commands to run on the data and programs of format 3, and the part of each output that later versions must reproduce.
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
  '2026-12-25-1821-log-s301',
  '2026-12-25-1821-log-s302',
  '2026-12-25-1821-log-s302-2',
  '2026-12-25-1822-lin-kv-s610651189',
  '2026-12-25-1822-log-s302',
  '2026-12-25-1822-register-s20',
  '2026-12-25-1822-register-s305',
  '2026-12-25-1822-register-s306',
  '2026-12-25-1822-register-s3299856388',
  '2026-12-25-1823-log-s138780588',
];
const MAELSTROM =
  'maelstrom test --bin programs/maelstrom-node.mjs --node-count 2 --time-limit 3 --rate 50 --concurrency 4n --json';

const OPENING: readonly Asked[] = [
  ...openingTrials(TRIALS),
  ...['shrunk', 'night/bundles/trial-own-log-bounce-1n-s138780588'].map((name) =>
    ask(`import ${name}.ordeal --store imported`),
  ),
  SHOW_IMPORTED,
  ask('merge night --out merged-night --store merged --json', outcome),
];

/** `ordeal.yaml` names the system, its option and the workload. */
const RUNNING: readonly Asked[] = [
  ask('nightly --config night.yaml --dry-run'),
  // The first 19 seeds pass.
  withFlags(
    ask('hunt --system ./programs/raft.js --workload register --seeds 1000 --threads 1 --no-shrink --quiet'),
    '--seed 20',
  ),
  ...waiting(
    ask('run --faults bounce --time 4s --rate 60 --seed 1 --json --quiet --set keep=file', outcome),
    ask('repro shrunk.ordeal --tries 1 --quiet'),
    ask('corpus run --set keep=file'),
    withFlags(
      ask(`${MAELSTROM} -w echo`, (out) => [outcome(out), typeof first<{ figures: unknown }>(out).figures]),
      '--seed 1',
    ),
    withFlags(ask(`${MAELSTROM} -w lin-kv`, outcome), '--seed 1'),
  ),
];

const ROUTES: readonly Route[] = [
  ['/'],
  ['/failures'],
  ...TRIALS.map((id): Route => [`/api/v1/trials/${id}/verdict`, outcome]),
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: RUNNING,
  routes: ROUTES,
};
