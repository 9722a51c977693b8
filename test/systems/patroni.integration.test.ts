import path from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks } from '../needs.ts';
import { CHECKOUT, projectWith, shellIn } from '../project/projects.ts';

it.skipIf(lacks('patroni', 'postgres', 'etcd', 'user-namespaces'))(
  'Patroni loses writes when its leader is cut off, unless it replicates synchronously',
  async () => {
    const asked = { shape: 'leader', mode: 'drop', order: ['db1', 'db2', 'db3'] };
    // A trial outlasts a fault that waits for service, however long the failover takes.
    const schedule = [
      { kind: 'partition:db', at: 2e9, durationNs: 90e9, awaitServiceNs: 30e9, until: 'failover', asked },
    ];
    const spec = { seed: 1, timeMs: 4000, ratePerSecond: 60, keys: 16, schedule };
    const ordeal = shellIn(projectWith({ 'spec.json': JSON.stringify(spec) }));
    const system = path.join(CHECKOUT, 'examples/patroni/patroni.yaml');
    const run = (setting: string, exitCode: number) =>
      ordeal(
        `run --quiet --verbose --spec spec.json --set ${setting}`,
        exitCode,
        '--store',
        scratchDirectory(),
        '--system',
        system,
      );
    const [lossy, safe] = await Promise.all([run('synchronous=false', 1), run('synchronous=true', 0)]);
    expect(lossy).toMatch(/Acknowledged write|Stale read|Newer value, then older/);
    expect(safe).toMatch(/[1-9] leader change/);
  },
);
