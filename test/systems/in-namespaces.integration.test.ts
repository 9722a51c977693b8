import { expect, it } from 'vitest';
import { ordealIn } from '../cli/command.ts';
import { lacks } from '../needs.ts';
import { createTemporaryFolder } from './maelstrom/simulator/simulation.ts';

const folder = createTemporaryFolder();

for (const [system, server] of [
  ['redis', 'redis-server'],
  ['postgres', 'postgres'],
  ['mariadb', 'mariadbd'],
] as const)
  it.skipIf(lacks('namespaces', server)).concurrent(`${system} serves clients in network namespaces`, async () => {
    const flags =
      '--network namespaces --nodes 1 --faults none --time 2s --rate 60 --clients 6 --keys 1 --seed 1 --quiet --json';
    const { out, err } = await ordealIn(folder, 'run', '--store', system, '--system', system, ...flags.split(' '));
    expect(out, err).toContain('"outcome":"pass"');
  });
