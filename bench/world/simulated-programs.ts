/**
 * Maelstrom programs in the simulator.
 *
 *   npx tsx bench/world/simulated-programs.ts repeat [--seeds 50] [--busy]   each language: are two runs of a seed the
 *   same?
 *   npx tsx bench/world/simulated-programs.ts mistakes [--language go] [--set raft=true]   how soon a hunt finds each,
 *   and
 *   whether that repeats
 *   npx tsx bench/world/simulated-programs.ts correct [--language go] [--seeds 2000] [--set raft-state=true]
 *   npx tsx bench/world/simulated-programs.ts speed [--budget 60s]           seeds a second in both worlds
 *
 * `--only NAME,…` chooses languages or mistakes.
 */

import { parseArgs } from 'node:util';
import { findProgram } from '../../systems/installed-server.ts';
import { LANGUAGES, OTHER_LANGUAGES } from '../../test/systems/simulated-programs/languages.ts';
import { MISTAKES, writeRaft } from '../../test/systems/simulated-programs/mistakes.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { withFile } from '../../trial/spec/user-files.ts';
import { directory, load, ordeal } from '../command.ts';
import { keepCoresBusy, repeatSeeds } from './determinism-check.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string' },
    budget: { type: 'string' },
    busy: { type: 'boolean' },
    language: { type: 'string', default: 'go' },
    set: { type: 'string' },
    only: { type: 'string' },
  },
});
const language = values.language === 'python' ? 'python' : 'go';
const isChosen = (name: string): boolean => values.only?.split(',').includes(name) ?? true;

interface Hunted {
  readonly outcome: string;
  readonly seeds: number;
  readonly ms: number;
  readonly outcomes: object;
  readonly finds: readonly { readonly seed: number; readonly trial: string; readonly sentence: string }[];
}

function hunt(node: string, ...flags: readonly (string | number)[]) {
  const set = values.set === undefined ? [] : ['--set', values.set];
  return ordeal<Hunted>('hunt', '--node', node, '--workload', 'lin-kv', '--no-shrink', ...set, ...flags);
}

async function repeat(): Promise<void> {
  if (values.busy) keepCoresBusy();
  for (const { name, needs, workload, build } of [...LANGUAGES, ...OTHER_LANGUAGES]) {
    if (!isChosen(name)) continue;
    const missing = needs.find((program) => findProgram(program) === null);
    if (missing !== undefined) {
      console.log(`${name.padEnd(15)} not run: ${missing} is not installed`);
      continue;
    }
    const node = build(directory);
    const faults = ['partition', 'pause', 'slow', 'lossy', 'clock', ...(workload === 'lin-kv' ? ['kill'] : [])];
    const hunted = {
      system: 'maelstrom',
      options: { node },
      workload,
      faults,
      definitions: await withFile(BUILT_IN_DEFINITIONS, 'node', node),
    };
    await repeatSeeds(name, hunted, Number(values.seeds ?? 50));
  }
}

async function mistakes(): Promise<void> {
  for (const [name, { needsKills }] of Object.entries(MISTAKES)) {
    if (!isChosen(name)) continue;
    const faults = needsKills ? ['--faults', 'partition,kill'] : [];
    const { finds, seeds, seconds } = await hunt(
      writeRaft(language, directory, name),
      '--budget',
      values.budget ?? '2m',
      ...faults,
    );
    const [find] = finds;
    const again = find && (await ordeal<{ runs: readonly { sameTrace: boolean | null }[] }>('repro', find.trial));
    const told = find
      ? `found after ${seconds} s, seed ${find.seed}; same trace: ${again?.runs[0]?.sameTrace}; ${find.sentence.slice(0, 70)}`
      : `not found in ${seeds} seeds`;
    console.log(`${name.padEnd(26)} ${told}`);
  }
}

async function correct(): Promise<void> {
  const flags = [
    '--world',
    'simulator',
    '--seeds',
    values.seeds ?? 2000,
    '--faults',
    'partition,kill,pause,slow,lossy,clock',
  ];
  const { outcome, outcomes, seconds, finds } = await hunt(writeRaft(language, directory), ...flags);
  console.log(`${language}: ${outcome} after ${seconds} s`, outcomes, ...finds.map(({ sentence }) => sentence));
}

async function speed(): Promise<void> {
  for (const one of ['go', 'python'] as const) {
    const rates: number[] = [];
    for (const world of ['processes', 'simulator']) {
      const { outcome, seeds, ms } = await hunt(
        writeRaft(one, directory),
        '--world',
        world,
        '--budget',
        values.budget ?? '60s',
      );
      if (outcome !== 'pass') throw new Error(`${one} on ${world}: ${outcome}`);
      rates.push((1000 * seeds) / ms);
    }
    const [real = 0, simulated = 0] = rates;
    console.log(
      `${one}: ${real.toFixed(2)} seeds a second on processes, ${simulated.toFixed(1)} simulated (${(simulated / real).toFixed(1)} times); ${load()}`,
    );
  }
}

const series = { repeat, mistakes, correct, speed }[positionals[0] ?? ''];
if (series === undefined) throw new Error('name a series: repeat, mistakes, correct or speed');
await series();
