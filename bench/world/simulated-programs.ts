/**
 * Measures Maelstrom programs in the deterministic simulator. Run `node bench/world/simulated-programs.ts` with:
 *
 *   repeat [--seeds 50] [--busy]                  for each language: do two runs of a seed have the same trace?
 *   mistakes [--language go] [--set raft=true]    how soon is each planted mistake found, and does it reproduce?
 *   correct [--language go] [--seeds 2000] [--set raft-state=true]    does the example Raft pass without mistakes?
 *   speed [--budget 60s]                          seeds a second, on real processes and simulated
 *
 * `--only NAME,…` chooses languages or mistakes.
 */

import { parseArgs } from 'node:util';
import { findProgram } from '../../systems/installed-server.ts';
import { LANGUAGES, OTHER_LANGUAGES } from '../../test/systems/maelstrom/simulator/languages.ts';
import { MISTAKES, writeRaft } from '../../test/systems/maelstrom/simulator/mistakes.ts';
import { BUILT_IN_DEFINITIONS } from '../../trial/spec/definitions.ts';
import { withFile } from '../../trial/spec/user-files.ts';
import { describeLoadAverage, runOrdeal, scratchDirectory } from '../command.ts';
import { checkDeterminism, keepCoresBusy } from './determinism-check.ts';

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
const isSelected = (name: string): boolean => values.only?.split(',').includes(name) ?? true;

interface HuntOutput {
  readonly outcome: string;
  readonly seeds: number;
  readonly ms: number;
  readonly outcomes: object;
  readonly finds: readonly { readonly seed: number; readonly trial: string; readonly sentence: string }[];
}

function hunt(node: string, ...flags: readonly (string | number)[]) {
  const set = values.set === undefined ? [] : ['--set', values.set];
  return runOrdeal<HuntOutput>('hunt', '--node', node, '--workload', 'lin-kv', '--no-shrink', ...set, ...flags);
}

async function measureDeterminism(): Promise<void> {
  if (values.busy) keepCoresBusy();
  for (const { name, needs, workload, build } of [...LANGUAGES, ...OTHER_LANGUAGES]) {
    if (!isSelected(name)) continue;
    const missing = needs.find((program) => findProgram(program) === null);
    if (missing !== undefined) {
      console.log(`${name.padEnd(15)} not run: ${missing} is not installed`);
      continue;
    }
    const node = build(scratchDirectory);
    const faults = ['partition', 'pause', 'slow', 'lossy', 'clock', ...(workload === 'lin-kv' ? ['kill'] : [])];
    const target = {
      system: 'maelstrom',
      options: { node },
      workload,
      faults,
      definitions: await withFile(BUILT_IN_DEFINITIONS, 'node', node),
    };
    await checkDeterminism(name, target, Number(values.seeds ?? 50));
  }
}

async function huntMistakes(): Promise<void> {
  for (const [name, { needsKills }] of Object.entries(MISTAKES)) {
    if (!isSelected(name)) continue;
    const faults = needsKills ? ['--faults', 'partition,kill'] : [];
    const { finds, seeds, seconds } = await hunt(
      writeRaft(language, scratchDirectory, name),
      '--budget',
      values.budget ?? '2m',
      ...faults,
    );
    const [find] = finds;
    const reproduction =
      find && (await runOrdeal<{ runs: readonly { sameTrace: boolean | null }[] }>('repro', find.trial));
    const summary = find
      ? `found after ${seconds} s, seed ${find.seed}; same trace: ${reproduction?.runs[0]?.sameTrace}; ${find.sentence.slice(0, 70)}`
      : `not found in ${seeds} seeds`;
    console.log(`${name.padEnd(26)} ${summary}`);
  }
}

async function huntCorrectRaft(): Promise<void> {
  const flags = [
    '--world',
    'simulator',
    '--seeds',
    values.seeds ?? 2000,
    '--faults',
    'partition,kill,pause,slow,lossy,clock',
  ];
  const { outcome, outcomes, seconds, finds } = await hunt(writeRaft(language, scratchDirectory), ...flags);
  console.log(`${language}: ${outcome} after ${seconds} s`, outcomes, ...finds.map(({ sentence }) => sentence));
}

async function measureSpeed(): Promise<void> {
  for (const raftLanguage of ['go', 'python'] as const) {
    const rates: number[] = [];
    for (const world of ['processes', 'simulator']) {
      const { outcome, seeds, ms } = await hunt(
        writeRaft(raftLanguage, scratchDirectory),
        '--world',
        world,
        '--budget',
        values.budget ?? '60s',
      );
      if (outcome !== 'pass') throw new Error(`${raftLanguage} on ${world}: ${outcome}`);
      rates.push((1000 * seeds) / ms);
    }
    const [real = 0, simulated = 0] = rates;
    console.log(
      `${raftLanguage}: ${real.toFixed(2)} seeds a second on processes, ${simulated.toFixed(1)} simulated (${(simulated / real).toFixed(1)} times); ${describeLoadAverage()}`,
    );
  }
}

const benchmark = { repeat: measureDeterminism, mistakes: huntMistakes, correct: huntCorrectRaft, speed: measureSpeed }[
  positionals[0] ?? ''
];
if (benchmark === undefined) throw new Error('name a series: repeat, mistakes, correct or speed');
await benchmark();
