import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { wrapInReaper } from '../../../../world/processes/supervisor/reaper.ts';
import { lacks } from '../../../needs.ts';
import { projectWith } from '../../../project/projects.ts';

/** With that capability, a filter would take no privileges away. */
const AS_ORDINARY_USER = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-sys_admin', '--inh-caps=-all'] : [];

it.skipIf(lacks('linux', 'perl')).each([
  { word: 'sudoku', logged: 'n1 watched\n' },
  { word: '/usr/bin/sudo', logged: 'n1 hidden\n' },
])('a command that names $word is logged as $logged', ({ word, logged }) => {
  const log = path.join(projectWith({}), 'log');
  const { command, env } = wrapInReaper({ command: ['true', word], env: process.env }, { node: 'n1', log });
  const [program = '', ...args] = [...AS_ORDINARY_USER, ...command];
  spawnSync(program, args, { env, stdio: ['ignore', 'ignore', 'inherit', 'pipe'] });
  expect(readFileSync(log, 'utf8')).toBe(logged);
});
