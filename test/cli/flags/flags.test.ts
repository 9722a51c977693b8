import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { buildProgram, listCommands } from '../../../cli/main.ts';
import { formatCommandsPage, listFlags } from '../../../scripts/manual/commands.ts';
import { ordealInProcess } from '../in-process.ts';

/**
 * The one meaning of each flag that several commands have. A test fails if such a flag is missing here, or takes
 * another kind of value.
 */
const SHARED_FLAGS: { readonly [flag: string]: string } = {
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
  '--key <key>': 'shows only the operations on this key',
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
  '--initial <json>': 'what the store held before a history began',
  '--require-earlier': 'refuses to run without earlier nightly runs',
  '--json': 'prints JSON instead of text',
  '--verbose': 'prints all details, and more progress',
  '--quiet': 'prints no progress',
};

const flags = await listFlags();
const help = async (...words: readonly string[]) => (await ordealInProcess('.', ...words, '--help')).out;

it('a flag that several commands show takes one kind of value, and has one stated meaning', () => {
  const visible = flags.map(({ option }) => option).filter(({ hidden }) => !hidden);
  const shared = [...Map.groupBy(visible, (option) => option.name()).values()].filter(({ length }) => length > 1);
  const spellings = shared.map((options) => [...new Set(options.map((option) => option.flags))].join(' or '));
  expect(spellings.sort()).toEqual(Object.keys(SHARED_FLAGS).sort());
});

it('docs/reference/commands.md matches the commands (else: node scripts/manual/commands.ts)', async () => {
  expect(readFileSync(new URL('../../../docs/reference/commands.md', import.meta.url), 'utf8')).toBe(
    await formatCommandsPage(),
  );
});

it('the reference has every flag of every command, and only `logs --node` is hidden', async () => {
  const sections = (await formatCommandsPage()).split(/^#+ /m);
  const under = (heading: string) => sections.find((text) => text.startsWith(`${heading}\n`));
  const hidden: string[] = [];
  const { commands } = await buildProgram([], () => {});
  for (const [name, { options }] of commands.flatMap((top) => listCommands(top, top.name())))
    for (const option of options)
      if (option.hidden) hidden.push(`${name} ${option.long}`);
      else expect(under(name), name).toMatch(new RegExp(`^\\| (?:[^|]*, )?\`(?:-\\w, )?${option.long}[ \`]`, 'm'));
  expect(hidden).toEqual(['logs --node']);
});

it('help groups the commands by purpose, one line each', async () => {
  const text = await help();
  expect(text.match(/^\w+(?=:$)/gm)).toEqual(['Options', 'Test', 'Investigate', 'Automate', 'Manage', 'Examples']);
  expect(text).not.toMatch(/^ {3}/m);
});

it('all help fits 80 columns, and the flags in its examples are ones that it shows', async () => {
  const commands = listCommands(await buildProgram([], () => {}), 'ordeal');
  for (const [name] of commands) {
    const text = await help(...name.split(' ').slice(1));
    expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
    for (const [example] of text.matchAll(/(?<=^ {2})ordeal(?: \S+)+/gm)) {
      const [, command] = commands.findLast(([one]) => `${example} `.startsWith(`${one} `))!;
      const shown = command.options.filter(({ hidden }) => !hidden).map(({ long }) => long);
      expect(shown, example).toEqual(expect.arrayContaining(example.match(/--[a-z-]+/g) ?? []));
    }
  }
});

it.each(['run', 'hunt'])('every flag of %s is in a named group', async (command) => {
  expect(await help(command)).not.toMatch(/^Options:/m);
});

it("run --help begins with the common flags, and shows a system's options only with --system", async () => {
  const plain = await help('run');
  const redis = await help('run', '--system', 'redis');
  expect(plain).toMatch(/^[^-]*\nCommon options:\n {2}--system /);
  expect(plain.includes('appendfsync')).toBe(false);
  expect(plain.includes('--reads')).toBe(true);
  expect(redis).toMatch(/Options of redis .*\n( .*\n)* {2}appendfsync +auto, always/);
  expect(redis).not.toContain('--reads');
  expect(await help('run', '--system', 'reddis')).toContain('unknown system "reddis"');
});
