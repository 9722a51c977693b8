/** `ordeal corpus`: failures kept in the repository as regressions. */

import { Command, Option } from 'commander';
import { EXIT_INTERRUPTED, exitCodeOf, worstOf } from '../history/outcome.ts';
import { openResultsDatabase, type ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { describeGaps } from '../reports/shared-gaps.ts';
import { appendTestedSystem, describeTestedSystem } from '../reports/tested-system.ts';
import { escapeToOneLine } from '../runtime/escape-invisible.ts';
import { ordealCommand } from '../runtime/shell-quoting.ts';
import { type CheckedEntry, checkEntry } from '../series/corpus/check-entry.ts';
import {
  addToCorpus,
  buildEntry,
  CORPUS_DIRECTORY,
  type CorpusEntry,
  chooseEntryFile,
  findCorpusDirectory,
  loadCorpus,
} from '../series/corpus/corpus.ts';
import { measureEntry } from '../series/corpus/measure-entry.ts';
import { loadNightlyInputs } from '../series/nightly/load-inputs.ts';
import { whyRegressionTooLong } from '../series/nightly/plan.ts';
import type { FailureRate } from '../series/repro/certainty.ts';
import { resolveInput } from '../series/repro/resolve-input.ts';
import { runsSlowly } from '../series/slow-trials.ts';
import { InputError } from '../trial/input-error.ts';
import { chooseNetworkMode } from '../trial/project/network.ts';
import { loadTarget, normalizeFileNames, openProject, type TestTarget } from '../trial/project/project.ts';
import { loadTrial } from '../trial/project/recorded.ts';
import { CONFIG_FILE } from '../trial/project/root.ts';
import { parseSettingFlag } from '../trial/spec/flag-values.ts';
import { type AllowFlags, allowedByRole, allowFlagOf, allowOption } from './flags/allow.ts';
import { withRenamed } from './flags/deprecated.ts';
import { DEFAULT_STORE, positiveDurationFlag, positiveFlag, storeWords } from './flags/parsers.ts';
import { configOption, withRerunFlags } from './flags/project.ts';
import { interruptible } from './interruptible.ts';
import { runInNetwork } from './network.ts';
import { gapLines } from './output/gap-lines.ts';
import { complain, print, printJson, say } from './output/print.ts';
import { openStoreFor, trialIn } from './store-for.ts';

interface CorpusFlags {
  readonly config?: string;
  readonly corpus?: string;
  readonly store: string;
}

interface AddFlags extends CorpusFlags, TestTarget {
  readonly name?: string;
  readonly note: string;
  readonly tries?: number;
  readonly budget: number;
}

interface RunFlags extends CorpusFlags, AllowFlags, Pick<TestTarget, 'set'> {
  readonly only?: string;
  readonly json?: boolean;
}

export function corpusCommand(finished: (exitCode: number) => void): Command {
  const adding = withPlaces(withRerunFlags(new Command('add')))
    .description('save a failing trial as a regression (shrink it first), and measure how often it fails')
    .argument('<trial>', 'name of a trial, "latest", or a bundle')
    .option('--name <name>', 'name of the entry (default: its bug and the check that failed)')
    .addOption(new Option('--note <text>', 'a note to store with the entry').default('', 'none'))
    .option('--tries <n>', 'how many runs the entry must pass (default: from its measured failure rate)', positiveFlag)
    .addOption(
      new Option('--budget <duration>', 'time limit for measuring')
        .argParser(positiveDurationFlag)
        .default(120_000, '2m'),
    )
    .action(async (reference: string, flags: AddFlags) => finished(await add(reference, flags)));
  const running = withPlaces(withEntryFlags(new Command('run')))
    .description('run every entry: fixed bugs must stay fixed, planted bugs must still be found')
    .option('--json', 'print one JSON object per entry instead of text')
    .action(async (flags: RunFlags) => finished(await run(flags)));
  return new Command('corpus')
    .description('keep failures in the repository as regression tests, and run them')
    .addCommand(adding)
    .addCommand(running);
}

function withPlaces(command: Command): Command {
  const help = `directory of the corpus (default: as in ${CONFIG_FILE}, else ${CORPUS_DIRECTORY})`;
  withRenamed(command, new Option('--corpus <dir>', help), '--directory');
  return command.option('--store <dir>', 'the results folder', DEFAULT_STORE);
}

/** Which entries run, and with which files and options. */
function withEntryFlags(command: Command): Command {
  command.addOption(configOption());
  withRenamed(
    command,
    new Option('--only <system>', 'run only the entries of this system: a name or a file'),
    '--system',
  );
  command.addOption(allowOption('system', 'entries'));
  for (const role of ['workload', 'model'] as const) withRenamed(command, allowOption(role, 'entries'), `--${role}`);
  withRenamed(command, allowOption('node', 'entries'), '--node', (old) => old.implies({ only: 'maelstrom' }));
  return command.option('--set <name=value>', "change one of the system's options; repeatable", parseSettingFlag);
}

async function add(reference: string, flags: AddFlags): Promise<number> {
  const subject = await resolveInput(reference, flags);
  if (subject.kind === 'spec' || subject.kind === 'history')
    throw new InputError(
      `${reference} is a ${subject.kind}, not a trial: \`ordeal export TRIAL --bundle FILE\` writes a trial to a file`,
    );
  const store = openStoreFor(flags.store, subject);
  try {
    const named = trialIn(store, subject);
    // A shrunk history cannot run, but the trial that it was cut from can.
    const { historyOf } = named.provenance;
    const { trial } = await loadTrial(store, typeof historyOf === 'string' ? store.getTrial(historyOf) : named, flags);
    const entry = buildEntry(store, trial, flags);
    return (await runInNetwork(flags.tries === undefined && trial.provenance.network)) ?? (await keep(entry, flags));
  } finally {
    store.close();
  }
}

async function keep(given: CorpusEntry, flags: AddFlags): Promise<number> {
  const directory = flags.corpus ?? findCorpusDirectory(openProject(flags.config));
  const file = chooseEntryFile(directory, given.name);
  const every = runsSlowly(given.spec) ? 1 : 50;
  const onRun = ({ same, tries }: FailureRate): void => {
    if (tries % every === 0) say(`measuring: ${same} of ${tries} failed\n`);
  };
  return interruptible({ max: 1, showsOutput: true }, async (runner, signal) => {
    const { entry, notes } = await measureEntry(given, { runner, signal, budgetMs: flags.budget, onRun });
    if (signal.aborted) return EXIT_INTERRUPTED;
    addToCorpus(directory, entry);
    print(`${escapeToOneLine(file)}\n`);
    for (const note of notes) say(`${escapeToOneLine(note)}\n`);
    await warnOfLength(entry, flags);
    return 0;
  });
}

async function warnOfLength(entry: CorpusEntry, { config }: AddFlags): Promise<void> {
  try {
    const night = await loadNightlyInputs({ config });
    const warning = night.file === null ? null : whyRegressionTooLong(night.config, entry);
    if (warning !== null) complain(warning);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    complain(`cannot tell whether the entry fits a night: ${error.message}`);
  }
}

async function run(flags: RunFlags): Promise<number> {
  const project = openProject(flags.config);
  const directory = flags.corpus ?? findCorpusDirectory(project);
  const { node, ...files } = allowedByRole(flags);
  const definitions = await loadTarget(normalizeFileNames(files, '.'), normalizeFileNames({ node }, '.'));
  const chosen = { config: flags.config, system: flags.only, set: flags.set, definitions };
  const { entries, unloadable, notes } = await loadCorpus(directory, chosen, allowFlagOf);
  if (unloadable[0] !== undefined) throw new InputError(unloadable[0].problem);
  const specs = entries.map(({ spec }) => spec);
  const exitCode = await runInNetwork(chooseNetworkMode(specs, project.config.network));
  if (exitCode !== null) return exitCode;
  for (const note of notes) complain(note);
  if (entries.length === 0) {
    (flags.json ? say : print)(
      `VACUOUS  there is no entry to run in ${escapeToOneLine(directory)}: nothing was checked\n`,
    );
    return exitCodeOf('vacuous');
  }
  let opened: ResultsDatabase | undefined;
  const store = (): ResultsDatabase => {
    opened ??= openResultsDatabase(flags.store, 'write');
    return opened;
  };
  return interruptible({ showsOutput: true }, async (runner, signal) => {
    const outcomes: TrialOutcome[] = [];
    for (const entry of entries) {
      const checked = await checkEntry(entry, { runner, store, signal });
      if (signal.aborted && checked.outcome !== 'violation') break;
      // A planted bug that is no longer found exits with 1, too.
      outcomes.push(checked.isMissed ? 'violation' : checked.outcome);
      if (flags.json) printJson(asJson(entry, checked));
      else print(asText(entry, checked, flags));
    }
    return signal.aborted && !outcomes.includes('violation') ? EXIT_INTERRUPTED : exitCodeOf(worstOf(outcomes));
  }).finally(() => opened?.close());
}

function asText({ name, spec }: CorpusEntry, checked: CheckedEntry, flags: RunFlags): string {
  const { outcome, sentence, trial } = checked;
  const gaps = describeGaps(checked.gaps ?? {});
  const verdict =
    outcome === 'pass' ? `as expected  ${escapeToOneLine(name)}: ${sentence}` : `WRONG  ${escapeToOneLine(sentence)}`;
  const lines = [
    appendTestedSystem(verdict.replace(/\.?$/, '.'), describeTestedSystem(spec)),
    ...gapLines('gaps    ', gaps),
  ];
  for (const { text } of checked.differences ?? []) lines.push(`  differs ${text}`);
  if (trial?.reportPath) lines.push(`  report  ${trial.reportPath}`);
  if (trial !== null) lines.push(`  again   ${ordealCommand('repro', trial.id, ...storeWords(flags.store))}`);
  return `${lines.join('\n')}\n`;
}

function asJson({ name, spec: { system } }: CorpusEntry, checked: CheckedEntry): object {
  const { outcome, isMissed: missed = false, sentence, trial, differences: differs = [] } = checked;
  const gaps = describeGaps(checked.gaps ?? {});
  return {
    name,
    system,
    outcome,
    missed,
    sentence,
    gaps,
    differs,
    trial: trial?.id ?? null,
    report: trial?.reportPath ?? null,
  };
}
