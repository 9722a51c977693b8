import { spawnSync } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { inProcessShellIn, projectWith, shellIn } from '../../project/projects.ts';
import { writeSolo } from '../../series/solo-node.ts';
import { COMMAND } from '../command.ts';
import { ordealInProcess } from '../in-process.ts';

const RUN = 'run --system ./solo.mjs --world simulator --nodes 1 --faults none --time 300ms --seed 1';
const REPRO = 'repro latest --threads 1';
const INVENTS = "if (operation.f === 'read' && asked > 20) return reply.ok(999999);";

function createRepository(cwd: string) {
  const identity = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
  const git = (...args: string[]) => spawnSync('git', [...identity, ...args], { cwd, encoding: 'utf8' }).stdout;
  git('init');
  return git;
}

it.skipIf(lacks('git'))('git bisect finds the commit of a failure, past one that does not load', async () => {
  const cwd = scratchDirectory();
  const git = createRepository(cwd);
  const commits = { first: '', typo: '(', unfinished: '((', mended: ';', guilty: INVENTS, last: `${INVENTS};` };
  for (const [subject, statement] of Object.entries(commits)) {
    git('add', writeSolo(cwd, statement));
    git('commit', '-m', subject);
  }
  await inProcessShellIn(cwd)(RUN, 1);
  git('bisect', 'start', 'HEAD', 'HEAD~5');
  const out = git('bisect', 'run', process.execPath, COMMAND, ...`${REPRO} --bisect --tries 10`.split(' '));
  expect(new Set(out.match(/(?<=: )(good|bad|skip)(?=: )/g))).toEqual(new Set(['good', 'bad', 'skip']));
  expect(git('log', '-1', '--format=%s', 'refs/bisect/bad')).toBe('guilty\n');
  expect((await ordealInProcess(cwd, 'repro', 'latest', '--bisect', '--build', 'false')).code).toBe(125);
});

it('the first bad commit measures the rate, which sets the tries of a good one', async () => {
  const cwd = scratchDirectory();
  const ordeal = inProcessShellIn(cwd);
  writeSolo(cwd, INVENTS);
  await ordeal(RUN, 1);
  expect(await ordeal(`${REPRO} --bisect`, 1)).toContain('measuring the failure rate');
  expect(await ordeal(`${REPRO} --bisect`, 1)).not.toContain('measuring');
  writeSolo(cwd);
  expect(await ordeal(`${REPRO} --bisect`, 0)).toMatch(/10 of 10 replays before, so 30 replays.*replay 1 of 29/s);
});

it.skipIf(lacks('git')).each(['committed', 'uncommitted', 'untracked'])(
  'a failure of %s code is undecided until that code is edited',
  async (state) => {
    // An installed package is no part of the project's code. Here it stands for chance.
    const luck = 'node_modules/luck/index.mjs';
    const cwd = projectWith({ 'store.py': '', [luck]: 'export const isUnlucky = true;' });
    const git = createRepository(cwd);
    const ordeal = inProcessShellIn(cwd);
    const solo = writeSolo(cwd, `if (isUnlucky) ${INVENTS} // stands for ./store.py`);
    appendFileSync(solo, "import { isUnlucky } from 'luck/index.mjs';");
    git('add', solo, ...(state === 'untracked' ? [] : ['store.py']));
    git('commit', '-m', 'first');
    if (state === 'uncommitted') writeFileSync(join(cwd, 'store.py'), 'bug');
    await ordeal(RUN, 1);
    writeFileSync(join(cwd, luck), 'export const isUnlucky = false;');
    if (state === 'committed') expect(await ordeal(REPRO, 2)).toMatch(/UNKNOWN .* still the one that failed/);
    await ordeal(`${REPRO} --bisect --tries 2`, 125);
    writeFileSync(join(cwd, 'store.py'), 'fix');
    await ordeal(`${REPRO} --bisect --tries 2`, 0);
  },
);

it('a commit with only another anomaly is skipped, and one whose bug has moved to rare seeds is bad', async () => {
  const cwd = scratchDirectory();
  const ordeal = inProcessShellIn(cwd);
  writeSolo(cwd, INVENTS);
  await ordeal(RUN, 1);
  writeSolo(cwd, "if (operation.f === 'read' && asked > 20) return reply.ok(null);");
  expect(await ordeal(`${REPRO} --bisect --tries 5`, 125)).toContain('another failure may hide it');

  writeSolo(cwd, `if (host.id === 'n1' && host.random('rare', 0) % 100 === 0) ${INVENTS}`);
  expect(await ordeal(REPRO, 0)).toContain('30 replays can rule out only');
  await ordeal(`${REPRO} --bisect`, 1);
});

it.skipIf(lacks('git'))('a stale program stops git, and so does a good commit that cannot be built', async () => {
  const cwd = projectWith({ '.gitignore': 'solo.mjs', 'ordeal.yaml': 'system: ./solo.mjs\n' });
  const git = createRepository(cwd);
  const ordeal = inProcessShellIn(cwd);
  writeSolo(cwd, INVENTS);
  await ordeal(RUN, 1);
  git('add', 'ordeal.yaml');
  for (const subject of ['good', 'middle']) git('commit', '--allow-empty', '-m', subject);
  git('checkout', '-b', 'later');
  expect(await ordeal(`${REPRO} --bisect`, 128)).toContain('./solo.mjs is not in git');

  appendFileSync(join(cwd, 'ordeal.yaml'), 'build: exit 7\n');
  git('commit', '-am', 'bad');
  git('bisect', 'start', 'later', 'later~2');
  expect(await ordeal(`${REPRO} --bisect`, 125)).toContain('the build failed (exit code 7)');
  git('checkout', 'later~2');
  expect(await ordeal(`${REPRO} --bisect`, 128)).toContain('given as good cannot be judged');
});

it.each(['Promise.reject(new Error());', 'process.exit(0);'])(
  '%s while loading is no verdict for git',
  async (line) => {
    const cwd = scratchDirectory();
    writeSolo(cwd, INVENTS);
    await inProcessShellIn(cwd)(RUN, 1);
    appendFileSync(join(cwd, 'solo.mjs'), `\n${line}`);
    await shellIn(cwd)(`${REPRO} --bisect`, 128);
  },
);
