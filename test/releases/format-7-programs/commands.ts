/** Commands to run on the programs and further data of version 0.4.0, and the part of each output that must stay. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Asked, ask, countAndHash, type Format, fields, lines, type Route, records } from '../stored-format.ts';

type Row = Record<string, unknown>;

const DATA = fileURLToPath(new URL('data', import.meta.url));
const EVENT_FIELDS =
  'number at kind node peer connection datagramTo file to size newSize offset length bytes end lost isPowerCut';

const pick = (rows: readonly Row[], names: string): unknown[][] =>
  rows.map((row) => names.split(' ').map((name) => row[name]));

/** Only I/O events have a number. */
function digestEvents(out: string): unknown {
  const events = records<Row>(out).filter((event) => 'number' in event);
  return {
    events: countAndHash(pick(events, EVENT_FIELDS)),
    frames: countAndHash(events.flatMap(({ stack = [] }) => stack)),
    datagrams: events.filter(({ datagramTo }) => datagramTo).length,
  };
}

/** It fails only if the name of the crash site still means the same call. */
export const WITH_SERVER = ask(
  'run --config empty.yaml --system ./embedded/embedded.mjs --set checkpoint=unsafe --spec sites.json --store again --json --quiet',
  fields('outcome', 'coverage.valueBytes'),
);

const RUNNING: readonly Asked[] = [
  WITH_SERVER,
  ask(
    'check --model ./programs/literal.mjs --json histories/literal.ndjson histories/literal-last-digit.ndjson histories/literal-wrong-word.ndjson',
    (out) => records<Row>(out).map(({ outcome }) => outcome),
  ),
  ask(
    'shrink histories/columns.csv --columns process=lane,f=deed,key=shelf,value=given,result=seen,start=t_a,end=t_b --core core.ndjson --json',
    fields('before', 'after'),
  ),
  {
    ...ask('init --example embedded --out fresh', (_, folder) =>
      readdirSync(join(DATA, 'embedded')).filter((name) => !existsSync(join(folder, 'fresh', name))),
    ),
    prepare: (folder) => mkdir(join(folder, 'fresh')),
  },
];

const ROUTES: readonly Route[] = [
  [
    '/api/v1/trials',
    (body) =>
      pick(JSON.parse(body).trials, 'id outcome')
        .map((row) => row.join(' '))
        .sort(),
  ],
  [
    '/api/v1/trials/2027-01-02-1354-register-s702',
    (body) => [
      ...fields('spec.valueBytes', 'spec.schedule.0.asked.point')(body),
      pick(JSON.parse(body).faults, 'kind tookEffect'),
    ],
  ],
  [
    '/api/v1/trials/2027-01-02-1358-literal-last-digit/operations',
    (body) => pick(JSON.parse(body).operations, 'f value outcome result'),
  ],
  // These ids are computed anew.
  [
    '/api/v1/failures',
    (body) =>
      JSON.parse(body)
        .groups.map(({ fingerprint }: { fingerprint: Row }) => fingerprint.id)
        .sort(),
  ],
  [
    '/api/v1/openapi.json',
    (body) => {
      const { properties } = JSON.parse(body).components.schemas.Spec;
      return lines(readFileSync(join(DATA, 'keys.txt'), 'utf8')).filter((key) => !(key in properties));
    },
  ],
];

export const FORMAT: Format = {
  data: DATA,
  opening: ['embedded', 'udp'].map((name) => ask(`logs ${name}.ordeal --events --json`, digestEvents)),
  running: RUNNING,
  routes: ROUTES,
};
