/** Generates docs/reference/commands.md from the commands' definitions: node scripts/manual/commands.ts */

import { writeFileSync } from 'node:fs';
import { type Command, Help, type Option } from 'commander';
import { SUBCOMMANDS } from '../../cli/commands.ts';
import { MAELSTROM_OPTIONS_HEADING } from '../../cli/maelstrom.ts';
import { buildProgram, listCommands } from '../../cli/main.ts';

export interface CommandFlag {
  /** Such as "corpus run". */
  readonly command: string;
  readonly option: Option;
}

/** The one meaning of each flag that several commands have. A test fails if such a flag is missing here. */
export const SHARED_FLAGS: { readonly [heading: string]: { readonly [flag: string]: string } } = {
  'What is tested': {
    '--config <file>': "the project's configuration",
    '--system <name>': 'the system to test: a name or a file',
    '--node <program>': 'a node that speaks the Maelstrom protocol; implies `--system maelstrom`',
    '--set <name=value>': "set one of the system's options; repeatable",
    '--bug <names>': 'plant bugs in the built-in cluster',
    '--workload <name>': 'what clients do, and what judges their history: a name or a file',
    '--model <name>': 'the model to check against: a name or a file',
    '--expect <level>':
      "the [consistency model](consistency-models.md) required to pass (default: linearizable; for transactions, the system's isolation level)",
    '--hold-time <duration>': 'how long a lease lasts; 0s: it never expires',
    '--no-invariants': "judge only what clients saw, not the nodes' own state",
  },
  'Each trial': {
    '--world <kind>': '`processes` or `simulator`',
    '--seed <n>': 'the random seed of the trial, or of the first one',
    '--time <duration>': 'how long clients and faults run',
    '--faults <list>':
      'kinds of [faults](faults.md), `all` or `none`; with roles also `kill:cache`, `partition:web-db`',
    '--nodes <n>': 'the size of the cluster',
    '--clients <n>': 'concurrent clients',
    '--rate <n>': 'total operations per second; 0: as fast as possible',
    '--op-timeout <duration>': 'how long a client waits for an answer',
    '--start-time <duration>': 'how long a node may take to become ready',
    '--recovery-time <duration>': 'how long the system may take to serve while no fault is active',
    '--no-deletes': 'never delete a key',
    '--no-large-values': 'keep keys and values short and few',
    '--network <kind>': '`proxies` link the nodes on one host; in `namespaces`, each has its own address and host name',
    '--date <date>':
      'simulated servers and programs start within an hour after it: `2027-01-31T14:00Z`, `now`, or `legacy` for 2025-01-01',
  },
  'History files': {
    '--initial <json>':
      'what the store held at first: one value for all keys, or `{"x":0,"y":10}`; for a set or queue, a list; for a semaphore, its permits',
    '--columns <names>':
      'field names in a table or in JSON: `process=client,f=op,start=sent`; also key, value, result and end; ' +
      'and what a status means: `info=gave_up:true` (or ok, fail, absent, refused), `ignore=cached`',
    '--map <file>': 'a JavaScript or TypeScript file whose default export turns each record into an operation or event',
  },
  Automation: {
    '--threads <n>': 'the most trials to run at once',
    '--queue <url>': 'the Redis server that hands trials to workers: `redis://host:port`, or `rediss://` for TLS',
    '--require-earlier': 'refuse to run (exit code 4) if the results folder records no earlier nightly run',
    '--corpus <dir>': 'the directory of regression tests',
    '--allow <file>': 'a system file that jobs, requests or corpus entries may use, besides those in ordeal.yaml',
    '--allow-workload <file>': 'a workload file that they may use',
    '--allow-model <file>': 'a model file that they may use',
    '--allow-node <program>': 'a Maelstrom node that they may use',
  },
  Output: {
    '--store <dir>': 'the results folder, for trials and their reports',
    '--json': 'print [JSON](json.md) instead of text',
    '--verbose': 'print all details, and more progress',
    '--quiet': 'print no progress',
  },
};

/** Several commands have these too, but each applies them to something of its own, and so describes them itself. */
export const LOCAL_FLAGS = [
  '--budget <duration>',
  '--dry-run',
  '--format <name>',
  '--key <key>',
  '--out <dir>',
  '--tries <n>',
];

/** In these commands, a shared flag does more than its common meaning says. */
const EXTENDED_FLAGS = [
  'hunt --bug',
  'hunt --faults',
  'nightly --bug',
  'nightly --date',
  'nightly --workload',
  'logs --verbose',
  'check --verbose',
  'shrink --world',
  'serve --threads',
];

type NamedCommand = readonly [name: string, command: Command];

async function listAllCommands(): Promise<NamedCommand[]> {
  const program = await buildProgram([], () => {});
  return program.commands.flatMap((top) => listCommands(top, top.name()));
}

const isMaelstroms = (option: Option): boolean => option.helpGroupHeading === MAELSTROM_OPTIONS_HEADING;

/** The flags of all commands, except those that `maelstrom test` takes over from Maelstrom. */
export async function listFlags(): Promise<CommandFlag[]> {
  return (await listAllCommands())
    .flatMap(([command, { options }]) => options.map((option) => ({ command, option })))
    .filter(({ option }) => !isMaelstroms(option));
}

const help = new Help();
const code = (text: string): string => `\`${text}\``;
const formatEntry = (term: string, meaning: string): string => `* ${code(term)}: ${meaning}`;
const formatNames = (options: readonly Option[]): string => options.map(({ long }) => code(`${long}`)).join(', ');

/** Keeps Markdown from taking a help text for a tag or emphasis. */
const escapeMarkdown = (text: string): string => text.replaceAll(/[<*]/g, '\\$&');

/** The default with which a flag's help ends. */
const defaultOf = (option: Option): string | undefined =>
  /[( ]default: ([^()]*)\)(?: \(choices: .*)?$/.exec(help.optionDescription(option))?.[1];

/** The default of each shared flag: that of `run`, or else of the first command that has the flag. */
function findCommonDefaults(flags: readonly CommandFlag[]): Map<string, string | undefined> {
  const runFirst = [...flags.filter(({ command }) => command === 'run'), ...flags];
  return new Map(
    Object.values(SHARED_FLAGS)
      .flatMap(Object.keys)
      .map((flag) => [flag, defaultOf(runFirst.find(({ option }) => option.flags === flag)!.option)]),
  );
}

function formatSharedFlags(defaults: ReadonlyMap<string, string | undefined>): string {
  const format = ([flag, meaning]: readonly [string, string]): string =>
    formatEntry(flag, defaults.get(flag) === undefined ? meaning : `${meaning} (default: ${defaults.get(flag)})`);
  return Object.entries(SHARED_FLAGS)
    .map(([heading, flags]) => `### ${heading}\n\n${Object.entries(flags).map(format).join('\n')}`)
    .join('\n\n');
}

/** A command's own arguments and flags, in the words of its help, and the names of its shared flags. */
function formatSection([name, command]: NamedCommand, defaults: ReadonlyMap<string, string | undefined>): string {
  const summary = command.summary() || command.description();
  const intro = `${name.includes(' ') ? '###' : '##'} ${name}\n\n${summary[0]?.toUpperCase()}${summary.slice(1)}.`;
  if (command.commands.length > 0) return intro;
  const isShared = (option: Option): boolean =>
    defaults.has(option.flags) && !isMaelstroms(option) && !EXTENDED_FLAGS.includes(`${name} ${option.long}`);
  const options = command.options.filter(({ hidden }) => !hidden);
  const byOwnDefault = Map.groupBy(options.filter(isShared), (option) =>
    defaultOf(option) === defaults.get(option.flags) ? undefined : defaultOf(option),
  );
  const unchanged = byOwnDefault.get(undefined);
  const entries = [
    ...help
      .visibleArguments(command)
      .map((argument) => formatEntry(argument.name(), escapeMarkdown(help.argumentDescription(argument)))),
    ...options
      .filter((option) => !isShared(option))
      .map((option) => formatEntry(option.flags, escapeMarkdown(help.optionDescription(option)))),
    ...[...byOwnDefault].flatMap(([text, alike]) => (text ? `* ${formatNames(alike)} (default: ${text})` : [])),
    ...(unchanged ? [`* Shared: ${formatNames(unchanged)}`] : []),
  ];
  const usage = command.registeredArguments.length === 0 ? '' : `    ordeal ${name} ${command.usage()}\n\n`;
  return `${intro}\n\n${usage}${entries.join('\n')}`;
}

export async function formatCommandsPage(): Promise<string> {
  const defaults = findCommonDefaults(await listFlags());
  const groups = [...Map.groupBy(SUBCOMMANDS, ({ group }) => group)].map(
    ([group, commands]) => `* ${group}: ${commands.map(({ name }) => `[${code(name)}](#${name})`).join(', ')}`,
  );
  return `# Commands

<!-- Generated by \`node scripts/manual/commands.ts\`; a test fails when it is out of date. -->

This page has every command and flag. \`ordeal COMMAND --help\` adds examples, and \`ordeal --version\` prints the version.
\`ordeal run --help\` also lists your system's options, faults and workloads. [Outcomes](outcomes.md) explains the exit
codes. A duration is written as \`500ms\`, \`30s\`, \`5m\` or \`1h\`.

${groups.join('\n')}

## Shared flags

Each command's section ends with the shared flags that it takes, and gives their defaults where they differ. Only
\`maelstrom test\` gives some of these names another meaning, because it keeps Maelstrom's own flags.

${formatSharedFlags(defaults)}

${(await listAllCommands()).map((command) => formatSection(command, defaults)).join('\n\n')}
`;
}

if (process.argv[1]?.endsWith('manual/commands.ts'))
  writeFileSync(new URL('../../docs/reference/commands.md', import.meta.url), await formatCommandsPage());
