/**
 * What a failure meets on its way between CI and a laptop. test/manual/tutorial.integration.test.ts covers the packed
 * package and real processes.
 */

import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks } from '../needs.ts';
import { edit, FLAW, FLAWED_NODE, inProcessShellIn, nightIn, projectWith } from './projects.ts';

const git = (cwd: string, ...args: string[]): string =>
  execFileSync('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.org', ...args], {
    cwd,
    encoding: 'utf8',
    stdio: 'pipe',
  }).trim();

function commit(project: string): string {
  git(project, 'add', '--all');
  git(project, 'commit', '--no-gpg-sign', '-m', 'Change');
  return git(project, 'rev-parse', '--short=12', 'HEAD');
}

const CONFIG = `
system: ./my-node.js
matrices: [{ world: simulator, faults: [[]], nodes: [1], time: 250ms, rate: 1500, seeds: 1 }]
hunt: { share: 0 }
`;

it.skipIf(lacks('git'))('a bug goes from a red night to a laptop, is fixed, and is caught on its return', async () => {
  const server = projectWith({
    'my-node.js': FLAWED_NODE,
    'ordeal.yaml': CONFIG,
    '.gitignore': 'ordeal-data\nordeal-nightly\n',
  });
  const night = (date: string, exitCode: number) => inProcessShellIn(server)(`nightly --seed-of ${date}`, exitCode);
  git(server, 'init');
  const buggy = commit(server);
  await night('2026-11-20', 1);
  expect(nightIn(server)).toMatchObject({ commit: buggy, items: [{ system: './my-node.js', outcome: 'violation' }] });

  const clone = scratchDirectory();
  git(clone, 'clone', server, '.');
  const laptop = inProcessShellIn(clone);
  cpSync(path.join(server, 'ordeal-nightly'), path.join(clone, 'ordeal-nightly'), { recursive: true });
  const bundle = `ordeal-nightly/${nightIn(clone).items[0]?.bundle}`;
  expect(await laptop('repro ordeal-nightly', 1)).toContain('VIOLATION  The same as before');
  await laptop(`corpus add ${bundle} --name hidden-values --tries 2`, 0);
  await laptop(`shrink ${bundle} --threads 1 --budget 2s`, 1);
  await laptop(
    'hunt --world processes --seeds 100 --workload register --no-shrink --threads 1 --nodes 3 --faults none --time 1s',
    1,
  );

  edit(clone, 'my-node.js', FLAW, '');
  const fixed = commit(clone);
  git(server, 'pull', clone);
  expect(await night('2026-11-21', 0)).toMatch(/fixed .*my-node\.js/);
  expect(nightIn(server)).toMatchObject({ commit: fixed, items: [{ id: 'corpus/hidden-values' }, { kind: 'trial' }] });

  edit(server, 'my-node.js', 'values.get(key)', `${FLAW}values.get(key)`);
  expect(await night('2026-11-22', 1)).toContain('in corpus/hidden-values');
});
