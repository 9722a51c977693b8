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
  expect(database.listTrials()).toHaveLength(1);
});

it.skipIf(await lacksPtrace())('a simulated Node program finds the other nodes by their names', async () => {
  const server = `
    const [port, peer] = process.argv.slice(1);
    require('node:http').createServer(async (request, response) => {
      response.end(request.url === '/name' ? require('node:os').hostname() : await askPeer());
    }).listen(port);
    const askPeer = () => new Promise((resolve) =>
      require('node:http').get({ host: peer, port, path: '/name' }, (answer) => answer.on('data', resolve)));`;
  const system = `
    const values = new Map();
    const other = { n1: 'n2', n2: 'n1' };
    export default {
      name: 'names', nodes: 2, network: 'namespaces', ports: { client: 8000 },
      command: ({ id, port }) => [process.execPath, '-e', ${JSON.stringify(server)}, port, other[id]],
      client: ({ id, url }) => ({
        async read(key) {
          const name = await (await fetch(url)).text();
          return name === other[id] ? (values.get(key) ?? null) : name;
        },
        write: async (key, value) => void values.set(key, value),
      }),
    };`;
  const flags = '--system ./system.mjs --world simulator --faults none --time 2s --rate 40 --seed 1 --json'.split(' ');
  const { out, err } = await ordealIn(projectWith({ 'system.mjs': system }), 'run', ...flags);
  expect(JSON.parse(out).outcome, out + err).toBe('pass');
});
