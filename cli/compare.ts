/** `ordeal compare`: the same trial on several systems or settings, and one page that shows them side by side. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Command } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import { openStore } from '../history/store/store.ts';
import { type ComparedTrial, comparedTrial } from '../reports/comparison/compared-trial.ts';
import { renderComparison } from '../reports/comparison/page.ts';
import { comparisonSentence, systemWords } from '../reports/comparison/sentence.ts';
import { duration } from '../reports/times.ts';
import { count } from '../reports/wording.ts';
import { ordealCommand } from '../runtime/shell-word.ts';
import { comparisonSpecs, contestantOf } from '../series/compare/compare.ts';
import { InputError } from '../trial/input-error.ts';
import { runTrial } from '../trial/run.ts';
import { BUILT_IN, systemOf, workloadOf } from '../trial/spec/definitions.ts';
import { isFileName } from '../trial/spec/file-name.ts';
import { withFile } from '../trial/spec/user-files.ts';
import { trialData } from '../trial/trial-report.ts';
import { onEnding } from './ending.ts';
import { DEFAULT_STORE, durationFlag, integerFlag, listFlag } from './flags.ts';
import { print, printJson, say } from './print.ts';
import { progressLine } from './progress.ts';
import { expandFaults, freshSeed } from './run.ts';

interface CompareFlags {
  readonly workload: string;
  readonly faults?: string[];
  readonly time?: number;
  readonly nodes?: number;
  readonly clients?: number;
  readonly rate?: number;
  readonly seed?: number;
  readonly store: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

const TIME_MS = 12_000;

const EXAMPLES = `
Examples:
  ordeal compare redis redis:wait=1 etcd raft      isolate the leader and count lost writes
  ordeal compare etcd raft --faults partition,kill --time 30s
  ordeal compare ./my-store.js ./my-store.js:sync=true --workload queue

Name each system as for ordeal run --system, with any --set options after a colon. The exit code is the worst of
all trials: violation (1), then broken (4), unknown (2), vacuous (3), pass (0).`;

export function compareCommand(finished: (exitCode: number) => void): Command {
  return new Command('compare')
    .description('run the same trial on several systems or settings, and show side by side what each lost')
    .argument('<system...>', 'at least two: raft, etcd, redis:wait=1, ./store.js')
    .option('--workload <name>', 'what clients do: a name or a file of your own', 'set')
    .option('--faults <list>', 'kinds of faults, "all" or "none" (default: the leader is cut off once)', listFlag)
    .option('--time <duration>', 'how long clients and faults run (default: 12s)', durationFlag)
    .option('--nodes <n>', 'size of each cluster (default: the smallest default among the systems)', integerFlag)
    .option('--clients <n>', 'concurrent clients (default: 15)', integerFlag)
    .option('--rate <n>', 'total operations per second; 0: as fast as possible (default: 400)', integerFlag)
    .option('--seed <n>', 'random seed (default: a new one, which is printed)', integerFlag)
    .option('--store <dir>', 'directory of the store and its reports', DEFAULT_STORE)
    .option('--json', 'print one JSON object instead of text')
    .option('--quiet', 'no progress on standard error')
    .addHelpText('after', EXAMPLES)
    .action(async (systems: readonly string[], flags: CompareFlags) => finished(await compare(systems, flags)));
}

async function compare(names: readonly string[], flags: CompareFlags): Promise<number> {
  if (names.length < 2) throw new InputError('there is nothing to compare: name at least two systems');
  const contestants = names.map(contestantOf);
  let definitions = BUILT_IN;
  for (const { system } of contestants)
    if (isFileName(system)) definitions = await withFile(definitions, 'system', system);
  if (isFileName(flags.workload)) definitions = await withFile(definitions, 'workload', flags.workload);
  const { workload, clients, nodes, time = TIME_MS } = flags;
  const seed = flags.seed ?? freshSeed();
  const specs = comparisonSpecs(contestants, {
    seed,
    definitions,
    workload,
    timeMs: time,
    ...(nodes !== undefined && { nodes }),
    ...(clients !== undefined && { clients }),
    ...(flags.rate !== undefined && { ratePerSecond: flags.rate }),
    ...(flags.faults !== undefined && { faults: expandFaults(flags.faults) }),
  });
  const [first] = specs;
  if (first === undefined) throw new Error('no specs');
  const store = openStore(flags.store, 'write');
  const interrupt = new AbortController();
  const stopListening = onEnding(() => interrupt.abort());
  try {
    const trials: ComparedTrial[] = [];
    for (const [at, spec] of specs.entries()) {
      const name = names[at] as string;
      const line = progressLine(process.stderr);
      if (!flags.quiet) say(`${systemWords(name)} (${at + 1} of ${specs.length}), seed ${seed}\n`);
      const { id, interrupted, reportPath } = await runTrial(spec, {
        store,
        signal: interrupt.signal,
        ...(flags.quiet ? {} : { onProgress: line.update }),
      });
      line.clear();
      if (interrupted) return EXIT_INTERRUPTED;
      const report = reportPath === null ? null : path.basename(reportPath);
      trials.push(
        comparedTrial({ name, summary: systemOf(spec).summary }, trialData(store, id), report, spec.timeMs * 1e6),
      );
    }
    const page = path.join(store.directory, 'reports', `compare-${trials[0]?.trial}.html`);
    writeFileSync(
      page,
      renderComparison({
        trials,
        seed,
        nodes: first.nodes,
        clients: first.clients,
        timeMs: first.timeMs,
        workload: { name: workload, summary: workloadOf(first).summary },
        command: ordealCommand('compare', ...names, ...givenFlags(flags), '--seed', seed),
      }),
    );
    if (flags.json) printJson(asJson(trials, page, seed, workload));
    else print(asText(trials, page));
    return exitCodeOf(worstOf(trials.map(({ outcome }) => outcome)));
  } finally {
    stopListening();
    store.close();
  }
}

/** The command-line arguments needed to repeat this comparison. */
function givenFlags({
  workload,
  faults,
  time,
  nodes,
  clients,
  rate,
  store,
}: CompareFlags): readonly (string | number)[] {
  const given = {
    '--workload': workload,
    '--faults': faults?.join(),
    '--time': time === undefined ? undefined : `${time}ms`,
    '--nodes': nodes,
    '--clients': clients,
    '--rate': rate,
    '--store': store === DEFAULT_STORE ? undefined : store,
  };
  return Object.entries(given).flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]));
}

function asText(trials: readonly ComparedTrial[], page: string): string {
  const rows = [
    ['', 'lost', 'longest outage', 'median latency', 'p99 latency', 'verdict'],
    ...trials.map(({ system, lost, confirmed, silenceNs, latency, outcome }) => [
      systemWords(system),
      lost === null ? 'unknown' : `${count(lost)} of ${count(confirmed)}`,
      duration(silenceNs),
      latency === null ? '–' : duration(latency.p50),
      latency === null ? '–' : duration(latency.p99),
      outcome,
    ]),
  ];
  const widths = rows[0]?.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0))) ?? [];
  const table = rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  const unproved = trials.filter(({ outcome }) => outcome !== 'pass' && outcome !== 'violation');
  const reasons = unproved.map(({ system, sentence }) => `  ${systemWords(system)}: ${sentence}\n`);
  return `${comparisonSentence(trials)}\n\n${table.map((line) => `  ${line}\n`).join('')}${reasons.join('')}\n  page  ${page}\n`;
}

function asJson(trials: readonly ComparedTrial[], page: string, seed: number, workload: string): object {
  return {
    sentence: comparisonSentence(trials),
    seed,
    workload,
    systems: trials.map(
      ({ system, trial, outcome, confirmed, lost, silenceNs, latency, faults, beganAt, sentence }) => ({
        system,
        trial,
        outcome,
        sentence,
        confirmed,
        lost,
        longestSilenceMs: Math.round(silenceNs / 1e6),
        p50Ms: latency === null ? null : latency.p50 / 1e6,
        p99Ms: latency === null ? null : latency.p99 / 1e6,
        faults: faults.map(({ kind, targets, startedAt, endedAt }) => ({
          kind,
          targets,
          fromMs: Math.round((startedAt - beganAt) / 1e6),
          toMs: endedAt === null ? null : Math.round((endedAt - beganAt) / 1e6),
        })),
      }),
    ),
    page,
  };
}
