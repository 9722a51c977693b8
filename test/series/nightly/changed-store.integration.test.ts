import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { edit, inProcessShellIn, nightIn, projectWith } from '../../project/projects.ts';

const NODE = `export default {
  name: 'full',
  operations: ['read', 'write'],
  nodes: 1,
  options: { unused: 1 },
  start() {
    const data = new Map();
    return {
      request({ f, key, value }, reply) {
        if (f === 'write' && data.set(key, value).size > 2) throw new Error('table full');
        reply.ok(f === 'read' ? (data.get(key) ?? null) : null);
      },
    };
  },
};`;
const CONFIG = `system: ./a.mjs
matrices: [{ world: simulator, workloads: [register], faults: [[]], time: 300ms, rate: 1500, seeds: 1 }]
hunt: { share: 0 }`;

it('a crash stays one failure when its store is renamed, and closes although an option is gone', async () => {
  const root = projectWith({ 'a.mjs': NODE, 'ordeal.yaml': CONFIG });
  const night = async (code: number) => {
    await inProcessShellIn(root)('nightly --budget 20m --seed-of 2026-11-20', code);
    return new Set(nightIn(root).items.flatMap(({ fingerprint }) => fingerprint?.id ?? []));
  };
  expect((await night(1)).size).toBe(1);
  renameSync(join(root, 'a.mjs'), join(root, 'b.mjs'));
  edit(root, 'ordeal.yaml', 'a.mjs', 'b.mjs');
  expect((await night(1)).size).toBe(1);
  edit(root, 'b.mjs', 'size > 2', 'size < 0');
  edit(root, 'b.mjs', 'unused', 'other');
  await night(0);
});

it('a night refuses to forget the failure that the last results show, until they are deleted', async () => {
  const root = projectWith({ 'a.mjs': NODE, 'ordeal.yaml': CONFIG });
  const night = (code: number) => inProcessShellIn(root)('nightly --budget 5s', code);
  await night(1);
  rmSync(join(root, 'ordeal-data'), { recursive: true });
  await night(4);
  expect(await night(4)).toContain('start afresh, delete ordeal-nightly');
  rmSync(join(root, 'ordeal-nightly'), { recursive: true });
  await night(1);
});
