/**
 * Measures how many failures of a simulated Maelstrom program still reproduce after print statements are added to it,
 * as someone would do who debugs it.
 *
 *   node bench/world/added-prints.ts [--language go|python] [--seeds 30] [MISTAKE…]
 *
 * For each mistake that can be planted in the example Raft, it simulates `--seeds` seeds, adds the prints, and reruns
 * the seeds that failed.
 */

import { isDeepStrictEqual, parseArgs } from 'node:util';
import { buildSeedSpec } from '../../series/hunt/seed-spec.ts';
import { planHuntParts } from '../../series/hunt/worlds.ts';
import { withRunner } from '../../series/runner.ts';
import { Tally } from '../../series/tally.ts';
import { MISTAKES, writeRaft } from '../../test/systems/maelstrom/simulator/mistakes.ts';
import { addPrints } from '../../test/systems/maelstrom/simulator/prints.ts';
import { type SimulatedTrial, simulateTrial } from '../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { withFile } from '../../trial/spec/user-files.ts';
import { scratchDirectory } from '../command.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { language: { type: 'string', default: 'go' }, seeds: { type: 'string', default: '30' } },
});
const language = values.language === 'python' ? 'python' : 'go';
const mistakes = positionals.length > 0 ? positionals : Object.keys(MISTAKES);

const hasFailed = ({ verdict }: SimulatedTrial): boolean => verdict.outcome === 'violation';
const untimedOperationsOf = ({ recording }: SimulatedTrial) =>
  recording.operations.map(({ invokedAt, completedAt, ...untimed }) => untimed);

async function createSeedRunner(node: string, mistake: string) {
  const target = {
    system: 'maelstrom',
    options: { node },
    workload: 'lin-kv',
    ...(MISTAKES[mistake]?.needsKills && { faults: ['partition', 'kill'] }),
    definitions: await withFile(BUILT_IN_DEFINITIONS, 'node', node),
  };
  const options = { world: 'simulator', bugs: [], tally: new Tally() } as const;
  const { main } = await withRunner({}, (runner) => planHuntParts(target, runner, options));
  return (seed: number) => simulateTrial(buildSeedSpec(seed, main), { details: false });
}

const total = { failures: 0, sameOperations: 0, sameTrace: 0 };
let seed = 0;
for (const mistake of mistakes) {
  const node = writeRaft(language, scratchDirectory, mistake);
  const simulate = await createSeedRunner(node, mistake);
  const failures = new Map<number, SimulatedTrial>();
  // Each mistake has seeds of its own, because the seed decides whether threads switch at prints.
  for (let count = 0; count < Number(values.seeds); count++) {
    const trial = await simulate(++seed);
    if (hasFailed(trial)) failures.set(seed, trial);
  }
  addPrints(language, node);
  const changed: number[] = [];
  for (const [failedSeed, before] of failures) {
    const after = await simulate(failedSeed);
    total.failures++;
    if (after.traceHash === before.traceHash) total.sameTrace++;
    if (hasFailed(after) && isDeepStrictEqual(untimedOperationsOf(after), untimedOperationsOf(before)))
      total.sameOperations++;
    else changed.push(failedSeed);
  }
  console.log(`${mistake.padEnd(26)} ${failures.size} failures; seeds that changed: ${changed.join(', ') || 'none'}`);
}
console.log(
  `${language}: ${total.sameOperations} of ${total.failures} failures came back with the same operations, ` +
    `${total.sameTrace} with the same trace`,
);
