/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import { ask, countAndHash, type Format, fields, type Route, records } from '../stored-format.ts';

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
  ['/api/v1/failures'],
];

export const FORMAT: Format = {
  data: DATA,
  opening: ['embedded', 'udp'].map((name) => ask(`logs ${name}.ordeal --events --json`, digestEvents)),
  routes: ROUTES,
};
