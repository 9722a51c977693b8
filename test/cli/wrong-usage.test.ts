import type { Command } from 'commander';
import { expect, it } from 'vitest';
import { buildProgram, listCommands } from '../../cli/main.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { ordealInProcess } from './in-process.ts';

function mistakesFor({ options, registeredArguments, commands }: Command): string[][] {
  return [
    ['--nope'],
    ...options.filter(({ required }) => required).map(({ long }) => [long as string]),
    ...(commands.length > 0 || registeredArguments.some(({ required }) => required) ? [[]] : []),
    ...(registeredArguments.some(({ variadic }) => variadic)
      ? []
      : [[...registeredArguments.map(() => 'x'), 'surplus']]),
  ];
}

const all = listCommands(await buildProgram([], () => {}), 'ordeal');

it('the commands include nested ones', () => {
  expect(all.map(([name]) => name)).toContain('ordeal corpus add');
});

it.each(all)(
  '%s exits with 64 for an unknown flag, a missing value, and too few or too many arguments',
  async (name, command) => {
    // `nightly` leaves a summary in the current folder, even after wrong usage.
    const folder = scratchDirectory();
    let printed = '';
    for (const mistake of mistakesFor(command)) {
      const { code, err } = await ordealInProcess(folder, ...name.split(' ').slice(1), ...mistake);
      expect(code, mistake.join(' ')).toBe(64);
      printed += err;
    }
    expect(printed).toContain(`(${name} --help`);
  },
);

it.each(['./missing.ordeal', 'latest', 'latest --trys 3', 'latest --tries 0', 'latest --without kill'])(
  'the mistake in "repro %s --bisect" stops git, and blames no commit',
  async (words) => {
    expect((await ordealInProcess(scratchDirectory(), 'repro', ...words.split(' '), '--bisect')).code).toBe(128);
  },
);
