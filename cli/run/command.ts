/**
 * `ordeal run`: runs one trial. It starts the system, runs clients and the nemesis, checks the history and writes a
 * report.
 */

import { Command } from 'commander';
import { openResultsDatabase, type ResultsDatabase } from '../../history/store/results-database.ts';
import { describeRerun } from '../../series/describe-failure.ts';
import { createCommandSource, recordOwner } from '../../series/failure/source.ts';
import { createSingleTrialOptions, type Runner } from '../../series/runner.ts';
import { runSeries } from '../../series/series.ts';
import type { RecordedTrial } from '../../series/summary.ts';
import { Tally } from '../../series/tally.ts';
import { whyNoFailFast, withFailFast } from '../../trial/live/live-judge.ts';
import { FIELD_NAMES } from '../../trial/spec/fields.ts';
import { requireHostSupport } from '../../trial/spec/possible-faults.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { buildStore } from '../build.ts';
import { addOutputFlags, type OutputFlags } from '../flags/parsers.ts';
import { createConfigOption } from '../flags/project.ts';
import { addSpecFlags } from '../flags/spec.ts';
import { collectTypedArgs } from '../flags/typed-args.ts';
import { withInterruptibleRunner } from '../interruptible.ts';
import { formatExamples, type HelpExample } from '../output/help-text.ts';
import { printProblem, printStderr } from '../output/print.ts';
import { createProgressListener, createStatusLine, printPreflightError } from '../output/progress.ts';
import { addRunHelp } from './help.ts';
import { describeTrialStart, formatEarlyWarning, printTrial } from './output.ts';
import { writeTrialNote } from './parent-process.ts';
import { buildRunSpec, type SpecFlags } from './spec.ts';

interface RunFlags extends SpecFlags {
  readonly faults?: string[];
  readonly failFast?: boolean;
  /** The flags for a hunt of the same target, which is suggested after a pass. */
  readonly huntArgs?: readonly string[] | undefined;
}

const FLAGS_SHARED_WITH_HUNT = [
  ...['config', 'system', 'node', 'workload', 'no-deletes', 'model', 'expect', 'hold-time', 'no-invariants', 'bug'],
  ...['no-large-values', 'faults', 'nodes', 'world', 'date', 'start-time', 'recovery-time', 'network', 'store'],
];

const BUGS_HELP = 'switch planted bugs on; `ordeal bugs` lists them';

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal run', explanation: 'Test the configured system, or else the built-in cluster, with faults' },
  { command: 'ordeal run --faults none --rate 0 --clients 64', explanation: 'Run at full speed, without faults' },
  {
    command: 'ordeal run --system raft --bug follower-read',
    explanation: 'Plant a bug, to see a violation and its report',
  },
  { command: 'ordeal run --spec-of latest', explanation: 'Replay the latest trial, from its stored spec' },
  { command: 'ordeal run --system ./my-store.js', explanation: 'Test your own store, described by a system file' },
  {
    command: 'ordeal run --system etcd --set reads=serializable',
    explanation: 'Test reads that may be stale, as etcd documents',
  },
];

const HELP_NOTES = `
Faults are generated from the seed, so the same seed gives the same schedule. Without concurrent operations, a
trial cannot pass: it is "vacuous" (exit code 3).`;

export async function createRunCommand(
  setExitCode: (exitCode: number) => void,
  argv: readonly string[],
): Promise<Command> {
  const command = new Command('run')
    .description('run one trial: start a cluster, run clients, inject faults, check the history, write a report')
    .addOption(createConfigOption());
  addSpecFlags(command, Object.fromEntries(FIELD_NAMES.map((name) => [name, name === 'bugs' ? BUGS_HELP : true])))
    .option('--fail-fast', 'end the trial at its first violation')
    .option('--spec <file>', 'a spec as JSON; flags override its fields')
    .option('--spec-of <trial>', 'the spec of an earlier trial ("latest", or part of its name); flags override');
  await addRunHelp(addOutputFlags(command), argv);
  const typedArgs = collectTypedArgs(command, (name) => FLAGS_SHARED_WITH_HUNT.includes(name));
  return command
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .action(async (flags: RunFlags) => setExitCode(await runFromFlags(flags, typedArgs)));
}

async function runFromFlags(flags: RunFlags, typedArgs: readonly string[]): Promise<number> {
  await buildStore(flags);
  const spec = await buildRunSpec(flags);
  const failFastWarning = flags.failFast ? whyNoFailFast(spec) : null;
  if (failFastWarning !== null) printProblem(failFastWarning);
  // A hunt takes no spec, and an option may hold a secret that must not reach a log.
  const canSuggestHunt = (flags.spec ?? flags.specOf ?? flags.set) === undefined;
  return runAndPrint([flags.failFast ? withFailFast(spec) : spec], {
    ...flags,
    huntArgs: canSuggestHunt ? allowFaults(typedArgs) : undefined,
  });
}

/** After a first trial without faults, the next step is a hunt with them. */
function allowFaults(args: readonly string[]): readonly string[] {
  const position = args.lastIndexOf('--faults');
  return position >= 0 && args[position + 1] === 'none' ? args.toSpliced(position, 2) : args;
}

type TrialFlags = OutputFlags & Pick<RunFlags, 'failFast' | 'faults' | 'huntArgs' | 'config'>;

/** Runs trials with a progress line and prints their verdicts, until one does not pass. Returns the exit code. */
export function runAndPrint(specs: readonly CompleteSpec[], flags: TrialFlags): Promise<number> {
  for (const spec of specs) requireHostSupport(spec);
  const database = openResultsDatabase(flags.store, 'write');
  const onPreflightError = (error: string): void => printPreflightError(error, flags);
  return withInterruptibleRunner({ inProcess: true, showsOutput: true, onPreflightError }, async (runner, signal) => {
    const executor = {
      capacity: () => 1,
      run: async (spec: CompleteSpec) => [await runAndPrintTrial(spec, flags, runner, { store: database, signal })],
    };
    const tally = new Tally({ needed: specs.length });
    return (await runSeries(specs, executor, { tally, signal, endsAt: ({ outcome }) => outcome !== 'pass' })).exitCode;
  }).finally(() => database.close());
}

async function runAndPrintTrial(
  spec: CompleteSpec,
  flags: TrialFlags,
  runner: Runner,
  options: { store: ResultsDatabase; signal: AbortSignal },
) {
  const { failFast = false, quiet } = flags;
  const line = createStatusLine(process.stderr, flags);
  const showProgress = createProgressListener(line);
  const printNotice = (text: string): void => {
    line.clear();
    if (!quiet) printStderr(`${text}\n`);
  };
  printNotice(describeTrialStart(spec, flags));
  const startedAtMs = performance.now();
  const printResult = (trial: RecordedTrial): void => {
    line.clear();
    const ms = Math.round(performance.now() - startedAtMs);
    printTrial(trial, spec, loadTrialData(options.store, trial.stored.id), { ...flags, ms });
  };
  const trial = await runner
    .record(spec, {
      ...createSingleTrialOptions(),
      ...options,
      origin: {
        ...recordOwner(createCommandSource(options.store.directory, flags.config), spec),
        ...(flags.huntArgs && { huntArgs: flags.huntArgs }),
      },
      failFast,
      warnsEarly: !quiet,
      onRerun: () =>
        printNotice('the machine was overloaded, so this failure may not be the store’s: replaying the trial'),
      onComparing: () => printNotice('this failure may be the simulator’s: trying real processes'),
      onEvent(event) {
        if ('began' in event)
          writeTrialNote({ store: options.store.directory, id: event.began, json: flags.json === true });
        if ('fatal' in event) printResult(event.fatal);
        if ('violation' in event) printNotice(formatEarlyWarning(event.violation, failFast));
        if ('progress' in event) showProgress(event.progress);
        const activity = describeRerun(event);
        if (activity !== null) line.show(() => `seed ${spec.seed}: ${activity}`);
      },
    })
    .finally(line.clear);
  printResult(trial);
  return trial;
}
