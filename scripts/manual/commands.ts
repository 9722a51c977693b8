/**
 * Generates docs/reference/commands.md, and the last section of docs/reference/compatibility.md, from the commands'
 * definitions: npx tsx scripts/manual/commands.ts
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { type Command, Help, type Option } from 'commander';
import { SUBCOMMANDS } from '../../cli/commands.ts';
import { DeprecatedOption } from '../../cli/flags/deprecated.ts';
import { MAELSTROM_OPTIONS_HEADING } from '../../cli/maelstrom.ts';
import { buildProgram, listCommands } from '../../cli/main.ts';
import { groupBy } from '../../history/lists.ts';

/**
 * The one meaning of each flag that several commands have. A test fails if such a flag is missing here, or takes
 * another kind of value.
 */
export const SHARED_FLAGS: { readonly [flag: string]: string } = {
  '--system <name>': 'the system to test: a name or a file',
  '--node <program>': 'the Maelstrom node to test',
  '--set <name=value>': "sets one of the system's options",
  '--workload <name>': 'what clients do, and so what judges their history',
  '--model <name>': 'the model to check against',
  '--expect <level>': 'the consistency or isolation level that is required to pass',
  '--no-deletes': 'keeps clients from deleting keys',
  '--no-large-values': 'keeps keys and values short and few',
  '--no-invariants': "judges only what clients saw, not the nodes' own state",
  '--bug <names>': 'plants bugs in the built-in cluster',
  '--config <file>': "the project's `ordeal.yaml`",
  '--faults <list>': 'the kinds of faults',
  '--nodes <n>': 'the size of the cluster',
  '--clients <n>': 'the number of concurrent clients',
  '--op-timeout <duration>': 'how long a client waits for an answer',
  '--rate <n>': 'operations per second, of all clients together',
  '--world <kind>': 'where trials run: `processes` or `simulator`',
  '--network <kind>': 'how the nodes are linked: by `proxies` on one host, or as hosts of their own in `namespaces`',
  '--seed <n>': 'the seed of the trial, or of the first one',
  '--date <date>': 'the date that simulated servers and programs see',
  '--time <duration>': 'how long clients and faults run in one trial',
  '--start-time <duration>': 'how long a node may take to become ready',
  '--recovery-time <duration>': 'how long the system may take to serve while no fault is active',
  '--budget <duration>': "the time limit of the command's work (in `check` per file)",
  '--tries <n>': 'how many times a trial is run',
  '--threads <n>': 'the most trials that run at once',
  '--queue <url>': 'the Redis server that hands trials to workers',
  '--allow <file>': 'a system file that jobs, requests or corpus entries may use',
  '--allow-node <program>': 'a Maelstrom node that they may use',
  '--allow-workload <file>': 'a workload file that they may use',
  '--allow-model <file>': 'a model file that they may use',
  '--store <dir>': 'the results folder, for trials and their reports',
  '--corpus <dir>': 'the directory of regression tests',
  '--out <dir>': 'the directory that the command writes its files to',
  '--format <name>': 'the format of the file that is read or printed',
  '--columns <names>': "the names of a history's fields, in a table or in JSON",
  '--map <file>': 'a function from each record of a history to an operation',
  '--dry-run': 'prints what would be done, and does nothing',
  '--hold-time <duration>': 'how long a lease lasts',
  '--json': 'prints [JSON](json-output.md) instead of text',
  '--verbose': 'prints [all details](outcomes.md#what-a-command-prints), and more progress',
  '--quiet': 'prints no progress',
};

export interface CommandFlag {
  /** Such as "corpus run". */
  readonly command: string;
  readonly option: Option;
}

async function listAllCommands(): Promise<[name: string, command: Command][]> {
  const program = await buildProgram([], () => {});
  return program.commands.flatMap((top) => listCommands(top, top.name()));
}

/** The flags of all commands, except those that `maelstrom test` takes over from Maelstrom. */
export async function listFlags(): Promise<CommandFlag[]> {
  return (await listAllCommands())
    .flatMap(([command, { options }]) => options.map((option) => ({ command, option })))
    .filter(({ option }) => option.helpGroupHeading !== MAELSTROM_OPTIONS_HEADING);
}

const code = (text: string): string => `\`${text}\``;

function formatTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

/** Keeps Markdown from taking a help text for a table, a tag or emphasis. */
const escapeMarkdown = (text: string): string => text.replaceAll(/[|<*]/g, '\\$&');

type NamedCommand = readonly [name: string, command: Command];

const listVisibleOptions = ({ options }: Command): Option[] => options.filter(({ hidden }) => !hidden);

/** A command's usage, arguments and flags, in the words of its help. A flag with the same help as before is a link. */
function formatSection([name, command]: NamedCommand, commands: readonly NamedCommand[]): string {
  const help = new Help();
  const formatRow = (option: Option): string[] => [code(option.flags), escapeMarkdown(help.optionDescription(option))];
  const findFirstCommand = (option: Option): string =>
    commands.find(([, other]) =>
      listVisibleOptions(other).some((known) => formatRow(known).join() === formatRow(option).join()),
    )?.[0] ?? name;
  const optionsByCommand = groupBy(listVisibleOptions(command), findFirstCommand);
  const rows = [
    ...help
      .visibleArguments(command)
      .map((item) => [code(item.name()), escapeMarkdown(help.argumentDescription(item))]),
    ...(optionsByCommand.get(name) ?? []).map(formatRow),
    ...[...optionsByCommand]
      .filter(([first]) => first !== name)
      .map(([first, options]) => [
        options.map(({ long }) => code(`${long}`)).join(', '),
        `as for [${code(first)}](#${first.replace(' ', '-')})`,
      ]),
  ];
  const head = `${name.includes(' ') ? '###' : '##'} ${name}\n\n    ordeal ${name} ${command.usage()}`;
  return rows.length === 0 ? head : `${head}\n\n${formatTable(['argument or flag', 'meaning'], rows)}`;
}

export async function formatCommandsPage(): Promise<string> {
  const allCommands = await listAllCommands();
  const commands = SUBCOMMANDS.map(({ name, group, summary }, index) => [
    group === SUBCOMMANDS[index - 1]?.group ? '' : `**${group}**`,
    `[${code(name)}](#${name})`,
    summary,
  ]);
  const shared = Object.entries(SHARED_FLAGS).map(([flag, meaning]) => [code(flag), meaning]);
  return `# Commands

<!-- Generated by \`npx tsx scripts/manual/commands.ts\`; a test fails when it is out of date. -->

This page has every command and flag. \`ordeal COMMAND --help\` adds examples, and \`ordeal --version\` prints the version.
\`ordeal run --help\` also loads your project's system, or the one that \`--system\` names, and lists its options, faults
and workloads. [Outcomes](outcomes.md) explains the exit codes. Some flags have [an old spelling](compatibility.md#old-spellings).

${formatTable(['purpose', 'command', 'what it does'], commands)}

## Shared flags

A flag means the same in every command that has it; its default may differ. Only \`maelstrom test\` is an exception: it keeps Maelstrom's
own flags, such as \`--nodes n1,n2,n3\`. A duration is written as \`500ms\`, \`30s\`, \`5m\` or \`1h\`.

${formatTable(['flag', 'meaning'], shared)}

${allCommands.map((command) => formatSection(command, allCommands)).join('\n\n')}
`;
}

/** The page on compatibility, with its last section up to date. */
export async function refreshOldSpellings(page: string): Promise<string> {
  const renamed = (await listFlags()).flatMap(({ command, option }) =>
    option instanceof DeprecatedOption ? [[code(command), code(`${option.long}`), code(`${option.current.long}`)]] : [],
  );
  return `${page.split('## Old spellings')[0]}## Old spellings

<!-- Generated by \`npx tsx scripts/manual/commands.ts\`. -->

These still work, but help does not show them. Giving an old and a new spelling with different values is an error.

${formatTable(['command', 'old', 'now'], [[code('init'), `${code('--system')} without a value`, code('--starter')], ...renamed])}

\`corpus run --node\` also implies \`--only maelstrom\`. \`hunt --learn\` is accepted and has no effect.
\`logs --node\` is the same as \`logs --on\`.
`;
}

if (process.argv[1]?.endsWith('manual/commands.ts')) {
  writeFileSync(new URL('../../docs/reference/commands.md', import.meta.url), await formatCommandsPage());
  const compatibility = new URL('../../docs/reference/compatibility.md', import.meta.url);
  writeFileSync(compatibility, await refreshOldSpellings(readFileSync(compatibility, 'utf8')));
}
