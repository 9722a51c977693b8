/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import { type Asked, ask, type Format, openingTrials, outcome, type Route, SHOW_IMPORTED } from '../stored-format.ts';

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

const OPENING: readonly Asked[] = [
  ...openingTrials(TRIALS),
  ...['shrunk', 'night/bundles/trial-own-log-bounce-1n-s138780588'].map((name) =>
    ask(`import ${name}.ordeal --store imported`),
  ),
  SHOW_IMPORTED,
  ask('merge night --out merged-night --store merged --json', outcome),
];

const ROUTES: readonly Route[] = [
  ['/'],
  ['/failures'],
  ...TRIALS.map((id): Route => [`/api/v1/trials/${id}/verdict`, outcome]),
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  routes: ROUTES,
};
