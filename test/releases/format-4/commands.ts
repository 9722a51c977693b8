/** Commands to run on the data and programs of format 4, and the part of each output that must stay. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ordealInProcess } from '../../cli/in-process.ts';
import {
  type Asked,
  ask,
  type Format,
  fields,
  first,
  openingTrials,
  outcome,
  records,
  waiting,
} from '../stored-format.ts';

const TRIALS = [
  '2026-12-28-0408-jobs-s403',
  '2026-12-28-0408-lease-s404',
  '2026-12-28-0408-lin-kv-s406',
  '2026-12-28-0408-lin-kv-s406-2',
  '2026-12-28-0408-register-s401',
  '2026-12-28-0416-history',
];
const SMALL = '--rate 100 --seed 1 --json --quiet';

function continued(out: string): unknown {
  const [from, seeds, next, broken] = fields('from', 'seeds', 'continue.seed', 'outcomes.broken')(out);
  return [from, seeds, Number(next) > Number(from), broken];
}

const continuedHunt = (target: string): Asked =>
  ask(`hunt ${target} --continue --seeds 1 --threads 1 --no-shrink --store store --json --quiet`, continued);

/** An export carries its promise, here exactly-once. */
const checkedExport = (model: string): Asked => ({
  ...ask(`check ${model}.ndjson --model ${model} --json`, fields('outcome', 'ops')),
  async prepare(folder) {
    const { out } = await ordealInProcess(folder, 'export', `${model}-s40`, '--store', 'store');
    writeFileSync(join(folder, `${model}.ndjson`), out);
  },
});

const OPENING: readonly Asked[] = [
  ...openingTrials(TRIALS, fields('outcome', 'operations', 'system', 'nodes', 'verdict.anomalies.length')),
  ...['jobs', 'simulated', 'night/bundles/corpus-drops-writes'].map((name) =>
    ask(`import ${name}.ordeal --store imported`),
  ),
  ask('show --json --store imported', (out) =>
    records<Record<string, string>>(out)
      .map((trial) => `${trial.workload} ${trial.world} ${trial.outcome}`)
      .sort(),
  ),
  ask('merge night --out merged-night --store merged --json', fields('outcome', 'failures.length')),
  ask('prune --older-than 36500d --dry-run --json --store imported', fields('dryRun', 'deleted.length')),
  ...['jobs', 'lease'].map(checkedExport),
];

/** `ordeal.yaml` describes the system. */
const RUNNING: readonly Asked[] = [
  ask('nightly --dry-run --json', (out) =>
    first<{ items: { kind: string }[] }>(out)
      .items.map(({ kind }) => kind)
      .sort(),
  ),
  continuedHunt('--system raft'),
  ...waiting(
    ask('repro night --tries 2 --json --quiet', outcome),
    ask('corpus run --set mistake=no --json', outcome),
    ask(
      `run --system ./programs/roles.yaml --workload jobs --expect exactly-once --faults kill:db --time 3s ${SMALL}`,
      outcome,
    ),
    ask(`run --system ./programs/roles.js --workload lease --faults partition:web-db --time 3s ${SMALL}`, outcome),
    ask('repro jobs.ordeal --system ./programs/roles.yaml --tries 1 --json --quiet', fields('record', 'outcome')),
    continuedHunt('--workload register --faults none --time 1s'),
  ),
  continuedHunt('--config simulated.yaml --world simulator --nodes 3 --time 2s'),
  // A program's trace depends on the machine, so only outcomes count.
  ask('repro simulated.ordeal --config simulated.yaml --json --quiet', fields('record', 'outcome')),
  ask('corpus run --config simulated.yaml --json', outcome),
  ask(
    `run --node ./programs/node.py --workload echo --world simulator --faults none --time 1s ${SMALL}`,
    fields('outcome', 'world'),
  ),
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: RUNNING,
};
