/**
 * Measures how soon the swarm finds each planted bug and how far the failing trial shrinks. Prints "Planted bugs" of
 * docs/reference/measurements.md. Each search starts at seed 1 and runs twice: with all oracles, then with the client
 * history alone. Usage: `npx tsx bench/cluster/planted-bugs.ts [SEEDS] [SHRINK_SECONDS] [BUG,BUG,…]`
 */

import type { Bug } from '../../cluster/bugs/bug.ts';
import { BUGS } from '../../cluster/bugs/catalogue.ts';
import { pluralize } from '../../reports/wording.ts';
import { runHunt } from '../../series/hunt/driver.ts';
import { createHostedHunt } from '../../series/hunt/hunt.ts';
import { buildScenarioSpec } from '../../series/hunt/scenario-spec.ts';
import { createLocalExecutor } from '../../series/hunt/seed-executor.ts';
import { Runner } from '../../series/runner.ts';
import { shrinkSpec } from '../../series/shrink/shrink.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { collectProvenance } from '../../trial/provenance.ts';

const TIME_MS = 5000;
const seeds = Number(process.argv[2] ?? 1000);
const shrinkMs = Number(process.argv[3] ?? 5) * 1000;
const only = process.argv[4]?.split(',');

interface Found {
  readonly bug: Bug;
  readonly seed: number;
  readonly cpuMs: number;
}

const runner = new Runner();

/** The first seed that shows the bug itself, or null if none of `seeds` does. */
async function firstFind(bug: Bug, invariants: boolean): Promise<(Found & { readonly find: TrialSummary }) | null> {
  const hunt = createHostedHunt({ check: { invariants } }, [bug.name], TIME_MS);
  const endsAt = ({ oracle }: TrialSummary): boolean => invariants || oracle?.violation === 'linearizability';
  const tally = new Tally();
  await runHunt(
    { main: hunt },
    { from: 1, seedsMax: seeds, tally, endsAt, hunters: () => createLocalExecutor(hunt, runner) },
  );
  const [find, effort] = [...tally.finds].find(([trial]) => endsAt(trial)) ?? [];
  return find === undefined || effort === undefined ? null : { bug, seed: find.seed, cpuMs: effort.cpuMs, find };
}

const wanted = BUGS.filter(({ name }) => only === undefined || only.includes(name));
const found: Found[] = [];
const byHistory: Found[] = [];
const sizes: { readonly operations: number; readonly faults: number }[] = [];
const falseFinds: string[] = [];
for (const bug of wanted) {
  const first = await firstFind(bug, true);
  process.stderr.write(`${bug.name}: ${first === null ? `not found in ${seeds} seeds` : `seed ${first.seed}`}\n`);
  if (bug.breaks.length === 0) {
    if (first !== null) falseFinds.push(bug.name);
    continue;
  }
  if (bug.breaks.includes('linearizability')) {
    const seen = await firstFind(bug, false);
    if (seen !== null) byHistory.push(seen);
  }
  if (first === null) continue;
  found.push(first);
  const { seed, find } = first;
  if (find.oracle === null) throw new Error(`seed ${seed} of ${bug.name} failed without an oracle`);
  const spec = buildScenarioSpec(seed, { bugs: [bug.name], timeMs: TIME_MS });
  const small = await shrinkSpec(spec, { runner, oracle: find.oracle, budgetMs: shrinkMs });
  if (small === null) throw new Error(`seed ${seed} of ${bug.name} did not fail again`);
  sizes.push(small.after);
}
await runner.close();

const names = (bugs: readonly { readonly name: string }[]): string => bugs.map(({ name }) => `\`${name}\``).join(', ');
const median = (numbers: readonly number[]): number =>
  [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Number.NaN;
const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const { cpu, cores, node } = collectProvenance();
const real = wanted.filter(({ breaks }) => breaks.length > 0);
const visible = real.filter(({ breaks }) => breaks.includes('linearizability'));
const missed = real.filter((bug) => !found.some((one) => one.bug === bug));
const cpuOf = (some: readonly Found[]): number[] => some.map(({ cpuMs }) => cpuMs);
console.log(
  `\`npx tsx bench/cluster/planted-bugs.ts ${seeds} ${shrinkMs / 1000}\` on ${cores} × ${cpu}, Node ${node}:\n`,
);
console.log('| first seed that shows it | planted bugs |\n|---|---|');
for (let from = 1; from <= seeds; from = from === 1 ? 2 : (from - 1) * 10 + 1) {
  const to = from === 1 ? 1 : Math.min((from - 1) * 10, seeds);
  const here = found.filter(({ seed }) => seed >= from && seed <= to).map(({ bug }) => bug);
  if (here.length > 0) console.log(`| ${from === to ? from : `${from} to ${to}`} | ${names(here)} |`);
}
if (missed.length > 0) console.log(`| none of ${seeds} | ${names(missed)} |`);
console.log(`
* Found: ${found.length} of ${real.length}, after a median of ${seconds(median(cpuOf(found)))} of processor time and ${seconds(Math.max(...cpuOf(found)))} at most.
* By the clients' history alone, as in a system that can't be looked into: ${byHistory.length} of the ${visible.length} that break linearizability, after a median of
  ${seconds(median(cpuOf(byHistory)))} and ${seconds(Math.max(...cpuOf(byHistory)))} at most.
* Shrunk for at most ${shrinkMs / 1000} s each, half of the finds have at most ${pluralize(median(sizes.map(({ operations }) => operations)), 'operation')} and ${pluralize(median(sizes.map(({ faults }) => faults)), 'fault')}.
* The harmless change that must not be found: ${falseFinds.length === 0 ? 'not found' : `FOUND: ${falseFinds.join(', ')}`}.`);
