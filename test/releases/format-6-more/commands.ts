/** Commands to run on this folder's data, and the part of each output that must stay. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Asked,
  ask,
  countAndHash,
  digest,
  type Format,
  fields,
  outcome,
  type Route,
  records,
  written,
} from '../stored-format.ts';

type Row = Record<string, unknown>;

const DATA = fileURLToPath(new URL('data', import.meta.url));
const SCRIPT = '2027-01-01-0731-register-s600-2';
const EVENT_FIELDS = 'number at kind node peer connection datagramTo file offset length bytes end lost isPowerCut';
const HISTORIES = readdirSync(join(DATA, 'histories'))
  .filter((name) => name.endsWith('.ndjson'))
  .sort()
  .map((name) => `histories/${name}`);

const field = (out: string, path: string): unknown => fields(path)(out)[0];
const rows = <T = Row>(out: string, path: string): T[] => field(out, path) as T[];
const failureIds = (body: string) => rows<{ fingerprint: Row }>(body, 'groups').map((group) => group.fingerprint.id);
const countDatagrams = (out: string): number => records<Row>(out).filter((event) => event.datagramTo).length;

/** Only I/O events have a number. */
function digestEvents(out: string): unknown {
  const events = records<Row>(out).filter((event) => 'number' in event);
  return countAndHash(events.map((event) => EVENT_FIELDS.split(' ').map((name) => event[name])));
}

const OPENING: readonly Asked[] = [
  ask('logs register-s601 --events --json --store store', (out) => [digestEvents(out), countDatagrams(out)]),
  ask('import udp.ordeal --store imported'),
  ask('logs latest --events --json --store imported', countDatagrams),
  ask(`report ${SCRIPT} --store store`, (_, folder) => written(folder, `store/reports/${SCRIPT}.html`) === 'written'),
  ask('logs script.ordeal --events --stacks --verbose --text 7310001 --json', digestEvents),
  ask('logs night/bundles/trial-late-register-power-1n-s635416696.ordeal --events --json', digestEvents),
  ask(`check --config /dev/null --json ${HISTORIES.join(' ')}`, (out) =>
    records<Row>(out).map(({ file, model, outcome }) => `${file} ${model} ${outcome}`),
  ),
  ask('check --json histories/till.jsonl', (out) => [field(out, 'outcome'), typeof field(out, 'starterMap')]),
];

const RUNNING = [ask('run --spec pairs.json --store pairs --json --quiet', outcome)];

const TRIALS = '/api/v1/trials';
const ROUTES: readonly Route[] = [
  [
    TRIALS,
    (body) =>
      rows(body, 'trials')
        .map(({ id, outcome }) => `${id} ${outcome}`)
        .sort(),
  ],
  [
    `${TRIALS}/${SCRIPT}`,
    (body) => [
      ...fields('outcome', 'shrunkFrom', 'spec.script')(body),
      countAndHash(rows(body, 'spec.original.schedule')),
    ],
  ],
  [
    `${TRIALS}/2027-01-01-0743-register-s66`,
    (body) => [
      rows(body, 'faults').map(({ kind, tookEffect }) => [kind, tookEffect]),
      rows(body, 'spec.schedule').map(({ paired = null }) => paired),
    ],
  ],
  [`${TRIALS}/2027-01-01-0743-register-s601/verdict`, (body) => field(body, 'coverage.datagrams')],
  [`${TRIALS}/2027-01-01-0743-put-returns-previous/verdict`, fields('outcome', 'judging.everyAnswer')],
  [
    `${TRIALS}/2027-01-01-0743-till/operations`,
    (body) =>
      digest(
        rows(body, 'operations')
          .map((row) => JSON.stringify(row))
          .join('\n'),
      ),
  ],
  ['/api/v1/nights/2027-01-01', (body) => [field(body, 'outcome'), failureIds(body), field(body, 'items.length')]],
  ['/api/v1/failures'],
];

export const FORMAT: Format = { data: DATA, opening: OPENING, running: RUNNING, routes: ROUTES };
