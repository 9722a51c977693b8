import { expect, it } from 'vitest';
import { refusalOfPrivateNetwork } from '../../runtime/private-network.ts';
import { ordealIn } from '../cli/command.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { hasPostgres, isInstalled } from './installed.ts';

// A night runs all its systems in namespaces if one of them needs it.
for (const [system, isThere] of [
  ['redis', isInstalled('redis-server')],
  ['postgres', hasPostgres()],
  ['mariadb', isInstalled('mariadbd')],
] as const)
  it.skipIf(refusalOfPrivateNetwork() !== null || !isThere)(
    `${system} serves clients in network namespaces`,
    async () => {
      const flags = '--network namespaces --nodes 1 --faults none --time 300ms --json';
      const { out, err } = await ordealIn(scratchDirectory(), 'run', '--system', system, ...flags.split(' '));
      // So short a trial may have too few operations.
      expect(out, err).toMatch(/"outcome":"(pass|vacuous)"/);
    },
  );
