import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openResultsDatabase } from '../../history/store/results-database.ts';
import { ordealIn } from '../cli/command.ts';
import { lacks, lacksPtrace } from '../needs.ts';
import { projectWith } from '../project/projects.ts';

const SYSTEM = `
const LISTEN = 'import socket, sys, time; held = [socket.create_server(("", int(port))) for port in sys.argv[1:]]; time.sleep(999)';
const values = new Map();
export default {
  name: 'listeners',
  nodes: 2,
  options: { ports: ['own', 'same'] },
  command: ({ port, options }) => ['python3', '-c', LISTEN, ...(options.ports === 'same' ? [7000] : []), port],
  client: () => ({ read: async (key) => values.get(key) ?? null, write: async (key, value) => void values.set(key, value) }),
};`;

it.skipIf((await lacksPtrace()) || lacks('python3')).each([
  { ports: 'own', network: undefined },
  { ports: 'same', network: 'namespaces' },
])('simulated nodes with $ports ports start, and the spec records the network $network', async ({ ports, network }) => {
  const root = projectWith({ 'system.mjs': SYSTEM });
  const flags = '--system ./system.mjs --world simulator --faults none --time 1s --seed 1 --json'.split(' ');
  const { out } = await ordealIn(root, 'run', ...flags, '--set', `ports=${ports}`);
  expect(JSON.parse(out).outcome).not.toBe('broken');

  const database = openResultsDatabase(path.join(root, 'ordeal-data'), 'read');
  onTestFinished(() => database.close());
  expect((database.getTrial('latest').spec as { network?: string }).network).toBe(network);
});

it.skipIf((await lacksPtrace()) || lacks('python3'))('the preflight of large values has the same network', async () => {
  const spec = { system: './system.mjs', world: 'simulator', faults: [], timeMs: 1000, seed: 1, valueBytes: 100 };
  // On one host, Ordeal would refuse this system.
  const system = SYSTEM.replace('nodes: 2,', '$& ports: { client: 8000 },');
  const root = projectWith({ 'system.mjs': system, 'spec.json': JSON.stringify(spec) });
  const flags = '--system ./system.mjs --spec spec.json --network namespaces --json'.split(' ');
  const { out, err } = await ordealIn(root, 'run', ...flags);
  expect(out, err).toMatch(/"outcome": ?"(pass|vacuous)"/);
});
