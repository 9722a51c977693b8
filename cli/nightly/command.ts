/**
 * `ordeal nightly`: the CI job. It plans regressions, canaries (known bugs that must be caught), trials and a hunt from
 * the date, runs them within a time budget, and publishes the results as they come in.
 */

import { Command, InvalidArgumentError, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import { openNightlyRunLog } from '../../history/store/nightly-run-log.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { DEFAULT_OUT } from '../../reports/nightly/default-out.ts';
import { nightlyExitCodeOf } from '../../reports/nightly/outcome.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import { readTestedCode } from '../../series/failure/tested-code.ts';
import { discoverWorkloads } from '../../series/nightly/discover-workloads.ts';
import { recallFailures } from '../../series/nightly/failures/memory.ts';
import { loadNightlyInputs } from '../../series/nightly/load-inputs.ts';
import { planNightlyRun, type Shard, selectShard } from '../../series/nightly/plan.ts';
import { startPublisher } from '../../series/nightly/publisher.ts';
import type { QueuedNightlyRun } from '../../series/nightly/queue/sender.ts';
import { deleteOldPasses } from '../../series/nightly/retention.ts';
import { executeNightlyRun } from '../../series/nightly/run.ts';
import type { Config } from '../../trial/project/config.ts';
import { withoutUndefined } from '../../trial/project/project.ts';
import { chooseDate } from '../../trial/spec/date.ts';
import { parseDurationFlag, parseListFlag } from '../../trial/spec/flag-values.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import { buildStore } from '../build.ts';
import {
  createQuietOption,
  createThreadsOption,
  createVerboseOption,
  DEFAULT_RESULTS_FOLDER,
} from '../flags/parsers.ts';
import { createConfigOption } from '../flags/project.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { print, printJson, printProblem, printStderr } from '../output/print.ts';
import { onShutdownRequest } from '../shutdown.ts';
import { createRequireEarlierOption, type EarlierRunsFlags, requireEarlierRuns } from './earlier-runs.ts';
import { describePlan, printNightlyRun, withOutputDirectory } from './output.ts';
import { createNightlyProgress } from './progress.ts';

interface NightlyFlags extends EarlierRunsFlags {
  readonly system?: string;
  readonly node?: string;
  readonly workload?: string;
  readonly config?: string;
  readonly budget?: number;
  readonly out: string;
  readonly seedOf?: string;
  readonly date?: string;
  readonly queue?: string;
  readonly shard?: Shard;
  readonly threads?: number;
  readonly bug?: string[];
  readonly dryRun?: boolean;
  readonly json?: boolean;
  readonly verbose?: boolean;
  readonly quiet?: boolean;
}

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal nightly', explanation: 'Run regressions, canaries, trials and a hunt, in 30 minutes' },
  {
    command: 'ordeal nightly --budget 10m --out results',
    explanation: 'Finish in 10 minutes, and write the pages to results/',
  },
  { command: 'ordeal nightly --seed-of 2026-11-20 --dry-run', explanation: 'Print the plan for that date' },
  {
    command: 'ordeal nightly --budget 8h --shard 3/16',
    explanation: 'Run the third of 16 shards, to be joined by ordeal merge',
  },
  { command: 'ordeal nightly --bug no-dedupe', explanation: 'Check that a planted bug fails the run' },
];

const HELP_NOTES = `
The --out directory gets index.html, junit.xml, summary.md, result.json, the reports of the trials and a bundle of each
failure. They are updated throughout the run, so they exist even if it is interrupted. The exit code is the worst of all
trials: violation (1), then broken (4), unknown (2), vacuous (3), pass (0); 130 if it was interrupted. A planted bug
that is not caught makes the nightly run broken. No run passes while an earlier violation is open, unless it is expected.`;

export function createNightlyCommand(setExitCode: (exitCode: number) => void): Command {
  return new Command('nightly')
    .description('the CI job: regressions, canaries, a matrix of trials, and hunting within a budget')
    .addOption(createConfigOption())
    .option(
      '--budget <duration>',
      'wall time of the whole nightly run, all shards together (default: 30m)',
      parseDurationFlag,
    )
    .option('--out <dir>', "directory for the nightly run's pages and files", DEFAULT_OUT)
    .option('--system <name>', "the system to test in place of the configuration's: a name or a file")
    .option('--node <program>', "the Maelstrom node to test in place of the configuration's system")
    .option('--workload <name>', "what its clients do in place of the configuration's workloads: a name or a file")
    .option('--store <dir>', 'the results folder, which records earlier nightly runs', DEFAULT_RESULTS_FOLDER)
    .addOption(createRequireEarlierOption())
    .option('--seed-of <date>', 'use the plan of this date, such as 2026-11-20 (default: today, UTC)', parseDateFlag)
    .option('--date <date>', 'the date that simulated servers and programs see, as for run; regressions keep their own')
    .option('--shard <i/n>', 'the i-th of n parts of the plan, for n machines', parseShardFlag)
    .addOption(createThreadsOption())
    .addOption(
      new Option(
        '--queue <url>',
        'hand the work to `ordeal worker` on other machines, through this Redis server',
      ).conflicts('shard'),
    )
    .option(
      '--bug <names>',
      'plant bugs in every trial, to check that the run fails; it is left out of trends',
      parseListFlag,
    )
    .option('--dry-run', 'print the plan and exit; a system is started briefly if its workloads must be chosen')
    .option('--json', 'print the result as one JSON object')
    .addOption(createVerboseOption())
    .addOption(createQuietOption())
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: NightlyFlags) => {
      setExitCode(await (flags.dryRun ? runNightly(flags) : withOutputDirectory(flags.out, () => runNightly(flags))));
    });
}

async function runNightly(flags: NightlyFlags): Promise<number> {
  requireEarlierRuns(flags);
  await buildStore(flags);
  const startedAt = performance.now();
  const { file, config: configured, regressions, notes } = await loadNightlyInputs(flags);
  for (const note of notes) printProblem(note);
  const simulatedDate = chooseDate(flags.date);
  const { discoveries, isInterrupted } = await withInterruptibleRunner(
    { max: flags.threads },
    async (runner, signal) => ({
      discoveries: await discoverWorkloads(configured, {
        runner,
        signal: abortAfter(configured.budget, signal),
        date: simulatedDate,
      }),
      isInterrupted: signal.aborted,
    }),
  );
  const discoveredWorkloads = discoveries.map(({ system, settings, workloads }) => ({ system, settings, workloads }));
  const config = { ...configured, discoveredWorkloads };
  const date = flags.seedOf ?? readUtcDate();
  const fullPlan = planNightlyRun(config, {
    date,
    simulatedDate,
    bugs: flags.bug ?? [],
    regressions,
    shards: flags.shard?.count,
  });
  const shard = flags.shard ?? null;
  const plan = shard === null ? fullPlan : selectShard(fullPlan, shard);
  if (flags.dryRun) {
    // Schema: nightly-dry-run
    if (flags.json) printJson(plan);
    else print(describePlan(plan, shard));
    const finds = discoveries.flatMap(({ tally }) => [...tally.finds.keys()]);
    for (const { summary } of finds) printProblem(`a trial that chose the workloads had a violation: ${summary}`);
    if (finds.length > 0) return exitCodeOf('violation');
    return isInterrupted ? EXIT_INTERRUPTED : 0;
  }
  for (const item of plan.items) if (item.kind === 'trial') requireHostSupport(item.spec);
  const planningMs = performance.now() - startedAt;
  if (flags.verbose && !flags.quiet) printStderr(describePlan(plan, shard));
  const progress = createNightlyProgress(flags);
  const notify = (problem: string): void => {
    progress.clear();
    printProblem(problem);
  };

  const runLog = openNightlyRunLog(flags.store, 'write');
  const interrupt = new AbortController();
  const onSignal = (): void => {
    progress.clear();
    if (!flags.quiet) printStderr('interrupted: judging the results so far; interrupt again to exit immediately\n');
    interrupt.abort();
  };
  const stopListening = onShutdownRequest(onSignal);
  if (isInterrupted) onSignal();
  let queued: QueuedNightlyRun | undefined;
  let isFinished = false;
  try {
    if (flags.queue !== undefined) {
      const { queueNightlyRun } = await import('../../series/nightly/queue/sender.ts');
      queued = await queueNightlyRun(plan, { url: flags.queue, notify }, (text) =>
        progress.onProgress({ id: 'queue' }, text),
      );
    }
    const earlierRuns = runLog.list();
    const code = readTestedCode();
    const { nights: lookbackRuns } = config.memory;
    const publisher = startPublisher({
      out: flags.out,
      earlier: earlierRuns,
      lookbackRuns,
      runLog: shard === null ? runLog : null,
    });
    const nightlyRun = await executeNightlyRun(plan, {
      id: shard === null && plan.bugs.length === 0 ? runLog.claimId(plan.date) : runLog.freshId(plan.date),
      code,
      remote: queued,
      threads: flags.threads,
      planningMs,
      discoveries,
      shard,
      config: file,
      targetOverrides: withoutUndefined({ system: flags.system, node: flags.node, workload: flags.workload }),
      memory: recallFailures(fullPlan, {
        ...flags,
        file,
        config,
        earlier: earlierRuns,
        shard,
        code,
        today: readUtcDate(),
      }),
      paths: { store: flags.store, out: flags.out },
      signal: interrupt.signal,
      onChange: (state) => {
        publisher.update(state);
        progress.onChange(state);
      },
      onProgress: progress.onProgress,
    });
    progress.clear();
    const page = publisher.finish(nightlyRun);
    if (shard === null) pruneOldPasses(flags.store, config, [...earlierRuns, nightlyRun]);
    printNightlyRun(page, flags);
    isFinished = !nightlyRun.interrupted;
    return nightlyExitCodeOf(nightlyRun);
  } finally {
    await queued?.close(isFinished);
    progress.clear();
    stopListening();
    runLog.close();
  }
}

function pruneOldPasses(directory: string, config: Config, nightlyRuns: Parameters<typeof deleteOldPasses>[1]): void {
  using database = openResultsDatabase(directory, 'write');
  deleteOldPasses(database, nightlyRuns, config.memory.keepTrials);
}

/** The plan's seeds depend on the date, not the time. */
export function readUtcDate(): string {
  return new Date().toISOString().slice(0, 10);
}

function parseDateFlag(text: string): string {
  const date = /^\d{4}-\d{2}-\d{2}$/.test(text) ? new Date(`${text}T00:00:00Z`) : null;
  if (date === null || Number.isNaN(date.getTime()) || date.toISOString().slice(0, 10) !== text)
    throw new InvalidArgumentError(`"${text}" is not a date; write for example 2026-11-20.`);
  return text;
}

function parseShardFlag(text: string): Shard {
  const [, index, count] = /^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? [];
  const shard = { index: Number(index), count: Number(count) };
  if (!(shard.index >= 1 && shard.index <= shard.count && shard.count <= 1000))
    throw new InvalidArgumentError(`"${text}" is not a shard; write i/n with i from 1 to n, for example 3/16.`);
  return shard;
}
