/** Commands to run on this folder's data, and the part of each output that must stay. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ordealInProcess } from '../../cli/in-process.ts';
import { type Asked, ask, type Format, fields, openingTrials, records } from '../stored-format.ts';

const TRIALS = [
  '2026-12-28-0408-jobs-s403',
  '2026-12-28-0408-lease-s404',
  '2026-12-28-0408-lin-kv-s406',
  '2026-12-28-0408-lin-kv-s406-2',
  '2026-12-28-0408-register-s401',
  '2026-12-28-0416-history',
];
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

const RUNNING = [
  ask(
    'hunt --system raft --config /dev/null --workload register --continue --seeds 1 --threads 1 --no-shrink --store store --json --quiet',
    fields('from'),
  ),
];

export const FORMAT: Format = {
  data: fileURLToPath(new URL('data', import.meta.url)),
  opening: OPENING,
  running: RUNNING,
};
