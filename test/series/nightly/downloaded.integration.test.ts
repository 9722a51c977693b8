import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { quoteForPosixShell } from '../../../runtime/shell-quoting.ts';
import { COMMAND } from '../../cli/command.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildZip } from '../repro/zip-file.ts';

const CHECKOUT = resolve(COMMAND, '../..');
const CONFIG = `corpus: null
canaries: []
matrices: [{ world: simulator, workloads: [register], faults: [[kill]], nodes: [3], time: 1s, seeds: 1 }]
hunt: { share: 0 }
`;

/** Runs a night of one trial, copies its results out of the project and deletes the store. */
async function download(project: string, ...flags: readonly string[]) {
  writeFileSync(join(project, 'ordeal.yaml'), CONFIG);
  await ordealInProcess(project, 'nightly', '--seed-of', '2026-11-20', ...flags);
  const folder = join(scratchDirectory(), 'ordeal-nightly');
  cpSync(join(project, 'ordeal-nightly'), folder, { recursive: true });
  rmSync(join(project, 'ordeal-data'), { recursive: true });
  const text = (file: string): string => readFileSync(join(folder, file), 'utf8').replace(/<\/?\w[^<>]*>/g, '');
  const [{ again, report, outcome }] = JSON.parse(text('result.json')).night.items;
  return {
    folder,
    again: again.replace('bundles/', 'ordeal-nightly/bundles/'),
    outcome,
    pages: ['index.html', 'summary.md', report].map(text),
  };
}

/** Types a page's command, changed as the pages say. */
function type(command: string, cwd: string): string {
  const changed = command.replace('npx ordeal', `node ${quoteForPosixShell(CHECKOUT)}/bin/ordeal.mjs`);
  return spawnSync(changed, { cwd, shell: true, encoding: 'utf8' }).stdout;
}

it('every page of a downloaded night says how to repeat a failure outside a project', async () => {
  const { folder, again, pages } = await download(scratchDirectory(), '--bug', 'follower-read');
  for (const page of pages) {
    expect(page).toContain(again);
    expect(page).toContain('replace “npx ordeal” with “node DIR/bin/ordeal.mjs”');
  }
  expect(type(again, join(folder, '..'))).toMatch(/VIOLATION +The same as before.*event by event/s);
  const names = ['result.json', again.split('ordeal-nightly/').at(-1)];
  const zip = join(scratchDirectory(), 'ordeal-nightly-1.zip');
  writeFileSync(zip, buildZip(names.map((name) => ({ name, data: readFileSync(join(folder, name)) }))));
  const [{ id }] = JSON.parse(readFileSync(join(folder, 'result.json'), 'utf8')).failures;
  const { out } = await ordealInProcess(scratchDirectory(), 'repro', zip);
  expect(out).toMatch(new RegExp(`^VIOLATION +The same as before.*\\n  failure ${id}\\n`));
  const project = scratchDirectory();
  cpSync(folder, join(project, 'night'), { recursive: true });
  const bundle = again.split(' ').at(-1);
  expect((await ordealInProcess(project, 'repro', bundle)).err).toContain(
    `did you mean ${bundle.replace('ordeal-nightly', 'night')}?`,
  );
});

it('a failure of a user’s own system is repeated by a command that names its file, also after a merge', async () => {
  const project = scratchDirectory();
  writeFileSync(
    join(project, 'crashing.mjs'),
    "export default { name: 'crashing', operations: ['read', 'write', 'cas'], start() { throw new Error('crash'); } };",
  );
  const { again, outcome, pages } = await download(project, '--system', './crashing.mjs', '--shard', '1/1');
  for (const page of pages) expect(page).toContain(again);
  writeFileSync(join(project, 'package.json'), '{}');
  expect(type(again, project)).toMatch(new RegExp(`^${outcome} .*the same as before`, 'i'));
  await ordealInProcess(project, 'merge', 'ordeal-nightly', '--out', 'merged');
  expect(readFileSync(join(project, 'merged/summary.md'), 'utf8')).toContain(
    again.replace('ordeal-nightly/bundles/', 'merged/shards/1/bundles/'),
  );
});
