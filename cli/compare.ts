/** `ordeal compare`: the same trial on several systems or settings, and one page that shows them side by side. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Command } from 'commander';
import { openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import { type SystemResult, summarizeForComparison } from '../reports/comparison/compared-trial.ts';
import { renderComparison } from '../reports/comparison/page.ts';
import { describeComparison, formatSystemName } from '../reports/comparison/sentence.ts';
import { formatDuration } from '../reports/times.ts';
import { formatCount } from '../reports/wording.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';
import { buildComparisonSpecs, parseComparedSystem } from '../series/compare/compare.ts';
import type { Runner } from '../series/runner.ts';
import { runSeries } from '../series/series.ts';
import type { TrialEvent, TrialSummary } from '../series/summary.ts';
import { Tally } from '../series/tally.ts';
import { InputError } from '../trial/input-error.ts';
import { applyProjectToAll, type ProjectFlags, specFieldsOf } from '../trial/project/project.ts';
import { systemOf, workloadOf } from '../trial/spec/definitions.ts';
import { formatFlags } from '../trial/spec/fields.ts';
import { requireHostSupport } from '../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';
import { freshSeed } from '../trial/spec/spec.ts';
import { loadTrialData } from '../trial/trial-report.ts';
import { type OutputFlags, storeWords, withOutputFlags } from './flags/parsers.ts';
import { configOption } from './flags/project.ts';
import { givenFields, withFields } from './flags/spec.ts';
import { interruptible } from './interruptible.ts';
import { runInNetwork } from './network.ts';
import { gapLines } from './output/gap-lines.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';
import { complain, print, printJson, say, tableLines } from './output/print.ts';
import { progressLine } from './output/progress.ts';
import { violationLines } from './output/violation-lines.ts';

type CompareFlags = ProjectFlags & OutputFlags;

const TIME_MS = 12_000;

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal compare redis redis:wait=1 etcd raft', explanation: 'Isolate the leader and count lost writes' },
  {
    command: 'ordeal compare etcd raft --faults partition,kill --time 30s',
    explanation: 'Choose the faults and the duration',
  },
  {
    command: 'ordeal compare ./my-store.js ./my-store.js:sync=true --workload queue',
    explanation: 'Compare two settings of your own store',
  },
];

const HELP_NOTES = `
Name each system as for ordeal run --system, with any --set options after a colon. The exit code is the worst of
all trials: violation (1), then broken (4), unknown (2), vacuous (3), pass (0).`;

export function compareCommand(finished: (exitCode: number) => void): Command {
  const command = new Command('compare')
    .description('run the same trial on several systems or settings, and show side by side what each lost')
    .argument('<system...>', 'at least two: raft, etcd, redis:wait=1, ./store.js')
    .addOption(configOption());
  withFields(command, {
    workload: 'what clients do: a name or a file of your own (default: the one in ordeal.yaml, or set)',
    model: true,
    expect: 'the consistency model required to pass, as for run',
    holdMs: true,
    faults: 'kinds of faults, "all" or "none" (default: the leader is cut off once, if all can be partitioned)',
    timeMs: 'how long clients and faults run (default: 12s)',
    nodes: 'size of each cluster (default: the smallest default among the systems)',
    clients: true,
    ratePerSecond: true,
    seed: true,
  });
  return withOutputFlags(command)
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (systems: readonly string[], flags: CompareFlags) => finished(await compare(systems, flags)));
}

async function compare(names: readonly string[], flags: CompareFlags): Promise<number> {
  if (names.length < 2) throw new InputError('there is nothing to compare: name at least two systems');
  const { tested, network } = await applyProjectToAll(names.map(parseComparedSystem), flags);
  const inNetwork = await runInNetwork(network);
  if (inNetwork !== null) return inNetwork;
  const given = { seed: freshSeed(), ...givenFields(flags), workload: tested[0]?.workload ?? 'set' };
  const specs = buildComparisonSpecs(tested.map(specFieldsOf), { timeMs: TIME_MS, ...given });
  for (const spec of specs) requireHostSupport(spec);
  const [first] = specs as [CompleteSpec];
  const { seed, workload, nodes, clients, timeMs } = first;
  const store = openResultsDatabase(flags.store, 'write');
  try {
    const { tally, trials } = await interruptible({ showsOutput: true }, (runner, signal) =>
      runAll(names, specs, flags, { runner, signal, store }),
    );
    const violations = violationLines(tally, flags.store);
    if (tally.interrupted || trials.length === 0) {
      say(violations);
      return tally.exitCode;
    }
    const page = path.join(store.directory, 'reports', `compare-${trials[0]?.trial}.html`);
    const config = flags.config === undefined ? [] : ['--config', flags.config];
    const command = ordealCommand('compare', ...names, ...formatFlags(given), ...config, ...storeWords(flags.store));
    const tried = { name: workload, summary: workloadOf(first).summary };
    writeFileSync(page, renderComparison({ trials, seed, nodes, clients, timeMs, workload: tried, command }));
    if (flags.json) printJson({ ...asJson(trials, page, seed, workload), gaps: tally.gaps.sentences });
    else print(asText(trials, violations, tally.gaps.sentences, page));
    return tally.exitCode;
  } finally {
    store.close();
  }
}

/** One trial at a time, because their latencies are compared. */
async function runAll(
  names: readonly string[],
  specs: readonly CompleteSpec[],
  { quiet }: CompareFlags,
  { runner, signal, store }: { runner: Runner; signal: AbortSignal; store: ResultsDatabase },
) {
  const trials: SystemResult[] = [];
  const tally = new Tally({ needed: specs.length });
  let line = progressLine(process.stderr);
  function* announced(): Generator<CompleteSpec> {
    for (const [at, spec] of specs.entries()) {
      if (!quiet) say(`${formatSystemName(names[at] as string)} (${at + 1} of ${specs.length}), seed ${spec.seed}\n`);
      line = progressLine(process.stderr);
      yield spec;
    }
  }
  const onTrial = ({ stored, summary }: TrialSummary): void => {
    const name = names[tally.trials - 1] as string;
    const spec = specs[tally.trials - 1] as CompleteSpec;
    line.clear();
    if (stored === undefined) complain(`the trial of ${name} is broken: ${summary}`);
    else {
      const report = stored.reportPath === null ? null : path.basename(stored.reportPath);
      trials.push(
        summarizeForComparison(
          { name, summary: systemOf(spec).summary },
          loadTrialData(store, stored.id),
          report,
          spec.timeMs * 1e6,
        ),
      );
    }
  };
  const onEvent = (event: TrialEvent): void => void ('progress' in event && !quiet && line.update(event.progress));
  const executor = runner.executor('processes', { purpose: 'single', store, onEvent });
  await runSeries(announced(), executor, { tally, signal, onTrial });
  return { tally, trials };
}

function asText(trials: readonly SystemResult[], violations: string, gaps: readonly string[], page: string): string {
  const rows = [
    ['', 'lost', 'longest outage', 'median latency', 'p99 latency', 'verdict'],
    ...trials.map(({ system, lost, confirmed, silenceNs, latency, outcome }) => [
      formatSystemName(system),
      lost === null ? 'unknown' : `${formatCount(lost)} of ${formatCount(confirmed)}`,
      formatDuration(silenceNs),
      latency === null ? '–' : formatDuration(latency.p50),
      latency === null ? '–' : formatDuration(latency.p99),
      outcome,
    ]),
  ];
  const unexplained = trials.filter(({ outcome, answeredWrongly }) => outcome !== 'pass' && !answeredWrongly);
  const reasons = unexplained.map(({ system, sentence }) => `  ${formatSystemName(system)}: ${sentence}\n`);
  const table = tableLines(rows).join('\n');
  const closing = [...gapLines('gaps  ', gaps), `  page  ${page}`].join('\n');
  return `${describeComparison(trials)}\n\n${table}\n${reasons.join('')}${violations}\n${closing}\n`;
}

function asJson(trials: readonly SystemResult[], page: string, seed: number, workload: string): object {
  return {
    sentence: describeComparison(trials),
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
