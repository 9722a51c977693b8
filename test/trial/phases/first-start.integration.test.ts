import { execFileSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { BUILT_IN_DEFINITIONS } from '../../../trial/spec/definitions.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacksPtrace } from '../../needs.ts';

const TARGET = { target: 'all', order: ['n1'] };
const CUT = { kind: 'power', at: 300 * MS, durationNs: 10 * MS, asked: TARGET };
const BEYOND_ITS_CALLS = 1000;

const crashAfterCall = (kind: string, count: number) => ({
  ...CUT,
  kind,
  at: 0,
  asked: { ...TARGET, point: { firstStart: true, choose: 'new', when: 'after', count, limitNs: 10_000 * MS } },
});

async function simulate(flaw: string, schedule: readonly object[]) {
  const folder = scratchDirectory();
  const system = join(folder, 'system.mjs');
  cpSync(new URL('../../cli/repro/debug/system.mjs', import.meta.url), system);
  const source = fileURLToPath(new URL('first-start.c', import.meta.url));
  execFileSync('cc', [`-DFLAW=${flaw}`, '-o', join(folder, 'store'), source]);
  vi.stubEnv('ORDEAL_PROJECT', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const definitions = await withFile(BUILT_IN_DEFINITIONS, 'system', system);
  const load = { timeMs: 1000, clients: 6, ratePerSecond: 100, bursts: true };
  return simulateTrial(parseSpec({ seed: 1, world: 'simulator', system, definitions, ...load, schedule }));
}

describe.skipIf(await lacksPtrace())('crashes of a first start', () => {
  it('strike after each of its calls in turn, and a sound store passes', async () => {
    const crashes = [1, 2, 3, 4].map((count) => crashAfterCall(count % 2 === 0 ? 'kill' : 'power', count));
    const { verdict, faults } = await simulate('NONE', [...crashes, crashAfterCall('kill', BEYOND_ITS_CALLS), CUT]);
    expect(verdict.outcome).toBe('pass');
    const calls = faults.map(({ facts }) => facts.crashPoint?.call);
    expect(calls).toEqual(['create', 'write', 'sync', 'rename', undefined, undefined]);
  });

  it.each([
    ['exits at', 'IN_PLACE', [crashAfterCall('kill', 1)], 'crash'],
    ['hangs at', 'HANGS', [crashAfterCall('kill', 1)], 'liveness'],
    ['never synced', 'UNSYNCED', [crashAfterCall('kill', BEYOND_ITS_CALLS), CUT], 'crash'],
  ])('find a store that %s a file of that start', async (_, flaw, schedule, violation) => {
    expect((await simulate(flaw, schedule)).verdict).toMatchObject({
      outcome: 'violation',
      anomalies: [{ violation }],
    });
  });

  it('are refused for a store that something else sets up', () => {
    const spec = { seed: 1, world: 'simulator', system: 'etcd', nodes: 1, schedule: [crashAfterCall('kill', 1)] };
    expect(() => parseSpec(spec)).toThrow('needs a single node that sets itself up');
  });
});
