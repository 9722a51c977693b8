/** Commands to run on this folder's data, and the part of each output that must stay. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { FailureList, stateOf } from '../../../series/failure/list.ts';
import { ask, type Format, fields, first, openingTrials, outcome, SHOW_IMPORTED } from '../stored-format.ts';

const SHRUNK = '2027-01-10-0214-register-s5';
const PASS = '2027-01-10-0215-register-s1001';
const TRIALS = [SHRUNK, PASS, '2027-01-10-0215-register-s478581971', '2027-01-10-0215-register-s1468712195'];
const FAILURES = { open: '5d26450bcfe3', expected: '062a3f6572d2', closed: 'a5e76214a5bf', byHand: '7632d2d63816' };

/** No command prints the spec of a listed failure, and a replay would need the program that failed. */
const showFailures = (store: string) =>
  ask(`show --store ${store}`, (_, folder) => {
    using database = openResultsDatabase(join(folder, store), 'read');
    const list = new FailureList(database);
    return list.list().map((listed) => {
      const { seed, options } = list.readSpec(listed) as { seed: number; options: object };
      return [listed.id, stateOf(listed), seed, options];
    });
  });

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: [
    ...openingTrials(TRIALS, fields('outcome', 'operations', 'changed', 'traceHash')),
    showFailures('store'),
    ...Object.values(FAILURES).map((id) => ask(`show ${id} --json --store store`, fields('id', 'outcome'))),
    ask('export lost.ordeal --format spec', (out) => {
      const { version, scenario, systemRecoveryMs } = JSON.parse(out);
      return { version, scenario, systemRecoveryMs };
    }),
    ask('import lost.ordeal --store imported'),
    ask(`import night/bundles/replay-${FAILURES.open}.ordeal --store imported`),
    SHOW_IMPORTED,
    showFailures('imported'),
    ask('merge night --out merged --json --store store', (out) =>
      first<{ failures: { id: string; new: boolean; expected: object | null }[] }>(out)
        .failures.map((failure) => [failure.id, failure.new, failure.expected !== null])
        .sort(),
    ),
  ],
  running: [ask('run --config /dev/null --spec kill.json --json --quiet', outcome)],
  routes: [
    ['/'],
    ['/failures'],
    ['/nights/2027-01-11'],
    [
      '/api/v1/failures',
      (body) =>
        first<{ groups: { fingerprint: { id: string }; state: string }[] }>(body)
          .groups.map(({ fingerprint, state }) => `${fingerprint.id} ${state}`)
          .sort(),
    ],
  ],
};
