/** Commands to run on this folder's data, and the part of each output that must stay. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Asked,
  ask,
  countAndHash,
  type Format,
  fields,
  openingTrials,
  outcome,
  type Route,
  records,
} from '../stored-format.ts';

type Row = Record<string, unknown>;

const CRASH = '2027-01-02-0242-register-s700';
const LOSS = '2027-01-02-0243-register-s918382460';
const EVENT_FIELDS = 'number at kind node peer connection file to size newSize offset length bytes end lost'.split(' ');
const FRAME_FIELDS = ['function', 'file', 'line', 'isRuntime', 'source'];
const FAILURE_FIELDS = ['outcome', 'failures.length', 'failures.0.id'];

const digestRows = (rows: readonly Row[], names: readonly string[]): unknown =>
  countAndHash(rows.map((row) => names.map((name) => row[name])));

/** Only I/O events have a number. Their wording does not count. */
function digestEvents(out: string): unknown {
  const events = records<Row & { stack?: Row[] }>(out).filter((event) => 'number' in event);
  const frames = events.flatMap(({ stack = [] }) => stack);
  return { events: digestRows(events, EVENT_FIELDS), frames: digestRows(frames, FRAME_FIELDS) };
}

/** No event has a frame at this line, so only the stack of the fatal signal can show it. */
const showsCrashStack = (_: string, folder: string): boolean =>
  readFileSync(join(folder, `imported/reports/${CRASH}.html`), 'utf8').includes('else assert(manifest.st_size');

const OPENING: readonly Asked[] = [
  ...openingTrials([CRASH, LOSS], fields('outcome', 'operations', 'changed', 'traceHash', 'spec.version')),
  ask(`logs ${CRASH} --stacks --json --store store`, digestEvents),
  ask('export crash.ordeal --format spec', (out) => {
    const { version, valueBytes, stopsEarly, crashCounts, schedule } = JSON.parse(out);
    return { version, valueBytes, stopsEarly, crashCounts, schedule };
  }),
  ask('import crash.ordeal --store imported'),
  ask('logs latest --stacks --json --store imported', digestEvents),
  ask('report latest --store imported', showsCrashStack),
  ask('logs night --stacks --json', digestEvents),
  ask('merge night --out merged --json --store imported', fields(...FAILURE_FIELDS)),
];

const RUNNING = [ask('run --config /dev/null --spec clients.json --json --quiet', outcome)];

const ROUTES: readonly Route[] = [
  ['/api/v1/nights/2027-01-02', fields('outcome', 'groups.0.fingerprint.id', 'items.length')],
  ['/api/v1/failures'],
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: RUNNING,
  routes: ROUTES,
};
