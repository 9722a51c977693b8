import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { LinkTable } from '../../../nemesis/links.ts';
import { LostNodes } from '../../../nemesis/lost-nodes.ts';
import { startNemesis } from '../../../nemesis/nemesis.ts';
import type { ProcessesWorld } from '../../../world/processes/world.ts';
import { until } from '../../until.ts';
import { startToys, THREE } from './toy-cluster.ts';

let directory: string;
let world: ProcessesWorld;

beforeEach(async () => {
  directory = fs.mkdtempSync(path.join(os.tmpdir(), 'ordeal-faults-'));
  world = await startToys(directory);
});
afterEach(async () => {
  await world.stop();
  fs.rmSync(directory, { recursive: true, force: true });
});

const write = async (node: string): Promise<string> =>
  (await fetch(`http://127.0.0.1:${world.place(node).port}`, { method: 'PUT', body: 'x' })).text();

it('partitions, kills and pauses of external programs leave evidence and are healed', async () => {
  const records = new Map<number, FaultRecord>();
  const operator = { abilities: [], status: () => null, ask: () => {} };
  const field = { world, operator, initialMembers: THREE, links: new LinkTable(world), lostNodes: new LostNodes() };
  const lasting = { at: 0, durationNs: 3_600_000_000_000 };
  const nemesis = startNemesis(
    field,
    [
      { ...lasting, kind: 'partition', asked: { shape: 'one', mode: 'drop', order: ['n1', 'n2', 'n3'] } },
      { ...lasting, kind: 'kill', asked: { target: 'one', order: ['n2', 'n1', 'n3'], holdNs: 50_000_000 } },
      { ...lasting, kind: 'pause', asked: { target: 'one', order: ['n3', 'n1', 'n2'] } },
    ],
    { fault: (record) => void records.set(record.index, record) },
  );
  await until(() => records.size === 3, 'the three faults');
  expect(THREE.map((node) => world.view(node).state)).toEqual(['running', 'killed', 'paused']);
  expect(await write('n1')).toBe('not on 2');
  await new Promise<void>((resolve) => nemesis.healAll(resolve));
  expect([0, 1, 2].map((index) => records.get(index)?.tookEffect)).toEqual([true, true, true]);
  expect(JSON.stringify([...records.values()])).not.toMatch(/disks hung|"disksHung":true/);
  expect(THREE.map((node) => world.view(node).state)).toEqual(['running', 'running', 'running']);
  await until(async () => (await write('n1')) === 'everywhere', 'a write to reach every node');
});
