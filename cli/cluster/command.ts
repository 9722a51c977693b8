/**
 * `ordeal cluster`: starts the built-in Raft cluster with a REPL. The operations and faults that the user types are
 * recorded and judged like any other trial.
 */

import { join } from 'node:path';
import { Command } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf } from '../../history/outcome.ts';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { createSingleTrialOptions } from '../../series/runner.ts';
import type { TestTarget } from '../../trial/project/project.ts';
import { COMMAND_NAMES } from '../../trial/repl/commands.ts';
import { DataFolder } from '../../trial/repl/data-folder.ts';
import { ReplDriver } from '../../trial/repl/driver.ts';
import { buildReplSpec, buildSpecForFolder } from '../../trial/repl/spec.ts';
import { parseDurationFlag } from '../../trial/spec/flag-values.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { DEFAULT_RESULTS_FOLDER, type OutputFlags } from '../flags/parsers.ts';
import { addSpecFlags, readSpecFlags } from '../flags/spec.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { printStderr } from '../output/print.ts';
import { printTrial } from '../run/output.ts';
import { formatReplHelp } from './help.ts';
import { Terminal } from './terminal.ts';

interface ClusterFlags extends OutputFlags, TestTarget {
  readonly data?: string;
  readonly electionTimeout?: number;
}

/** 128 + SIGPIPE. */
const EXIT_CLOSED_PIPE = 141;

const PROMPT_HELP = `
Commands, at the prompt or one per line on standard input:
${formatReplHelp(COMMAND_NAMES)}`;

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal cluster', explanation: 'Start five nodes and a prompt' },
  { command: 'ordeal cluster --nodes 3 --data demo', explanation: 'Keep the data for the next session' },
  { command: 'ordeal cluster --bug follower-read', explanation: 'Plant a bug, and try to get a stale read' },
  { command: 'ordeal cluster < commands.txt', explanation: 'Run a script' },
];

const HELP_NOTES = `
Answers go to standard output, all else to standard error. The exit code is the verdict's: a command that fails or is
mistyped does not change it. If no answer could have been wrong, the trial is "vacuous" (exit code 3).`;

export function createClusterCommand(setExitCode: (exitCode: number) => void): Command {
  const command = new Command('cluster')
    .description('start the built-in cluster, type operations and faults, and have them judged as a trial')
    .option(
      '--data <dir>',
      "keep the nodes' data in this folder, and resume from the data already there (default: start empty)",
    );
  addSpecFlags(command, {
    nodes: 'size of a new cluster (default: 5)',
    bugs: 'switch planted bugs on; `ordeal bugs` lists them',
    operationTimeoutMs: 'how long an operation keeps trying (default: 5s)',
  });
  return command
    .option(
      '--election-timeout <duration>',
      'slow elections down: a node campaigns after 1 to 2 times this long without a leader (default: 300ms)',
      parseDurationFlag,
    )
    .option('--store <dir>', 'the results folder, for trials and their reports', DEFAULT_RESULTS_FOLDER)
    .option('--quiet', 'print only answers, problems and the verdict')
    .addHelpText('after', PROMPT_HELP)
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: ClusterFlags) => setExitCode(await runCluster(flags)));
}

async function runCluster(flags: ClusterFlags): Promise<number> {
  const fields = { ...readSpecFlags(flags), electionTimeoutMs: flags.electionTimeout };
  // This comes first, so that a wrong flag creates no folder.
  const spec = buildReplSpec(fields);
  if (flags.data === undefined) return runRepl(spec, null, flags);
  const folder = new DataFolder(flags.data);
  try {
    return await runRepl(buildSpecForFolder(fields, folder), folder, flags);
  } finally {
    folder.close();
  }
}

function runRepl(spec: CompleteSpec, folder: DataFolder | null, flags: ClusterFlags): Promise<number> {
  const database = openResultsDatabase(flags.store, 'write');
  const terminal = new Terminal(join(database.directory, 'cluster-history'), flags.quiet === true);
  const driver = new ReplDriver(spec, terminal, folder);
  const startedAtMs = performance.now();
  return withInterruptibleRunner({ inProcess: true }, async (runner, signal) => {
    const options = { ...createSingleTrialOptions(), store: database, signal, replDriver: driver };
    const trial = await runner.record(spec, options).finally(() => terminal.close());
    const ms = Math.round(performance.now() - startedAtMs);
    printTrial(trial, spec, loadTrialData(database, trial.stored.id), { ...flags, ms }, printStderr);
    if (trial.outcome !== 'violation' && trial.stored.interrupted) return EXIT_INTERRUPTED;
    return trial.outcome === 'pass' && terminal.hasBrokenPipe ? EXIT_CLOSED_PIPE : exitCodeOf(trial.outcome);
  }).finally(() => database.close());
}
