import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';
import { writeSolo } from '../series/solo-node.ts';
import { COMMAND } from './command.ts';
import { ordealInProcess } from './in-process.ts';

const INVENTS = "if (operation.f === 'read' && asked > 20) return reply.ok(999999);";

it('git bisect finds the commit of a failure, past one that does not load', async () => {
  const cwd = scratchDirectory();
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) => spawnSync('git', [...identity, ...args], { cwd, encoding: 'utf8' }).stdout;
  git('init');
  const commits = { first: '', typo: '(', unfinished: '((', mended: ';', guilty: INVENTS, last: `${INVENTS};` };
  for (const [subject, statement] of Object.entries(commits)) {
    git('add', writeSolo(cwd, statement));
    git('commit', '-m', subject);
  }
  const run = 'run --system ./solo.mjs --world simulator --faults none --time 1s --seed 1'.split(' ');
  expect(spawnSync(process.execPath, [COMMAND, ...run], { cwd }).status).toBe(1);
  git('bisect', 'start', 'HEAD', 'HEAD~5');
  const out = git('bisect', 'run', process.execPath, COMMAND, 'repro', 'latest', '--bisect');
  expect(new Set(out.match(/(?<=: )(good|bad|skip)(?=: )/g))).toEqual(new Set(['good', 'bad', 'skip']));
  expect(git('log', '-1', '--format=%s', 'refs/bisect/bad')).toBe('guilty\n');
  expect((await ordealInProcess(cwd, 'repro', 'latest', '--bisect', '--build', 'false')).code).toBe(125);
});

it.each(['./missing.ordeal', 'latest', 'latest --trys 3', 'latest --tries 0', 'latest --without kill'])(
  'the mistake in "repro %s --bisect" stops git, and blames no commit',
  async (words) => {
    expect((await ordealInProcess(scratchDirectory(), 'repro', ...words.split(' '), '--bisect')).code).toBe(128);
  },
);
