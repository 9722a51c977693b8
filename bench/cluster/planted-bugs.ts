/**
 * Measures how soon a hunt (simulated trials with random settings and faults) finds each planted bug of the built-in
 * cluster, and how far the failing trial shrinks. Each search starts at seed 1. It runs with all checks and, if the bug
 * breaks linearizability, again with the clients' history alone. Prints a Markdown table for the manual.
 *
 *   node bench/cluster/planted-bugs.ts [SEEDS] [SHRINK_SECONDS] [BUG,BUG,…]
 */

import type { Bug } from '../../cluster/bugs/bug.ts';
import { BUGS } from '../../cluster/bugs/catalogue.ts';
import { pluralize } from '../../runtime/text.ts';
import { runHunt } from '../../series/hunt/driver.ts';
import { HuntTally } from '../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../series/hunt/planning/hosted.ts';
import { createLocalExecutor } from '../../series/hunt/seed-executor.ts';
import { buildSeedSpec } from '../../series/hunt/seed-spec.ts';
import { Runner } from '../../series/runner.ts';
import { shrinkSpec } from '../../series/shrink/shrink.ts';
import type { TrialSummary } from '../../series/summary.ts';
import { collectProvenance } from '../../trial/provenance.ts';

const TIME_MS = 5000;
const seeds = Number(process.argv[2] ?? 1000);
const shrinkMs = Number(process.argv[3] ?? 5) * 1000;
const only = process.argv[4]?.split(',');

interface Detection {
  readonly bug: Bug;
  readonly seed: number;
  readonly cpuMs: number;
}

const runner = new Runner();

/** The first seed that shows the bug itself, or null if none of `seeds` does. */
async function huntForBug(
  bug: Bug,
  invariants: boolean,
): Promise<(Detection & { readonly find: TrialSummary }) | null> {
  const hunt = createHostedHunt({ check: { invariants } }, [bug.name], TIME_MS);
  const endsAt = ({ oracle }: TrialSummary): boolean => invariants || oracle?.violation === 'linearizability';
  const tally = new HuntTally();
  await runHunt(
    { main: hunt },
    { from: 1, seedsMax: seeds, tally, endsAt, createExecutor: () => createLocalExecutor(hunt, runner) },
  );
  const [find, effort] = [...tally.finds].find(([trial]) => endsAt(trial)) ?? [];
  return find === undefined || effort === undefined ? null : { bug, seed: find.seed, cpuMs: effort.cpuMs, find };
}

const selectedBugs = BUGS.filter(({ name }) => only === undefined || only.includes(name));
const found: Detection[] = [];
const foundByHistory: Detection[] = [];
const shrunkSizes: { readonly operations: number; readonly faults: number }[] = [];
const falseAlarms: string[] = [];
for (const bug of selectedBugs) {
  const first = await huntForBug(bug, true);
  process.stderr.write(`${bug.name}: ${first === null ? `not found in ${seeds} seeds` : `seed ${first.seed}`}\n`);
  if (bug.breaks.length === 0) {
    if (first !== null) falseAlarms.push(bug.name);
    continue;
  }
  if (bug.breaks.includes('linearizability')) {
    const detection = await huntForBug(bug, false);
    if (detection !== null) foundByHistory.push(detection);
  }
  if (first === null) continue;
  found.push(first);
  const { seed, find } = first;
  if (find.oracle === null) throw new Error(`seed ${seed} of ${bug.name} failed without an oracle`);
  const spec = buildSeedSpec(seed, createHostedHunt({}, [bug.name], TIME_MS));
  const shrunk = await shrinkSpec(spec, { runner, oracle: find.oracle, budgetMs: shrinkMs });
  if (shrunk === null) throw new Error(`seed ${seed} of ${bug.name} did not fail again`);
  shrunkSizes.push(shrunk.after);
}
await runner.close();

const formatBugNames = (bugs: readonly { readonly name: string }[]): string =>
  bugs.map(({ name }) => `\`${name}\``).join(', ');
const median = (numbers: readonly number[]): number =>
  [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? Number.NaN;
const formatSeconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

const { cpu, cores, node } = collectProvenance();
const harmfulBugs = selectedBugs.filter(({ breaks }) => breaks.length > 0);
const clientVisibleBugs = harmfulBugs.filter(({ breaks }) => breaks.includes('linearizability'));
const missed = harmfulBugs.filter((bug) => !found.some((detection) => detection.bug === bug));
const cpuOf = (detections: readonly Detection[]): number[] => detections.map(({ cpuMs }) => cpuMs);
console.log(`\`node bench/cluster/planted-bugs.ts ${seeds} ${shrinkMs / 1000}\` on ${cores} × ${cpu}, Node ${node}:\n`);
console.log('| first seed that shows it | planted bugs |\n|---|---|');
// One row for each range of seeds: 1, 2 to 10, 11 to 100, and so on.
for (let from = 1; from <= seeds; from = from === 1 ? 2 : (from - 1) * 10 + 1) {
  const to = from === 1 ? 1 : Math.min((from - 1) * 10, seeds);
  const bugsInRange = found.filter(({ seed }) => seed >= from && seed <= to).map(({ bug }) => bug);
  if (bugsInRange.length > 0)
    console.log(`| ${from === to ? from : `${from} to ${to}`} | ${formatBugNames(bugsInRange)} |`);
}
if (missed.length > 0) console.log(`| none of ${seeds} | ${formatBugNames(missed)} |`);
console.log(`
* Found: ${found.length} of ${harmfulBugs.length}, after a median of ${formatSeconds(median(cpuOf(found)))} of processor time and ${formatSeconds(Math.max(...cpuOf(found)))} at most.
* By the clients' history alone, as in a system that can't be looked into: ${foundByHistory.length} of the ${clientVisibleBugs.length} that break linearizability, after a median of
  ${formatSeconds(median(cpuOf(foundByHistory)))} and ${formatSeconds(Math.max(...cpuOf(foundByHistory)))} at most.
* Shrunk for at most ${shrinkMs / 1000} s each, half of the finds have at most ${pluralize(median(shrunkSizes.map(({ operations }) => operations)), 'operation')} and ${pluralize(median(shrunkSizes.map(({ faults }) => faults)), 'fault')}.
* The harmless change that must not be found: ${falseAlarms.length === 0 ? 'not found' : `FOUND: ${falseAlarms.join(', ')}`}.`);
