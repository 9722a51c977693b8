/**
 * Which scenarios earn their time? This runs one plain simulated hunt of each store with known bugs, and prints each
 * scenario's share of the time and the bugs that it found. Progress goes to standard error.
 *
 *   node bench/series/scenarios.ts --servers DIR [--only REGEX] [--budget 40s] [--cluster-budget 90s] [--results DIR]
 *
 * The bugs are the findings of the track record that have a symptom, and the stores are installed as for those. Rows with
 * the same store and options share a hunt, which is named like "turso,journal=mvcc"; `--only` is matched against that.
 * Each hunt is kept in `--results` (by default "scenarios" in `--servers`), and a kept hunt is not run again.
 *
 * A violation counts for a bug if it has the row's symptom. Two bugs of a store may look alike.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { showsSymptom } from './track-record/findings/reproduce.ts';
import { type FindingSymptom, type PinnedStore, specFileOf } from './track-record/findings/row.ts';
import { FINDINGS } from './track-record/findings/rows.ts';
import { type HuntOutput, loadSavedHunt, runHunt } from './track-record/hunts.ts';
import { ensureStore } from './track-record/install.ts';

/** A store with its settings, and the bugs that are known in it. */
interface Target {
  readonly name: string;
  readonly store: PinnedStore;
  readonly set: readonly string[];
  readonly bugs: { readonly name: string; readonly symptom: FindingSymptom }[];
}

interface ScenarioScore {
  seeds: number;
  ms: number;
  readonly foundFirst: string[];
  readonly foundLater: string[];
}

/** With one thread, the first violation does not depend on the number of cores. A store may read the date. */
const HUNT_ARGS = 'hunt --system ./system.mjs --world simulator --date 2025-01-01 --threads 1 --no-shrink'.split(' ');

const { values: flags } = parseArgs({
  options: {
    servers: { type: 'string' },
    results: { type: 'string' },
    only: { type: 'string', default: '' },
    budget: { type: 'string', default: '40s' },
    'cluster-budget': { type: 'string', default: '90s' },
  },
});
if (flags.servers === undefined) throw new Error('name a folder for the stores with --servers');
const servers = resolve(flags.servers);
const results = resolve(flags.results ?? join(servers, 'scenarios'));

function listTargets(): Target[] {
  const targets = new Map<string, Target>();
  for (const row of FINDINGS) {
    const { name: bugName, store, symptom } = row;
    if (symptom === undefined) continue;
    const file = join(ordealDirectory(), 'bench/stores', store.folder, specFileOf(row));
    const { options = {} } = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
    const set = Object.entries(options).map((option) => option.join('='));
    const name = [store.folder, ...set].join();
    const target = targets.get(name) ?? { name, store, set, bugs: [] };
    target.bugs.push({ name: bugName, symptom });
    targets.set(name, target);
  }
  return [...targets.values()];
}

function loadOrRunHunt({ name, store, set }: Target): HuntOutput {
  const folder = join(results, name);
  const budget = store.isCluster ? flags['cluster-budget'] : flags.budget;
  const args = [...HUNT_ARGS, '--keep-going', '--budget', budget, ...set.flatMap((setting) => ['--set', setting])];
  return loadSavedHunt(folder) ?? runHunt(args, ensureStore(store, servers), folder);
}

function scoreScenarios(hunts: readonly (readonly [Target, HuntOutput])[]) {
  const scores = new Map<string, ScenarioScore>();
  const scoreOf = (scenario: string): ScenarioScore => {
    const score = scores.get(scenario) ?? { seeds: 0, ms: 0, foundFirst: [], foundLater: [] };
    scores.set(scenario, score);
    return score;
  };
  const missed: string[] = [];
  for (const [{ bugs }, { scenarios, finds }] of hunts) {
    for (const [scenario, { seeds, ms }] of Object.entries(scenarios)) {
      scoreOf(scenario).seeds += seeds;
      scoreOf(scenario).ms += ms;
    }
    for (const { name, symptom } of bugs) {
      const matches = finds
        .filter(({ shape, summary, sentence }) => showsSymptom(symptom, shape, `${summary} ${sentence}`))
        .filter(({ sentence }) => symptom.cause?.test(sentence ?? '') ?? true)
        .toSorted((a, b) => a.seed - b.seed);
      const [first, ...later] = new Set(matches.map(({ scenario }) => scenario ?? '(planning)'));
      if (first === undefined) missed.push(name);
      else scoreOf(first).foundFirst.push(name);
      for (const scenario of later) scoreOf(scenario).foundLater.push(name);
    }
  }
  return { scores, missed };
}

function printScores(title: string, hunts: readonly (readonly [Target, HuntOutput])[]): void {
  if (hunts.length === 0) return;
  const { scores, missed } = scoreScenarios(hunts);
  const totalMs = [...scores.values()].reduce((sum, { ms }) => sum + ms, 0);
  const formatNames = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ') || '–';
  console.log(`\n${title}, ${hunts.length} hunts:\n`);
  console.log('| scenario | seeds | share of the time | found first | found later |\n|---|---|---|---|---|');
  for (const [name, { seeds, ms, foundFirst, foundLater }] of [...scores].sort(([, a], [, b]) => b.ms - a.ms)) {
    const share = `${Math.round((100 * ms) / totalMs)} %`;
    console.log(`| \`${name}\` | ${seeds} | ${share} | ${formatNames(foundFirst)} | ${formatNames(foundLater)} |`);
  }
  console.log(`\nNot found: ${formatNames(missed)}`);
}

const targets = listTargets();
const selected = targets.filter(({ name }) => new RegExp(flags.only, 'i').test(name));
if (selected.length === 0)
  throw new Error(`--only matches no hunt; available: ${targets.map(({ name }) => name).join(' ')}`);

const hunts = selected.flatMap((target) => {
  try {
    const hunt = loadOrRunHunt(target);
    console.error(`${target.name}: ${hunt.outcome}, ${hunt.finds.length} violations in ${hunt.seeds} seeds`);
    for (const { seed, summary } of hunt.spoiled) console.error(`  no verdict for seed ${seed}: ${summary}`);
    return [[target, hunt] as const];
  } catch (error) {
    // One store that cannot be installed must not stop the others.
    console.error(`${target.name}: error: ${messageOf(error)}`);
    process.exitCode = 1;
    return [];
  }
});
printScores(
  'Single nodes',
  hunts.filter(([{ store }]) => !store.isCluster),
);
printScores(
  'Clusters',
  hunts.filter(([{ store }]) => store.isCluster),
);
