/** Commands to run on this folder's data, and the part of each output that must stay. */

import { fileURLToPath } from 'node:url';
import {
  type Asked,
  ask,
  countAndHash,
  digest,
  type Format,
  fields,
  outcome,
  records,
  written,
} from '../stored-format.ts';

const SCRIPT = '2026-12-31-2327-register-s502';
const IMPORTED = '2026-12-31-2327-deletes';
const EVENT_FIELDS = ['number', 'at', 'kind', 'node', 'peer', 'connection', 'file', 'offset', 'length', 'bytes'];

/** Only I/O events have a number. Their wording does not count. */
function digestEvents(out: string): unknown {
  const events = records<Record<string, unknown>>(out).filter((event) => 'number' in event);
  return countAndHash(events.map((event) => EVENT_FIELDS.map((field) => event[field])));
}

const OPENING: readonly Asked[] = [
  ask(`show ${SCRIPT} --json --store store`, fields('outcome', 'operations', 'changed', 'traceHash')),
  ask(`export ${SCRIPT} --store store`, digest),
  ask(`export ${SCRIPT} --format spec --store store`, (out) => JSON.parse(out).script),
  ask(`report ${SCRIPT} --store store`, (_, folder) => written(folder, `store/reports/${SCRIPT}.html`)),
  ask(`logs ${SCRIPT} --events --json --store store`, digestEvents),
  ask('logs script.ordeal --events', (out) => out.match(/\["write", "k2", 7310001\]/g)?.length),
  ask('import script.ordeal --store imported'),
  ask('logs latest --events --json --store imported', digestEvents),

  ask(
    `show ${IMPORTED} --json --store store`,
    fields('outcome', 'changed', 'verdict.judging.everyAnswer', 'verdict.codedReasons.0.code'),
  ),
  ask(`report ${IMPORTED} --store store`, (_, folder) => written(folder, `store/reports/${IMPORTED}.html`)),
  ask(`export ${IMPORTED} --store store`, fields('ordeal/judging.everyAnswer')),
  ask('check deletes.ndjson --json', outcome),

  ask('merge night --out merged --json --store store', fields('outcome', 'failures.length', 'failures.0.id')),
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: [ask('run --spec pairs.json --json --quiet', outcome)],
};
