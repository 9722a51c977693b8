import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SECOND } from '../../../../history/time-units.ts';
import { planPrivateNetwork } from '../../../../runtime/process/private-network.ts';
import { CLEAR_LINK } from '../../../../world/world.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { projectWith } from '../../../project/projects.ts';
import { PROBES, probeHosts } from './host-probe.ts';
import { simulatedShells } from './shell-nodes.ts';

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a simulated host', () => {
  it.skipIf(lacks('namespaces'))('has the names, addresses and ports of a host in namespaces', async () => {
    const { prefix, env } = planPrivateNetwork();
    const [unshare, ...args] = prefix;
    const probe = [process.execPath, fileURLToPath(new URL('host-probe.ts', import.meta.url))];
    const { stdout } = await promisify(execFile)(unshare, [...args, ...probe, projectWith({})], { env });

    const simulated = await probeHosts(await simulatedShells(PROBES, { networkMode: 'namespaces' }));
    expect(simulated).toEqual(JSON.parse(stdout));
    expect(simulated).toContain('tcp n1:7000: n1 at 10.77.0.1 from 10.77.0.2');
  });

  it('does not even refuse a connection across a partition', async () => {
    const call = `python3 -c 'import socket; socket.create_connection(("n1", 9))' 2>&1 | tail -1; sleep 9999`;
    const { world, seen, act } = await simulatedShells({ n1: [], n2: [call] }, { networkMode: 'namespaces' });
    onTestFinished(() => world.stop());
    const runWith = async (drop: boolean): Promise<string[]> => {
      await act<void>((done) => world.links?.set([{ from: 'n2', to: 'n1', rule: { ...CLEAR_LINK, drop } }], done));
      await act<void>((done) => world.clock.after(10 * SECOND, done));
      return seen.lines.map(({ text }) => text);
    };
    world.crashes.restart('n2', () => {});
    expect(await runWith(true)).toEqual([]);
    expect(await runWith(false)).toEqual([expect.stringContaining('Connection refused')]);
  });
});
