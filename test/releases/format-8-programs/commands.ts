/** Commands to run on the programs and further data of version 0.5.0, and the part of each output that must stay. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Asked, ask, countAndHash, type Format, fields, lines, type Route, records } from '../stored-format.ts';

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
const STORE_FLAGS = '--store again --json --quiet';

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
    pick(rows(out, 'failures'), 'id formerIds'),
  ]),
  checkHistories('--json --model ordered-map', 'scan scan-deleted-key scan-order scan-beyond-end scan-torn'),
  checkHistories('--json --model ordered-map-snapshot', 'scan scan-torn'),
  checkHistories('--json', 'watch watch-gap watch-twice watch-early-progress'),
  ask('nightly --config keys.yaml --dry-run --date 2027-03-01T12:00Z --json', (out) => field(out, 'simulatedDate')),
];

/** The server prints its host name and its date at each start. */
const listStartLines = (out: string): string[] =>
  records<{ text?: string }>(out)
    .flatMap(({ text }) => text?.match(/^\S+ listens on \S+$/) ?? [])
    .sort();

/** Whether a copy was sent, and whether both keys of every copy had the spec's prefix of 20 bytes. */
function checkCopiedKeys(out: string): unknown {
  const keys = records<{ bytes?: string }>(out).flatMap(
    ({ bytes }) => bytes?.match(/^c\t(.*)\t(.*)\n/)?.slice(1) ?? [],
  );
  return [keys.length > 0, keys.every((key) => key.length > 20)];
}

/** Each run builds the server, so they run in turn. No answer depends on which operations a seed draws. */
export const WITH_SERVER: readonly Asked[] = [
  {
    ...ask(`run --spec specs/clean-stop.json ${STORE_FLAGS}`, fields('outcome', 'model', 'coverage.restarts')),
    followedBy: ask('logs latest --store again --json', listStartLines),
  },
  {
    ...ask(
      `run --spec specs/declared.json --workload ./programs/copies.mjs ${STORE_FLAGS}`,
      fields('outcome', 'coverage.valueBytes'),
    ),
    followedBy: ask('logs latest --store again --events --json', checkCopiedKeys),
  },
  ask(`run --spec specs/shapes.json --set mistake=short-keys ${STORE_FLAGS}`, fields('outcome')),
  ask(
    `run --spec specs/shapes.json --set mistake=short-keys --no-large-values --date legacy ${STORE_FLAGS}`,
    fields('outcome'),
  ),
];

const RUNNING: readonly Asked[] = [
  ask(`run --config empty.yaml --spec specs/rounds.json ${STORE_FLAGS}`, fields('outcome')),
  ...WITH_SERVER,
];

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
  // These ids are computed anew. They must stay, because users write them into their YAML.
  ['/api/v1/failures', (body) => failureIds(body).sort()],
  [
    '/api/v1/openapi.json',
    (body) => {
      const { properties } = JSON.parse(body).components.schemas.Spec;
      return lines(readFileSync(join(DATA, 'keys.txt'), 'utf8')).filter((key) => !(key in properties));
    },
  ],
  // Last, because it adds a trial to the store.
  [`${ROUND}/again`, (body) => field(body, 'kind'), 'POST'],
];

export const FORMAT: Format = { data: DATA, opening: OPENING, running: RUNNING, routes: ROUTES };
