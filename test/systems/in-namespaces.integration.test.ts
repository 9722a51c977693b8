import { expect, it } from 'vitest';
import { ordealIn } from '../cli/command.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks } from '../needs.ts';

// A night runs all its systems in namespaces if one of them needs it.
for (const [system, server] of [
  ['redis', 'redis-server'],
  ['postgres', 'postgres'],
  ['mariadb', 'mariadbd'],
] as const)
  it.skipIf(lacks('namespaces', server))(`${system} serves clients in network namespaces`, async () => {
    const flags = '--network namespaces --nodes 1 --faults none --time 1s --rate 0 --clients 4 --seed 1 --json';
    const { out, err } = await ordealIn(scratchDirectory(), 'run', '--system', system, ...flags.split(' '));
    expect(out, err).toContain('"outcome":"pass"');
  });
