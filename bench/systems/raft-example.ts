/**
 * Puts each usual mistake into examples/raft.js and tries seeds until one fails, for at most 30 s of processor time.
 *
 *   node bench/systems/raft-example.ts [FIRST_SEED] [MISTAKE,MISTAKE,…]
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createHostedHunt } from '../../series/hunt/planning/hosted.ts';
import { buildSeedSpec } from '../../series/hunt/seed-spec.ts';
import { MISTAKES, writeEdited } from '../../test/systems/define/raft/mistakes.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { withFile } from '../../trial/spec/user-files.ts';

const BUDGET_SECONDS = 30;
const [firstSeed = '1', only] = process.argv.slice(2);
const folder = mkdtempSync(path.join(tmpdir(), 'ordeal-raft-'));
const cpuSeconds = (): number => (process.cpuUsage().user + process.cpuUsage().system) / 1e6;

async function huntForViolation(system: string): Promise<string> {
  const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
  const began = cpuSeconds();
  for (let seed = Number(firstSeed); cpuSeconds() - began < BUDGET_SECONDS; seed++) {
    const spec = buildSeedSpec(seed, createHostedHunt({ system, definitions }, []));
    const [anomaly] = (await simulateTrial(spec, { details: false })).verdict.anomalies;
    if (anomaly !== undefined)
      return `seed ${seed}, ${(cpuSeconds() - began).toFixed(1)} s, ${anomaly.facts.invariant ?? anomaly.violation}: ${anomaly.argument[0]?.text}`;
  }
  return 'NOT FOUND';
}

for (const [name, { edit }] of Object.entries(MISTAKES)) {
  if (only !== undefined && !only.split(',').includes(name)) continue;
  const system = writeEdited(path.join(folder, `${name}.js`), [edit]);
  console.log(`${name}: ${await huntForViolation(system)}`);
}
rmSync(folder, { recursive: true });
