/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import { type Asked, ask, countAndHash, type Format, fields, type Route, records } from '../stored-format.ts';

type Row = Record<string, unknown>;

interface Verdict {
  readonly anomalies?: readonly Row[];
}

interface Checked extends Verdict {
  readonly outcome: string;
  readonly model: string;
  readonly verdict?: Verdict;
}

const DATA = fileURLToPath(new URL('data', import.meta.url));

const field = (out: string, path: string): unknown => fields(path)(out)[0];
const rows = <T = Row>(out: string, path: string): T[] => field(out, path) as T[];
const pick = (list: readonly Row[], names: string): unknown[][] =>
  list.map((row) => names.split(' ').map((name) => row[name]));
const digestOperations = (operations: readonly Row[]): unknown =>
  countAndHash(pick(operations, 'process f key value outcome result node'));
const failureIds = (body: string) => rows<{ fingerprint: Row }>(body, 'groups').map((group) => group.fingerprint.id);

const openBundle = (name: string, flags: string, keep: Asked['keep']): Asked[] => [
  ask(`import ${name}.ordeal --store ${name}`),
  ask(`show latest --store ${name} ${flags}`, keep),
];

function checkHistories(flags: string, names: string): Asked {
  const files = names.split(' ').map((name) => `histories/${name}.ndjson`);
  return ask(`check --config empty.yaml ${flags} ${files.join(' ')}`, (out) =>
    records<Checked>(out).map((file) => [
      file.outcome,
      file.model,
      (file.verdict ?? file).anomalies?.[0]?.shape ?? null,
    ]),
  );
}

const OPENING: readonly Asked[] = [
  ...openBundle(
    'shapes',
    '--json',
    fields('outcome', 'changed', 'verdict.shapes', 'spec.date', 'spec.network', 'spec.examineReplicas'),
  ),
  ...openBundle('watch', '--operations --json', (out) => digestOperations(records(out))),
  ...openBundle('declared', '--json', fields('outcome', 'changed', 'verdict.declarations', 'spec.shapes')),
  ask('merge night --out merged --json --store merging', (out) => [
    field(out, 'outcome'),
    pick(rows(out, 'failures'), 'id'),
  ]),
  checkHistories('--json --model ordered-map', 'scan scan-deleted-key scan-order scan-beyond-end scan-torn'),
  checkHistories('--json --model ordered-map-snapshot', 'scan scan-torn'),
  checkHistories('--json', 'watch watch-gap watch-twice watch-early-progress'),
];

const RUNNING = [ask('run --spec specs/rounds.json --store again --json --quiet', fields('outcome'))];

const TRIALS = '/api/v1/trials';
const ROUND = `${TRIALS}/2027-01-04-1354-register-s810`;
const ROUTES: readonly Route[] = [
  [
    TRIALS,
    (body) =>
      rows(body, 'trials')
        .map(({ id, outcome }) => `${id} ${outcome}`)
        .sort(),
  ],
  [
    ROUND,
    (body) => [
      pick(rows(body, 'faults'), 'kind tookEffect'),
      rows(body, 'spec.schedule').map(({ round }) => round),
      field(body, 'spec.schedule.0.asked.reopen'),
    ],
  ],
  [`${TRIALS}/2027-01-04-1354-scan-s812/operations?f=scan`, (body) => digestOperations(rows(body, 'operations'))],
  [`${TRIALS}/2027-01-04-1355-watch-s813/verdict`, fields('outcome', 'anomalies.0.shape', 'anomalies.0.facts')],
  ['/api/v1/nights/2027-01-04', (body) => [field(body, 'outcome'), failureIds(body), field(body, 'items.length')]],
  ['/api/v1/failures'],
  // Last, because it adds a trial to the store.
  [`${ROUND}/again`, (body) => field(body, 'kind'), 'POST'],
];

export const FORMAT: Format = { data: DATA, opening: OPENING, running: RUNNING, routes: ROUTES };
