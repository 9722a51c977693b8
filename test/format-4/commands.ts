/** Commands to run on the data and programs of format 4, and the part of each output that must stay. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ordealInProcess } from '../cli/in-process.ts';
import { type Asked, ask, first, opening, outcome, records } from '../stored-format.ts';

const TRIALS = [
  '2026-12-28-0408-jobs-s403',
  '2026-12-28-0408-lease-s404',
  '2026-12-28-0408-lin-kv-s406',
  '2026-12-28-0408-lin-kv-s406-2',
  '2026-12-28-0408-register-s401',
  '2026-12-28-0416-history',
];
const HUNTED = [
  '--system raft',
  '--workload register --faults none --time 1s',
  '--config simulated.yaml --world simulator --nodes 3 --time 2s',
];
const SMALL = '--rate 100 --seed 1 --json --quiet';

/** Picks values from the first record by their paths, such as "verdict.anomalies.length". */
function fields(...paths: string[]) {
  return (out: string): unknown[] =>
    paths.map((path) => path.split('.').reduce((at, name) => Reflect.get(at, name), first<object>(out)));
}

function continued(out: string): unknown {
  const [from, seeds, next, broken] = fields('from', 'seeds', 'continue.seed', 'outcomes.broken')(out);
  return [from, seeds, Number(next) > Number(from), broken];
}

/** An export carries its promise, here exactly-once. */
const checkedExport = (model: string): Asked => ({
  ...ask(`check ${model}.ndjson --model ${model} --json`, fields('outcome', 'ops')),
  async prepare(folder) {
    const { out } = await ordealInProcess(folder, 'export', `${model}-s40`, '--store', 'store');
    writeFileSync(join(folder, `${model}.ndjson`), out);
  },
});

/** Order matters: some commands use the output of earlier ones. `ordeal.yaml` describes the system. */
export const COMMANDS: readonly Asked[] = [
  ...opening(TRIALS, fields('outcome', 'operations', 'system', 'nodes', 'verdict.anomalies.length')),
  ...['jobs', 'simulated', 'night/bundles/corpus-drops-writes'].map((name) =>
    ask(`import ${name}.ordeal --store imported`),
  ),
  ask('show --json --store imported', (out) =>
    records<Record<string, string>>(out)
      .map((trial) => `${trial.workload} ${trial.world} ${trial.outcome}`)
      .sort(),
  ),
  ask('merge night --out merged-night --store merged --json', fields('outcome', 'failures.length')),
  ...[
    ask('prune --older-than 36500d --dry-run --json --store imported', fields('dryRun', 'deleted.length')),
    ask('nightly --dry-run --json', (out) =>
      first<{ items: { kind: string }[] }>(out)
        .items.map(({ kind }) => kind)
        .sort(),
    ),
    ...['jobs', 'lease'].map(checkedExport),
  ].map((asked): Asked => ({ ...asked, onlyData: true })),
  ...[
    ask('repro night --tries 2 --json --quiet', outcome),
    ask('corpus run --set mistake=no --json', outcome),
    ask(
      `run --system ./programs/roles.yaml --workload jobs --expect exactly-once --faults kill:db --time 3s ${SMALL}`,
      outcome,
    ),
    ask(`run --system ./programs/roles.js --workload lease --faults partition:web-db --time 3s ${SMALL}`, outcome),
    ask('repro jobs.ordeal --system ./programs/roles.yaml --tries 1 --json --quiet', fields('record', 'outcome')),
    ...HUNTED.map((target) =>
      ask(`hunt ${target} --continue --seeds 1 --threads 1 --no-shrink --store store --json --quiet`, continued),
    ),
    // A program's trace depends on the machine, so only outcomes count.
    ask('repro simulated.ordeal --config simulated.yaml --json --quiet', fields('record', 'outcome')),
    ask('corpus run --config simulated.yaml --json', outcome),
    ask(
      `run --node ./programs/node.py --workload echo --world simulator --faults none --time 1s ${SMALL}`,
      fields('outcome', 'world'),
    ),
  ].map((asked): Asked => ({ ...asked, waits: true })),
];
