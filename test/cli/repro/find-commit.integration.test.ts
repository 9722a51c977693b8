import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { discardTrials } from '../../../history/store/results-folder.ts';
import { FailureList } from '../../../series/failure/list.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { CHECKOUT, edit, projectWith, read, shellIn } from '../../project/projects.ts';
import { writeSolo } from '../../series/solo-node.ts';
import { until } from '../../until.ts';
import { COMMAND } from '../command.ts';

const RUN = 'run --world simulator --nodes 1 --faults none --time 300ms --seed 1';
const QUICK = '--tries 2 --threads 1';
const INVENTS = "if (operation.f === 'read' && asked > 20) return reply.ok(999999);";
const SETTINGS = ['user.name=Test', 'user.email=t@example.com', 'commit.gpgsign=false', 'protocol.file.allow=always'];

function createRepository(cwd: string) {
  const git = (...args: string[]): string =>
    execFileSync('git', [...SETTINGS.flatMap((one) => ['-c', one]), ...args], { cwd, encoding: 'utf8', stdio: 'pipe' });
  git('init');
  const commit = (title: string): void => {
    git('add', '--all');
    git('commit', '--allow-empty', '-m', title);
    git('tag', title);
  };
  return { git, commit };
}

/** Commits a version of the store for each statement, and runs a trial on the last. */
async function recordFailure(statements: { readonly [title: string]: string }) {
  const cwd = projectWith({ '.gitignore': 'ordeal-data/\n', 'notes/a.txt': '' });
  const repository = createRepository(cwd);
  for (const [title, statement] of Object.entries(statements)) {
    writeSolo(cwd, statement);
    repository.commit(title);
  }
  await shellIn(cwd)(`${RUN} --system ./solo.mjs`, 1);
  return { cwd, ordeal: shellIn(cwd), ...repository };
}

/** Each file with its time, also those of git, except for the ones that SQLite and git rewrite as they like. */
const listFiles = (cwd: string): string[] =>
  readdirSync(cwd, { recursive: true, encoding: 'utf8' })
    .filter((name) => !/-(shm|wal)$|^\.git.(index|packed-refs)$/.test(name) && statSync(join(cwd, name)).isFile())
    .map((name) => `${name} ${statSync(join(cwd, name)).mtimeMs}`);

describe.skipIf(lacks('git', 'bash'))('repro --bisect-from', () => {
  it('names the commit and its files from any folder, past commits that do not load, and changes nothing', async () => {
    const { cwd, commit } = await recordFailure({ good: '', a: '(', b: '((', c: ';', guilty: INVENTS, d: INVENTS });
    writeSolo(cwd);
    commit('fixed');
    writeSolo(cwd, '// work in progress');
    writeFileSync(join(cwd, '.git/hooks/post-checkout'), `#!/bin/sh\ntouch "${cwd}/hooked"\n`, { mode: 0o755 });
    const before = listFiles(cwd);
    const text = await shellIn(join(cwd, 'notes'))(
      `repro latest --store ../ordeal-data --bisect-from good ${QUICK}`,
      0,
    );
    expect(text).toMatch(/is the first bad commit: guilty\n {2}failure \w{12}, .*changed solo\.mjs\n.*git show/s);
    expect(listFiles(cwd)).toEqual(before);
  });

  it('changes nothing if it is started by a hook, whose variables name the clone', async () => {
    const { cwd } = await recordFailure({ good: '', guilty: INVENTS });
    const before = listFiles(cwd);
    const env = { ...process.env, GIT_DIR: join(cwd, '.git'), GIT_INDEX_FILE: join(cwd, '.git/index') };
    const args = [COMMAND, 'repro', 'latest', '--bisect-from', 'good', ...QUICK.split(' ')];
    const { stdout } = spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
    expect(listFiles(cwd)).toEqual(before);
    expect(stdout).toContain('is the first bad commit: guilty');
  });

  it('takes the id of a failure, also once its trial is gone', async () => {
    const { cwd, ordeal } = await recordFailure({ good: '', guilty: INVENTS });
    using database = openResultsDatabase(join(cwd, 'ordeal-data'), 'write');
    const { id, trial } = new FailureList(database).list()[0]!;
    const bisect = async () => JSON.parse(await ordeal(`repro ${id} --bisect-from good ${QUICK} --json --quiet`, 0));
    expect(await bisect()).toMatchObject({ failure: id, files: ['solo.mjs'] });
    discardTrials(database, [trial!]);
    expect(await bisect()).toMatchObject({ failure: id, files: ['solo.mjs'] });
  });

  it('blames no commit unless both ends are as it was told, and the ones between can be judged', async () => {
    const { ordeal } = await recordFailure({ good: '', broken: '(', guilty: INVENTS, last: `${INVENTS};` });
    const bisect = (from: string, code: number, ...more: string[]) =>
      ordeal(`repro latest ${QUICK} --bisect-from ${from}`, code, ...more);
    expect(await bisect('good', 2)).toMatch(/one of these 2.*bad +\w+ guilty.*skip +\w+ broken/s);
    expect(await bisect('guilty', 2)).toContain('has the failure too');
    expect(await bisect('broken', 2)).toContain('cannot be judged');
    expect(await bisect('good', 2, '--build', 'false')).toContain('did not show');
    expect(await bisect('last', 64)).toContain('give a commit before');
    expect(await bisect('absent', 64)).toContain('git fetch');
  });

  it('builds each commit with its own submodules and workspaces, the installed packages and untracked files', async () => {
    const library = projectWith({ 'limit.mjs': 'export default Infinity;' });
    const inner = createRepository(library);
    inner.commit('sound');
    edit(library, 'limit.mjs', 'Infinity', '20');
    inner.commit('flawed');
    const cwd = projectWith({
      '.gitignore': 'node_modules/\nordeal-data/\nbuilt.mjs\n',
      'ci/ordeal.yaml': 'system: ../solo.mjs\nbuild: cp ../library/limit.mjs ../packages/own/built.mjs\n',
      'packages/own/index.mjs': "export { default } from './built.mjs';",
      'node_modules/installed/index.mjs': "export { default } from 'own/index.mjs';",
    });
    symlinkSync('../packages/own', join(cwd, 'node_modules/own'));
    const { git, commit } = createRepository(cwd);
    git('submodule', 'add', library, 'library');
    for (const [title, version] of Object.entries({ good: 'sound', guilty: 'flawed', last: 'flawed' })) {
      git('-C', 'library', 'checkout', version);
      commit(title);
    }
    const solo = writeSolo(cwd, INVENTS.replace('20', 'limit'));
    writeFileSync(solo, `${read(solo)}\nimport limit from 'installed/index.mjs';`);
    await shellIn(cwd)(`${RUN} --config ci/ordeal.yaml`, 1);
    await shellIn(cwd)('export latest --bundle found/failure.ordeal', 0);
    const before = listFiles(cwd);
    const command = `repro found/failure.ordeal --config ci/ordeal.yaml --bisect-from good ${QUICK}`;
    expect(await shellIn(join(cwd, 'packages'))(command, 0)).toMatch(/bad commit: guilty\n.*changed library\n/s);
    expect(listFiles(cwd)).toEqual(before);
  });

  it('leaves nothing behind after Ctrl-C', async () => {
    const { cwd } = await recordFailure({ good: '', guilty: INVENTS });
    const temporary = scratchDirectory();
    const began = join(scratchDirectory(), 'began');
    const before = listFiles(cwd);
    const args = [COMMAND, 'repro', 'latest', '--bisect-from', 'good', '--build', 'touch "$BEGAN"; sleep 600'];
    const env = { ...process.env, TMPDIR: temporary, BEGAN: began };
    const child = spawn(process.execPath, args, { cwd, env, detached: true, stdio: 'ignore' });
    await until(() => existsSync(began), 'the build to begin');
    process.kill(-child.pid!, 'SIGINT');
    expect(await once(child, 'exit')).toEqual([130, null]);
    expect({ clone: listFiles(cwd), temporary: readdirSync(temporary) }).toEqual({ clone: before, temporary: [] });
  });

  it("in Ordeal's own repository, runs each commit's cluster, and skips one that does not compile", async () => {
    const cwd = scratchDirectory();
    const sources = readdirSync(CHECKOUT).filter((name) => !/^(\.git|node_modules|test|docs|ordeal-.*)$/.test(name));
    execFileSync('cp', ['-R', ...sources, cwd], { cwd: CHECKOUT });
    mkdirSync(join(cwd, 'node_modules'));
    for (const name of readdirSync(join(CHECKOUT, 'node_modules')))
      symlinkSync(join(CHECKOUT, 'node_modules', name), join(cwd, 'node_modules', name));
    rmSync(join(cwd, 'node_modules/.cache'), { force: true });
    const { commit } = createRepository(cwd);
    const file = 'cluster/replica/read-rounds.ts';
    commit('good');
    edit(cwd, file, 'export class', 'export (class');
    for (const title of ['a', 'b']) commit(title);
    edit(cwd, file, 'export (class', 'export class');
    commit('mended');
    edit(cwd, file, 'this.#machine.read(command)', 'this.#machine.read({ ...command, key: "other" })');
    commit('guilty');
    const ordeal = shellIn(cwd, join(cwd, 'bin/ordeal.mjs'));
    await ordeal('run --world simulator --faults none --time 1s --seed 1', 1);
    const text = await ordeal(`repro latest --bisect-from good ${QUICK}`, 0);
    expect(text).toMatch(/bad commit: guilty\n.*changed cluster\/replica\/read-rounds\.ts\n.*skipped: /s);
  });
});
