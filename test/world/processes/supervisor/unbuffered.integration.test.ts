/** Each program prints a line and is killed at once. */

import { execFileSync, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { buildUnbufferedEnv } from '../../../../world/processes/supervisor/unbuffered.ts';
import { scratchDirectory } from '../../../history/scratch.ts';
import { lacks } from '../../../needs.ts';

function expectOutputOnlyIfUnbuffered(program: string, ...words: string[]): void {
  const outputWith = (env: object): string =>
    spawnSync(program, words, { env: { PATH: process.env.PATH, ...env }, encoding: 'utf8' }).stdout;
  expect(outputWith({})).toBe('');
  expect(outputWith(buildUnbufferedEnv())).toBe('last words\n');
}

it.skipIf(lacks('python3'))('Python loses no output in a kill', () =>
  expectOutputOnlyIfUnbuffered('python3', '-c', 'import os; print("last words"); os.kill(os.getpid(), 9)'),
);

it.skipIf(lacks('ruby'))('Ruby loses no output in a kill', () =>
  expectOutputOnlyIfUnbuffered('ruby', '-e', 'puts "last words"; Process.kill(9, $$)'),
);

it.skipIf(lacks('perl'))('Perl loses no output in a kill', () =>
  expectOutputOnlyIfUnbuffered('perl', '-e', 'print "last words\\n"; kill 9, $$'),
);

it.skipIf(lacks('linux', 'cc'))('C loses no output in a kill', () => {
  const program = join(scratchDirectory(), 'node');
  const input = '#include <signal.h>\n#include <stdio.h>\nint main(void) { puts("last words"); raise(9); }';
  execFileSync('cc', ['-x', 'c', '-o', program, '-'], { input });
  expectOutputOnlyIfUnbuffered(program);
});

it("extends a program's own variables, and leaves those alone that it empties or removes", () => {
  const off = { PYTHONUNBUFFERED: '', RUBYOPT: '', LD_PRELOAD: undefined };
  expect(buildUnbufferedEnv({ ...off, PERL5OPT: '-w' })).toMatchObject({
    ...off,
    PERL5OPT: expect.stringMatching(/^-w -M/),
  });
});
