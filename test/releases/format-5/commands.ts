import { fileURLToPath } from 'node:url';
import { type Asked, ask, countAndHash, digest, type Format, lines, records, written } from '../stored-format.ts';

const TRIALS = ['2026-12-31-0921-kv-s833578299', '2026-12-31-0921-register-s502'];
/** The members are n2, n3 and n4. Without n2, a write needs n4, which was added later. */
const CLUSTER_INPUT =
  'get colour\nget número\nget count\nget gone\nget big\nget late\nkill n1\nkill n2\ncas count 2 3\nget count\n';
/** Only the server's own words count, not the columns around them. */
const digestLog = (out: string): unknown => countAndHash(out.match(/(stored write|listens start=).*/g) ?? []);

const OPENING: readonly Asked[] = [
  ask('show --json --store store', (out) =>
    records<Record<string, string>>(out)
      .map((trial) => `${trial.id} ${trial.world} ${trial.outcome}`)
      .sort(),
  ),
  ...TRIALS.flatMap((id) => [
    ask(`export ${id} --store store`, digest),
    ask(`report ${id} --store store`, (_, folder) => written(folder, `store/reports/${id}.html`) === 'written'),
  ]),
  ask('logs server.ordeal --kind log', digestLog),
  ask('logs 0922-register-s635353781 --store store --on n1 --key k4 --from 1s --to 2s', digestLog),
  ask(
    'logs kv-s833578299 --store store --messages --kind message',
    (out) => lines(out).filter((line) => /^\s*\d+\.\d+/.test(line)).length,
  ),
  ask('import night/bundles/replay-f95c638615c4.ordeal --store imported'),
];

const RUNNING: readonly Asked[] = [
  { ...ask('cluster --data cluster --op-timeout 20s --quiet', lines), input: CLUSTER_INPUT },
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: RUNNING,
};
