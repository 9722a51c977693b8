import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { Tracer } from '../../../../world/simulator/programs/tracer.ts';
import { MachineView, type ViewPlan } from '../../../../world/simulator/servers/view.ts';
import { lacksPtrace } from '../../../needs.ts';
import { seriesLength } from '../../../series-length.ts';
import { compileCases, listCases, runNatively } from './run-cases.ts';
import { runAsServer } from './server-bench.ts';

const SEQUENCES = Number(process.env.ORDEAL_CALL_SEQUENCES ?? seriesLength({ suite: 4, nightly: 50 }));
const folders: string[] = [];
const built = folderWith({});

/** A text that begins with "-> " makes a link. */
function folderWith(files: { readonly [name: string]: string }, parent = tmpdir()): string {
  const folder = fs.realpathSync(fs.mkdtempSync(path.join(parent, 'ordeal-view-')));
  folders.push(folder);
  for (const [name, text] of Object.entries(files)) {
    const file = path.join(folder, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    if (text.startsWith('-> ')) fs.symlinkSync(text.slice(3), file);
    else fs.writeFileSync(file, text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
  return folder;
}

async function run(script: string, plan: Partial<ViewPlan> = {}, atEnd = (_: MachineView): void => {}) {
  const tracer = await Tracer.acquire();
  try {
    const view = new MachineView({ folder: tracer.folder, project: built, ...plan });
    const { outcome, detail, errors, lines } = runAsServer(tracer, {
      command: ['sh', '-ec', script],
      environment: view.environment({ LC_ALL: 'C' }),
      directory: view.directoryOf('n1'),
      records: view.launchRecords(),
      seed: 1,
      run: 0,
    });
    expect({ outcome, detail, errors }).toEqual({ outcome: 'exited', detail: 0, errors: '' });
    atEnd(view);
    return lines;
  } finally {
    tracer.close();
  }
}

async function expectAsOnLinux(words: string): Promise<void> {
  // A "#!" line cannot name a path with a space, which TMPDIR may have.
  const expected = await runNatively(path.join(built, 'cases'), words.split(' '), folderWith({}, '/tmp'));
  expect(await run(`exec /ordeal/project/cases ${words}`)).toEqual(expected);
}

afterEach(() => void vi.unstubAllEnvs());
afterAll(() => {
  for (const folder of folders) fs.rmSync(folder, { recursive: true, force: true });
});

describe.skipIf(await lacksPtrace())('the machine that servers see', () => {
  beforeAll(() => compileCases(built, 'files'));

  it.each(listCases('CASE', 'files'))('agrees with Linux: %s', (name) => expectAsOnLinux(name));

  it.each(Array.from({ length: SEQUENCES }, (_, at) => at + 1))('agrees with Linux on random paths %s', (seed) =>
    expectAsOnLinux(`random_paths ${seed}`),
  );

  it('is the same for another user, in another folder, and wherever the packages lie', async () => {
    const script = `env; umask; ulimit -a; echo >b; mkdir a; ls -lif --full-time . /tmp /dev/shm /proc/self/fd/
      cat /proc/self/status /proc/uptime /proc/sys/kernel/random/uuid; stat -f .; cd /ordeal/project; pwd -P
      ./own/start; ls -lif --full-time own; realpath node_modules/pg/index.js; stat node_modules/pg/index.js`;
    const layouts = {
      a: { 'a/node_modules/pg/index.js': '' },
      'much/longer': { 'node_modules/pg/index.js': '', 'much/longer/own/__pycache__/store.pyc': '' },
      linked: { 'packages/pg/index.js': '', 'linked/node_modules': '-> ../packages' },
    };
    const seen: string[][] = [];
    for (const [name, files] of Object.entries(layouts)) {
      const top = folderWith({ ...files, [`${name}/own/start`]: '#!/ordeal/project/cases stack\n' });
      const project = path.join(top, name);
      fs.copyFileSync(path.join(built, 'cases'), path.join(project, 'cases'));
      for (const variable of ['HOME', 'PWD', 'USER', 'SUDO_USER']) vi.stubEnv(variable, project);
      vi.stubEnv('PATH', `${project}:/usr/bin:/bin`);
      seen.push(await run(script, { project }));
    }
    expect(seen[0]).toContain('/ordeal/project/node_modules/pg/index.js');
    expect(seen).toEqual([seen[0], seen[0], seen[0]]);
  });

  it('has one ordinary user, even if Ordeal is root', async () => {
    const script =
      'id; uname -n; echo >file; chown root file 2>&- || echo mine; chmod a-w file; [ -w file ] || echo safe';
    expect(await run(script)).toEqual([
      'uid=1000(ordeal) gid=1000(ordeal) groups=1000(ordeal)',
      'ordeal',
      'mine',
      'safe',
    ]);
  });

  it('dates a file by its last write, in virtual time', async () => {
    const lines = await run('echo >a; echo >b; sleep 100; echo >>b; sleep 100; stat -c %Y a b');
    expect(lines).toEqual(['1700000000', '1700000100']);
  });

  it('has the software of the real /tmp and home, and neither sees nor changes their data', async () => {
    const software = { 'bin/server': '#!/bin/sh\ncat "$(dirname "$0")/../version"', version: 'seven\n' };
    const installed = folderWith(software, '/tmp');
    const data = folderWith({ count: 'old' }, '/tmp');
    const home = folderWith({ count: 'old', tools: `-> ${installed}` });
    vi.stubEnv('HOME', home);
    const script = `${installed}/bin/server; ~/tools/bin/server
      for file in ${data}/count ~/count; do [ ! -e $file ]; echo new >>$file; cat $file; done`;
    expect(await run(script)).toEqual(['seven', 'seven', 'new', 'new']);
    expect([data, home].map((folder) => fs.readFileSync(`${folder}/count`, 'utf8'))).toEqual(['old', 'old']);
  });

  it("finds what the user's PATH finds, and starts it by its own path", async () => {
    const tools = folderWith({ cat: '#!/bin/sh\necho "$0"' });
    const project = folderWith({ 'bin/server': '#!/usr/bin/env sh\necho "$0"' });
    vi.stubEnv('PATH', `${tools}:${project}/bin:/usr/bin:/bin`);
    expect(await run('cat; server', { project })).toEqual([`${tools}/cat`, '/ordeal/project/bin/server']);
  });

  it('reaches the project by its real path, and follows links out of it', async () => {
    const project = `${folderWith({ 'a/b/link': '-> ../../text', text: 'far\n', 'a/near/x.js': 'near\n' })}/a/b`;
    const script = `cat /ordeal/project/link /ordeal/project/../near/x.js; cd ${quoteForPosixShell(project)}; env pwd -P`;
    expect(await run(script, { project })).toEqual(['far', 'near', '/ordeal/project']);
  });

  it('inherits variables, and gets the recorded ones', async () => {
    vi.stubEnv('BUG', 'stale');
    const environment = { added: { MODE: 'quick' } };
    expect(await run('echo $BUG $MODE', { environment })).toEqual(['stale quick']);
  });

  it("lists the real paths of what was loaded, and keeps the nodes' files", async () => {
    const project = folderWith({ 'store.py': 'text' });
    const kept = folderWith({});
    await run('cat /ordeal/project/store.py >copy; cat copy', { project, listsFiles: true }, (view) => {
      const files = view.loadedFiles()?.filter(({ file }) => file.includes('ordeal'));
      expect(files).toEqual([{ file: `${project}/store.py`, isExecuted: false }]);
      expect(view.withRealPaths('at file:///ordeal/project/a.js:3')).toBe(`at file://${project}/a.js:3`);
      view.keepNodeFiles(kept);
    });
    expect(fs.readFileSync(`${kept}/nodes/n1/copy`, 'utf8')).toBe('text');
  });

  it('keeps a reserved log without filling it', async () => {
    const kept = folderWith({});
    await run('truncate -s 1000000 log; echo x >>log; truncate -s 3000000 log', {}, (view) => view.keepNodeFiles(kept));
    const log = fs.readFileSync(`${kept}/nodes/n1/log`);
    expect(log.length).toBe(3_000_000);
    expect(log.indexOf('x')).toBe(1_000_000);
    expect(512 * fs.statSync(`${kept}/nodes/n1/log`).blocks).toBeLessThan(1_000_000);
  });
});
