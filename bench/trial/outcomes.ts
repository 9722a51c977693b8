/**
 * Runs a trial with random seeds and counts the outcomes. With --busy, every core also runs an endless loop.
 *
 *     node bench/trial/outcomes.ts TRIALS [--busy] FLAGS_OF_ORDEAL_RUN...
 */

import { spawnSync } from 'node:child_process';
import { availableParallelism, loadavg } from 'node:os';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';

const [trials = '10', ...flags] = process.argv.slice(2);
const ordealPath = fileURLToPath(new URL('../../bin/ordeal.mjs', import.meta.url));
const command = [ordealPath, 'run', '--json', '--quiet', ...flags.filter((flag) => flag !== '--busy')];
if (flags.includes('--busy'))
  for (let core = 0; core < availableParallelism(); core++)
    new Worker('for (;;);', { eval: true, execArgv: [] }).unref();

const counts = new Map<string, number>();
for (let trial = 0; trial < Number(trials); trial++) {
  const { stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
  if (stdout === '') throw new Error(stderr);
  const { outcome, seed, sentence, ms } = JSON.parse(stdout);
  counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  console.log(`seed ${seed}, ${Math.round(ms / 1000)} s, load ${loadavg()[0]?.toFixed(1)}: ${sentence.slice(0, 160)}`);
}
console.log(`${flags.join(' ')}: ${[...counts].map(([outcome, count]) => `${count} ${outcome}`).join(', ')}`);
