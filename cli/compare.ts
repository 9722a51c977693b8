/** `ordeal compare`: the same trial on several systems or settings, and one page that shows them side by side. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { Command } from 'commander';
import { type Gap, textsOf } from '../history/gaps/gap.ts';
import { openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import { type SystemResult, summarizeForComparison } from '../reports/comparison/compared-trial.ts';
import { renderComparison } from '../reports/comparison/page.ts';
import { describeComparison, formatSystemName } from '../reports/comparison/sentence.ts';
import { formatDuration } from '../reports/times.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';
import { formatCount } from '../runtime/text.ts';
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
import { buildStore } from './build.ts';
import { addOutputFlags, buildStoreArgs, type OutputFlags } from './flags/parsers.ts';
import { createConfigOption } from './flags/project.ts';
import { addSpecFlags, readSpecFlags } from './flags/spec.ts';
import { withInterruptibleRunner } from './interruptible.ts';
import { listViolations } from './output/failures.ts';
import { formatExamples, type HelpExample } from './output/help-text.ts';
import { formatTableLines, print, printJson, printProblem, printStderr } from './output/print.ts';
import { createProgressListener, createStatusLine } from './output/progress.ts';
import { formatResult, type Result } from './output/result.ts';

type CompareFlags = ProjectFlags & OutputFlags;

const DEFAULT_TIME_MS = 12_000;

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

export function createCompareCommand(setExitCode: (exitCode: number) => void): Command {
  const command = new Command('compare')
    .description('run the same trial on several systems or settings, and show side by side what each lost')
    .argument('<system...>', 'at least two: raft, etcd, redis:wait=1, ./store.js')
    .addOption(createConfigOption());
  addSpecFlags(command, {
    workload: 'what clients do: a name or a file of your own (default: the one in ordeal.yaml, or set)',
    model: true,
    expect: 'the consistency model required to pass, as for run',
    holdMs: true,
    faults:
      'kinds of faults, "all" or "none" (default: the leader is cut off once, or a single node killed, if all allow it)',
    timeMs: 'how long clients and faults run (default: 12s)',
    nodes: 'size of each cluster (default: the smallest default among the systems)',
    clients: true,
    ratePerSecond: true,
    seed: true,
    startMs: true,
    recoveryMs: true,
  });
  return addOutputFlags(command)
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (systems: readonly string[], flags: CompareFlags) => setExitCode(await runCompare(systems, flags)));
}

async function runCompare(names: readonly string[], flags: CompareFlags): Promise<number> {
  if (names.length < 2) throw new InputError('there is nothing to compare: name at least two systems');
  await buildStore(flags);
  const targets = await applyProjectToAll(names.map(parseComparedSystem), flags);
  const fields = { seed: freshSeed(), ...readSpecFlags(flags), workload: targets[0]?.workload ?? 'set' };
  const specs = buildComparisonSpecs(targets.map(specFieldsOf), { timeMs: DEFAULT_TIME_MS, ...fields });
  for (const spec of specs) requireHostSupport(spec);
  const [first] = specs as [CompleteSpec];
  const { seed, workload, nodes, clients, timeMs } = first;
  using database = openResultsDatabase(flags.store, 'write');
  const { tally, trials } = await withInterruptibleRunner({ showsOutput: true }, (runner, signal) =>
    runTrials(names, specs, flags, { runner, signal, store: database }),
  );
  const violations = listViolations(tally, flags.store);
  if (tally.interrupted || trials.length === 0) {
    for (const violation of violations) printStderr(formatResult(violation, flags));
    return tally.exitCode;
  }
  const pagePath = path.join(database.directory, 'reports', `compare-${trials[0]?.trial}.html`);
  const config = flags.config === undefined ? [] : ['--config', flags.config];
  const command = ordealCommand('compare', ...names, ...formatFlags(fields), ...config, ...buildStoreArgs(flags.store));
  const workloadInfo = { name: workload, summary: workloadOf(first).summary };
  writeFileSync(pagePath, renderComparison({ trials, seed, nodes, clients, timeMs, workload: workloadInfo, command }));
  if (flags.json)
    printJson({ ...buildComparisonJson(trials, pagePath, seed, workload), gaps: textsOf(tally.gaps.all) });
  else print(formatResult(buildComparisonResult(trials, violations, tally.gaps.all, pagePath), flags));
  return tally.exitCode;
}

/** One trial at a time, because their latencies are compared. */
async function runTrials(
  names: readonly string[],
  specs: readonly CompleteSpec[],
  flags: CompareFlags,
  { runner, signal, store: database }: { runner: Runner; signal: AbortSignal; store: ResultsDatabase },
) {
  const trials: SystemResult[] = [];
  const tally = new Tally({ needed: specs.length });
  const line = createStatusLine(process.stderr, flags);
  let showProgress = createProgressListener(line);
  function* announceSpecs(): Generator<CompleteSpec> {
    for (const [index, spec] of specs.entries()) {
      const title = `${formatSystemName(names[index] as string)} (${index + 1} of ${specs.length}), seed ${spec.seed}`;
      line.show(() => title);
      showProgress = createProgressListener(line, `${title}: `);
      yield spec;
    }
  }
  const onTrial = ({ stored, summary }: TrialSummary): void => {
    const name = names[tally.trials - 1] as string;
    const spec = specs[tally.trials - 1] as CompleteSpec;
    line.clear();
    if (stored === undefined) printProblem(`the trial of ${name} is broken: ${summary}`);
    else {
      const report = stored.reportPath === null ? null : path.basename(stored.reportPath);
      trials.push(
        summarizeForComparison(
          { name, summary: systemOf(spec).summary },
          loadTrialData(database, stored.id),
          report,
          spec.timeMs * 1e6,
        ),
      );
    }
  };
  const onEvent = (event: TrialEvent): void => void ('progress' in event && showProgress(event.progress));
  const executor = runner.executor('processes', { purpose: 'single', store: database, onEvent });
  await runSeries(announceSpecs(), executor, { tally, signal, onTrial }).finally(line.clear);
  return { tally, trials };
}

function buildComparisonResult(
  trials: readonly SystemResult[],
  violations: readonly Result[],
  gaps: readonly Gap[],
  pagePath: string,
): Result {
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
  const withoutVerdict = trials
    .filter(({ outcome }) => outcome !== 'pass' && outcome !== 'violation')
    .map(({ system, sentence }) => ({ headline: `${formatSystemName(system)}: ${sentence}` }));
  return {
    headline: describeComparison(trials),
    table: formatTableLines(rows),
    failures: [...violations, ...withoutVerdict],
    gaps,
    report: pagePath,
  };
}

function buildComparisonJson(trials: readonly SystemResult[], pagePath: string, seed: number, workload: string) {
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
    page: pagePath,
  };
}
