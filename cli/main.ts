/**
 * The `ordeal` command, which bin/ordeal.mjs starts. commands.ts lists the subcommands, and docs/reference/outcomes.md
 * the exit codes.
 */

import { Command, CommanderError } from 'commander';
import { EXIT_USAGE } from '../history/outcome.ts';
import { ordealVersion } from '../runtime/compiled.ts';
import { escapeInvisible } from '../runtime/escape-invisible.ts';
import { type CommandFactory, SUBCOMMANDS, type Subcommand } from './commands.ts';
import { redirectDefaultResults } from './default-results.ts';
import { reportFatalError } from './fatal-error.ts';
import { formatExamples, type HelpExample, wrapHelp } from './output/help-text.ts';

const EXAMPLES: readonly HelpExample[] = [
  { command: 'ordeal run', explanation: 'Run a trial of the built-in cluster, with faults' },
  { command: 'ordeal run --bug follower-read', explanation: 'Plant a bug, to see the report of a violation' },
  { command: 'ordeal init --starter', explanation: 'Write a system file to adapt to your own store' },
  { command: 'ordeal check history.edn', explanation: 'Check a history that Jepsen recorded' },
];

const HELP_NOTES = `
Exit codes: 0 pass, 1 violation, 2 unknown, 3 vacuous (nothing was put to the test), 4 broken (the trial could not be
run), 64 wrong usage, 130 interrupted. Results go to standard output, progress to standard error.

The manual begins at docs/README.md, in the clone or in node_modules/ordeal.`;

/** Nightly runs and the service keep the list of failures up to date by themselves. */
const STORES_TRIALS = [
  'run',
  'hunt',
  'maelstrom',
  'compare',
  'isolation',
  'repro',
  'shrink',
  'corpus',
  'import',
  'report',
];

const WATCHED_COMMANDS = ['run', 'maelstrom'];

/** `git bisect run` would take a lower code for a bad commit. */
const EXIT_STOPS_BISECT = 128;

/** Runs this process's command line; returns the exit code. */
export async function start(): Promise<number> {
  const argv = process.argv.slice(2);
  if (!WATCHED_COMMANDS.includes(argv[0] ?? '')) return main(argv);
  const { runInWatchedChild } = await import('./run/parent-process.ts');
  return (await runInWatchedChild()) ?? main(argv);
}

/** Runs one command line; returns the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  let code = 0;
  const setExitCode = (exitCode: number): void => {
    code = exitCode;
  };
  const program = await buildProgram(argv, setExitCode);
  try {
    await program.parseAsync([...argv], { from: 'user' });
    return code;
  } catch (error) {
    // Commander has already printed the usage error.
    if (error instanceof CommanderError && error.exitCode === 0) return 0;
    if (error instanceof CommanderError && (argv[0] === 'nightly' || argv[0] === 'merge'))
      await (await import('./nightly/output.ts')).writeUsageErrorSummary(argv, error);
    const failureCode = error instanceof CommanderError ? EXIT_USAGE : reportFatalError(error);
    return argv.includes('--bisect') ? EXIT_STOPS_BISECT : failureCode;
  }
}

/** The program, with the subcommands that this command line needs. */
export async function buildProgram(
  argv: readonly string[],
  setExitCode: Parameters<CommandFactory>[0],
): Promise<Command> {
  const program = new Command('ordeal')
    .description('Tests the consistency of a distributed store while its network, processes, clocks and disks fail.')
    .version(ordealVersion())
    .showHelpAfterError('(ordeal --help, or ordeal COMMAND --help, lists the commands and options)')
    .addHelpText('after', formatExamples(EXAMPLES))
    .addHelpText('after', HELP_NOTES)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .hook('preAction', async (_, command) => {
      redirectDefaultResults(command);
      const { store } = command.opts<{ store?: string }>();
      if (store !== undefined) (await import('../world/processes/disk/mount.ts')).setMountRoot(store);
    })
    .hook('postAction', async (_, command) => {
      if (STORES_TRIALS.includes(argv[0] ?? '')) (await import('./list-failures.ts')).listFailures(command.opts());
    });
  for (const { group, summary, load } of selectSubcommands(argv)) {
    const command = await (await load())(setExitCode, argv);
    program.commandsGroup(`${group}:`).addCommand(command.summary(summary));
  }
  program.helpCommand('help [command]', "show a command's options and examples, as COMMAND --help does");
  const writeOut = (text: string): void => {
    process.stdout.write(wrapHelp(text, process.stdout.columns));
  };
  // Use the same prefix as all other errors.
  const outputError = (text: string, write: (text: string) => void): void =>
    write(escapeInvisible(text.replace(/^error: /, 'ordeal: ')));
  for (const [name, command] of listCommands(program, 'ordeal')) {
    command.exitOverride().configureOutput({ writeOut, outputError });
    if (command !== program) command.showHelpAfterError(`(${name} --help lists the options)`);
  }
  return program;
}

/** A command and its subcommands at any depth, each with its full name. */
export function listCommands(command: Command, name: string): [name: string, command: Command][] {
  return [
    [name, command],
    ...command.commands.flatMap((subcommand) => listCommands(subcommand, `${name} ${subcommand.name()}`)),
  ];
}

/** Selects the subcommands to load. Usually one is enough, but help and spelling suggestions need all of them. */
function selectSubcommands([first]: readonly string[]): readonly Subcommand[] {
  if (first === '--version' || first === '-V') return [];
  const called = SUBCOMMANDS.filter(({ name }) => name === first);
  return called.length === 0 ? SUBCOMMANDS : called;
}
