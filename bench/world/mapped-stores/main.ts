/**
 * Hunts two stores that map their files with power cuts: LMDB with a writable map of 64 GB, and SQLite in WAL mode.
 * Each must pass with syncs and fail without them; otherwise the exit code is 1. It needs Debian's python3-lmdb.
 *
 *   npx tsx bench/world/mapped-stores/main.ts [--seeds 50] [--world simulator]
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
const SYSTEM = fileURLToPath(new URL('system.mjs', import.meta.url));
const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '50' }, world: { type: 'string', default: 'simulator' } },
});

for (const engine of ['lmdb', 'sqlite'])
  for (const [syncs, expected] of Object.entries(EXPECTED_BY_SYNCS)) {
    const { outcome, outcomes, finds, seconds } = await runOrdeal<HuntOutput>(
      ...['hunt', '--system', SYSTEM, '--set', `engine=${engine}`, '--set', `syncs=${syncs}`, '--faults', 'power'],
      ...['--world', values.world, '--seeds', values.seeds, '--budget', '30m', '--threads', 1, '--no-shrink'],
    );
    console.log(`${engine}, syncs ${syncs}: ${outcome} in ${seconds} s`, outcomes, finds[0]?.shape ?? '');
    if (outcome !== expected) process.exitCode = 1;
  }
