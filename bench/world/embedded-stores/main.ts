/**
 * Hunts LMDB and SQLite with power cuts, in each of their modes. Each must pass with syncs and fail without them;
 * otherwise the exit code is 1. It needs Debian's python3-lmdb.
 *
 *   node bench/world/embedded-stores/main.ts [--seeds 50] [--world simulator]
 */

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { runOrdeal } from '../../command.ts';

interface HuntOutput {
  readonly outcome: string;
  readonly outcomes: Readonly<Record<string, number>>;
  readonly finds: readonly { readonly shape: string }[];
}

const EXPECTED_BY_SYNCS = { on: 'pass', off: 'violation' };
const STORES = [
  ['lmdb', 'plain'],
  ['lmdb', 'mapped'],
  ['sqlite', 'wal'],
  ['sqlite', 'journal'],
  ['sqlite', 'mapped'],
];
const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '50' }, world: { type: 'string', default: 'simulator' } },
});

for (const [engine, mode] of STORES)
  for (const [syncs, expected] of Object.entries(EXPECTED_BY_SYNCS)) {
    const system = fileURLToPath(new URL(`${engine}.mjs`, import.meta.url));
    const { outcome, outcomes, finds, seconds } = await runOrdeal<HuntOutput>(
      ...['hunt', '--system', system, '--set', `mode=${mode}`, '--set', `syncs=${syncs}`, '--faults', 'power'],
      ...['--world', values.world, '--seeds', values.seeds, '--budget', '30m', '--threads', 1, '--no-shrink'],
    );
    console.log(`${engine}, ${mode}, syncs ${syncs}: ${outcome} in ${seconds} s`, outcomes, finds[0]?.shape ?? '');
    if (outcome !== expected) process.exitCode = 1;
  }
