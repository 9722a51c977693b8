/** Commands to run on the data and programs of format 5, and the part of each output that must stay. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findEquivalentIds } from '../../../series/identity/former.ts';
import {
  type Asked,
  ask,
  countAndHash,
  digest,
  type Format,
  fields,
  first,
  lines,
  outcome,
  records,
  waiting,
  written,
} from '../stored-format.ts';

const TRIALS = ['2026-12-31-0921-kv-s833578299', '2026-12-31-0921-register-s502'];
/** The members are n2, n3 and n4. Without n2, a write needs n4, which was added later. */
const CLUSTER_INPUT =
  'get colour\nget número\nget count\nget gone\nget big\nget late\nkill n1\nkill n2\ncas count 2 3\nget count\n';
const SERVER_EVENTS = ['start=bootstrap', 'start=first', 'start=join', 'stored add', 'stored remove', 'stored healed'];

interface Night {
  readonly outcome: string;
  readonly gone: readonly unknown[];
  readonly failures: readonly {
    readonly id: string;
    readonly formerIds?: readonly string[];
    readonly new: boolean;
    readonly memory: { readonly seenOn: number };
    readonly expected: object | null;
    readonly items: readonly string[];
  }[];
}

/**
 * If a dropped write happens to overlap another, reads disagree on their order, and the night rightly lists a new
 * failure. These are its possible ids. The replay has the recorded clients, so it cannot avoid that.
 */
const IDS_OF_OVERLAP = findEquivalentIds('f8bae23f7de1', './programs/system.yaml');

/** With one client, the night's own trial of dropped writes shows only the known failure. */
async function preventOverlap(folder: string): Promise<void> {
  const file = join(folder, 'ordeal.yml');
  writeFileSync(file, readFileSync(file, 'utf8').replace(/(name: drops.*)time: 1s/, '$1time: 3s, clients: 1'));
}

/** Both failures keep their ids, are known from two nights, and are replayed. One of them is expected. */
function summariseNight(out: string): unknown {
  const { outcome, gone, failures } = first<Night>(out);
  const certain = failures.filter(({ id, formerIds = [] }) => !IDS_OF_OVERLAP.includes(formerIds[0] ?? id));
  const failedItems = failures.flatMap(({ items }) => items);
  return [
    outcome,
    gone.length,
    certain.map((failure) => [failure.id, failure.new, failure.memory.seenOn, failure.expected !== null]).sort(),
    certain.filter(({ id }) => failedItems.includes(`replay/${id}`)).length,
  ];
}

/** Only the words of programs/server.py count, not the columns around them. */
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
  // A server's trace depends on the machine, so only outcomes count.
  ask('repro server.ordeal --config simulated.yaml --json --quiet', fields('record', 'outcome')),
  ask('repro server.ordeal --config simulated.yaml --bisect --build false --quiet'),
  ask('corpus run --config simulated.yaml --json', outcome),
  ask(
    'run --config simulated.yaml --spec crash-point.json --keys 1 --clients 6 --rate 60 --json --quiet',
    fields('outcome', 'world'),
  ),
  ...waiting(
    { ...ask('cluster --data cluster --op-timeout 20s --quiet', lines), input: CLUSTER_INPUT },
    {
      ...ask('nightly --seed-of 2026-12-31 --store store --out next-night --json --quiet', summariseNight),
      prepare: preventOverlap,
    },
    // The server exits unless files, lists, setup and starts are obeyed. The faults need admin, status and time to take
    // effect.
    {
      ...ask(
        'run --nodes 3 --faults membership,clock --time 4s --rate 50 --clients 3 --seed 1 --store yaml --json --quiet',
        outcome,
      ),
      followedBy: ask('logs latest --store yaml --kind log', (out) =>
        SERVER_EVENTS.filter((event) => out.includes(event)),
      ),
    },
  ),
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: RUNNING,
};
