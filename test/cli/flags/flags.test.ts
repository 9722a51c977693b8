import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { buildProgram, listCommands } from '../../../cli/main.ts';
import { formatCommandsPage, LOCAL_FLAGS, listFlags, SHARED_FLAGS } from '../../../scripts/manual/commands.ts';
import { ordealInProcess } from '../in-process.ts';

const flags = await listFlags();
const help = async (...words: readonly string[]) => (await ordealInProcess('.', ...words, '--help')).out;

it('a flag that several commands show takes one kind of value, and has one stated meaning', () => {
  const visible = flags.map(({ option }) => option).filter(({ hidden }) => !hidden);
  const shared = [...Map.groupBy(visible, (option) => option.name()).values()].filter(({ length }) => length > 1);
  const spellings = shared.map((options) => [...new Set(options.map((option) => option.flags))].join(' or '));
  expect(spellings.sort()).toEqual([...Object.values(SHARED_FLAGS).flatMap(Object.keys), ...LOCAL_FLAGS].sort());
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
      else
        expect(under(name), name).toMatch(
          new RegExp(`^\\* (?:Shared: )?(?:\`[\\w-]+\`, )*\`(?:-\\w, )?${option.long}[ \`]`, 'm'),
        );
  expect(hidden).toEqual(['logs --node']);
});

it('help leads with the six main commands, and groups the others by purpose, one line each', async () => {
  const text = await help();
  const groups = ['Main commands', 'More ways to test', 'Investigate', 'Automate', 'Manage'];
  expect(text.match(/^\w[\w ]+(?=:$)/gm)).toEqual(['Options', ...groups, 'Examples']);
  const main = /^Main commands:\n(.*?)\n\n/ms.exec(text)?.[1];
  expect(main?.match(/(?<=^ {2})\w+/gm)).toEqual(['init', 'run', 'hunt', 'nightly', 'repro', 'check']);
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
