import { renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { CHECKOUT, edit, FLAW, FLAWED_NODE, inProcessShellIn, nightIn, projectWith, read } from './projects.ts';

const CONFIG = `system: ./node.js
matrices: [{ world: simulator, workloads: [register], faults: [[]], time: 1s, seeds: 1 }]
hunt: { share: 0 }`;

it('a regression is measured, follows its system to another file, and runs beside a damaged one', async () => {
  const root = projectWith({ 'node.js': FLAWED_NODE, 'ordeal.yaml': CONFIG });
  const ordeal = inProcessShellIn(root);
  const run = 'run --world simulator --seed 1 --faults none --nodes 1 --time 400ms --rate 800';
  await ordeal(run, 1);
  expect(await ordeal('corpus add latest --name hidden', 0)).toContain('99 % of the time');
  const entry = JSON.parse(read(root, 'test/corpus/hidden.json'));
  expect(entry).toMatchObject({ tries: 30, rate: { same: 10 }, runMs: expect.any(Number) });

  renameSync(path.join(root, 'node.js'), path.join(root, 'moved.js'));
  edit(root, 'ordeal.yaml', 'node.js', 'moved.js');
  expect(await ordeal('corpus run', 1)).toContain('its regressions run on ./moved.js');
  await ordeal(`${run} --store unmeasured`, 1);

  edit(root, 'moved.js', FLAW, '');
  expect(await ordeal('corpus add latest --store unmeasured --corpus weak --budget 100ms', 0)).toContain(
    'this regression may miss the bug',
  );
  expect(await ordeal('corpus add latest --corpus late --budget 100ms', 0)).toContain('failed in 10 of 10 replays');
  edit(root, 'test/corpus/hidden.json', '"tries": 30', '"tries": 3');
  writeFileSync(path.join(root, 'test/corpus/damaged.json'), '{');
  writeFileSync(path.join(root, 'test/corpus/other.json'), JSON.stringify({ ...entry, systemName: 'other' }));
  await ordeal('nightly --seed-of 2026-11-20', 4);
  expect(nightIn(root).items).toMatchObject([
    { id: 'corpus/hidden', outcome: 'pass', gaps: expect.any(Array) },
    { id: 'corpus/damaged.json', outcome: 'broken' },
    { id: 'corpus/other.json', outcome: 'broken' },
    { kind: 'trial', outcome: 'pass' },
  ]);
});

it('an entry without the name of its system follows it out of the configuration', async () => {
  const root = projectWith({
    'store.yaml': read(CHECKOUT, 'test/releases/format-4/data/ordeal.yaml'),
    'test/corpus/entry.json': read(CHECKOUT, 'test/releases/format-4/data/corpus/drops-writes.json'),
    'ordeal.yaml': 'system: ./store.yaml',
  });
  expect(await inProcessShellIn(root)('nightly --dry-run', 0)).toContain('corpus/drops-writes');
});
