import type { Command } from 'commander';
import { afterEach, expect, it, vi } from 'vitest';
import { commandsIn, main, programFor } from '../../cli/main.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { ordealInProcess } from './in-process.ts';

afterEach(() => void vi.restoreAllMocks());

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

const all = commandsIn(await programFor([], () => {}), 'ordeal');

it('the commands include nested ones', () => {
  expect(all.map(([name]) => name)).toContain('ordeal corpus add');
});

it.each(all)(
  '%s exits with 64 for an unknown flag, a missing value, and too few or too many arguments',
  async (name, command) => {
    const printed = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    for (const mistake of mistakesFor(command))
      expect(await main([...name.split(' ').slice(1), ...mistake]), mistake.join(' ')).toBe(64);
    expect(printed).toHaveBeenCalledWith(expect.stringContaining(`(${name} --help`));
  },
);

it.each(['./missing.ordeal', 'latest', 'latest --trys 3', 'latest --tries 0', 'latest --without kill'])(
  'the mistake in "repro %s --bisect" stops git, and blames no commit',
  async (words) => {
    expect((await ordealInProcess(scratchDirectory(), 'repro', ...words.split(' '), '--bisect')).code).toBe(128);
  },
);
