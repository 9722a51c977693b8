/**
 * The determinism check of simulated-programs.ts and simulated-servers.ts: simulates the first seeds of a hunt twice,
 * and prints how many had the same trace hash both times.
 */

import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { buildSeedSpec } from '../../series/hunt/seed-spec.ts';
import type { HuntTarget } from '../../series/hunt/target.ts';
import { planHuntParts } from '../../series/hunt/worlds.ts';
import { withRunner } from '../../series/runner.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { describeLoadAverage } from '../command.ts';

/** Runs one busy loop for each core until this process exits. */
export function keepCoresBusy(): void {
  for (let core = 0; core < availableParallelism(); core++) {
    const loop = spawn('sh', ['-c', 'while :; do :; done'], { stdio: 'ignore' });
    loop.unref();
    process.on('exit', () => loop.kill());
  }
}

export async function checkDeterminism(name: string, target: HuntTarget, count: number): Promise<void> {
  const seeds = Array.from({ length: count }, (_, at) => at + 1);
  // The second series has other threads and tracers, and takes the seeds in reverse order.
  const first = await runSeeds(target, seeds);
  const second = await runSeeds(target, seeds.toReversed());
  const trials = [...first.values()];
  const differing = seeds.filter((seed) => (first.get(seed)?.traceHash || null) !== second.get(seed)?.traceHash);
  const failed = trials.filter(({ outcome }) => outcome !== 'pass' && outcome !== 'vacuous');
  const counts = [
    `${count - differing.length} of ${count} the same`,
    `${new Set(trials.map(({ traceHash }) => traceHash)).size} different traces`,
    `${trials.filter(({ outcome }) => outcome === 'vacuous').length} vacuous`,
    `${failed.length} failed`,
  ];
  console.log(`${name.padEnd(15)} ${counts.join(', ')}; ${describeLoadAverage()}`);
  if (differing.length > 0) console.log(`  not the same: ${differing.join(', ')}`);
  for (const { seed, outcome, summary } of failed) console.log(`  seed ${seed}, ${outcome}: ${summary.slice(0, 200)}`);
}

function runSeeds(target: HuntTarget, seeds: readonly number[]): Promise<ReadonlyMap<number, TrialSummary>> {
  return withRunner({}, async (runner) => {
    const tally = new Tally();
    const { main } = await planHuntParts(target, runner, { world: 'simulator', bugs: [], tally });
    const trials = new Map<number, TrialSummary>();
    const waiting = [...seeds];
    const runWorker = async (): Promise<void> => {
      for (let seed = waiting.pop(); seed !== undefined; seed = waiting.pop()) {
        const trial = await runner.run(buildSeedSpec(seed, main), { purpose: 'confirmation', tally });
        if (trial !== null) trials.set(seed, trial);
      }
    };
    await Promise.all(Array.from({ length: availableParallelism() }, runWorker));
    return trials;
  });
}
