import fs from 'node:fs';
import { describe, expect, it } from 'vitest';
import { SECOND } from '../../../../../history/time-units.ts';
import { crashSiteSchema } from '../../../../../nemesis/crash-sites/counts.ts';
import { crashPointSchema, waitForCrashPoint } from '../../../../../nemesis/faults/at-crash-point.ts';
import type { CrashPoint, CrashPoints } from '../../../../../world/world.ts';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { ScriptedCluster } from '../../../../nemesis/scripted-cluster.ts';
import { createMachine, type Machine } from './machine.ts';

/** Each call of a small checkpoint, its site, and the files that it leaves. */
const STEPS = [
  ["f = opened('7.tmp')", 'create #.tmp', { '7.tmp': '' }],
  ["write(f, b'ab')", 'write #.tmp after create', { '7.tmp': 'ab' }],
  ["pwrite(f, b'c', 0)", 'overwrite #.tmp after write', { '7.tmp': 'cb' }],
  ['allocate(f, 0, 0, 3)', 'allocate #.tmp after overwrite', { '7.tmp': 'cb\0' }],
  ['ftruncate(f, 1)', 'truncate #.tmp after allocate', { '7.tmp': 'c' }],
  ['fsync(f)', 'sync #.tmp after truncate', { '7.tmp': 'c' }],
  ["rename('7.tmp', 'data')", 'rename data', { data: 'c' }],
  ['sync_folder()', 'sync . after rename data', { data: 'c' }],
  ["opened('data', O_TRUNC)", 'truncate data after rename', { data: '' }],
  ["unlink('data')", 'remove data', {}],
] as const;
const CHECKPOINT = STEPS.map(([call]) => call).join('; ');

function watchSites(machine: Machine): string[] {
  const sites: string[] = [];
  machine.crashPoint.calls.listeners.push((site) => sites.push(crashSiteSchema.parse(site)));
  return sites;
}

/** The list gets the site that was reached, or null. */
function arm(machine: Machine, point: Partial<CrashPoint>): (string | null)[] {
  const reached: (string | null)[] = [];
  machine.crashPoint.arm({ call: 'site', when: 'before', count: 1, ...point }, 100 * SECOND, (location) => {
    reached.push(location?.site ?? null);
    machine.kill();
  });
  return reached;
}

describe.skipIf(lacks('python3') || (await lacksPtrace()))('a crash site', () => {
  it.each(['before', 'after'] as const)('halts a node just %s each step of a checkpoint', async (when) => {
    const machine = await createMachine(1, false);
    for (const [position, [, site]] of STEPS.entries()) {
      const reached = arm(machine, { sites: ['remove other', site], when });
      machine.run(CHECKPOINT);
      const files = Object.fromEntries(fs.readdirSync(machine.folder).map((name) => [name, machine.read(name)]));
      const expected = STEPS[when === 'after' ? position : position - 1]?.[2] ?? {};
      expect({ reached, files }).toEqual({ reached: [site], files: expected });
      machine.disk.wipe();
    }
  });

  it('is never the sync of a deleted file, which would pass for that of the folder', async () => {
    const machine = await createMachine();
    machine.run("f = opened('log'); unlink('log')");
    const sites = watchSites(machine);
    machine.run("write(f, b'1'); fsync(f); sync_folder()");
    expect(sites).toEqual(['sync . after remove log']);
  });

  it('counts as new only if the node has not reached it before the fault', async () => {
    const machine = await createMachine();
    machine.run("log = opened('log'); write(log, b'1'); write(log, b'2')");
    const crashPoints: CrashPoints = {
      arm: (_, point, limitNs, done) => machine.crashPoint.arm(point, limitNs, done),
      disarm() {},
      isAwaitingSite: () => false,
      watchSites() {},
    };
    const { context } = new ScriptedCluster({ crashPoints });
    const reached: unknown[] = [];
    waitForCrashPoint(context, ['n1'], crashPointSchema.parse({ choose: 'new', when: 'after', count: 4 }), (facts) => {
      reached.push(facts.crashPoint);
      machine.kill();
    });
    machine.run(`f = opened('snapshot')${"; write(log, b'3'); write(f, b'x')".repeat(5)}`);
    expect(reached).toMatchObject([{ site: 'write snapshot after write', count: 2 }]);
    expect(machine.read('snapshot')).toBe('xxx');
  });

  it('is named without the numbers and random parts of its file', async () => {
    const patterns = {
      '000012.sst': '#.sst',
      wal0007: 'wal#',
      'MANIFEST-000004': 'MANIFEST-#',
      '3f2a9c1e-abcd-4bfe.db': '#-#-#.db',
      '01HZX3K9QW': '#',
      'state.xKqPzb': 'state.#',
      tmpq_zrwxyv: 'tmp#',
      'my é\nlog': 'my????log',
      ['x'.repeat(200)]: `${'x'.repeat(118)}#`,
    };
    const machine = await createMachine();
    const sites = watchSites(machine);
    machine.run(`for name in ${JSON.stringify(Object.keys(patterns))}: opened(name)`);
    expect(sites).toEqual(Object.values(patterns).map((pattern) => `create ${pattern}`));
  });

  it('keeps its name when calls on another file come in between', async () => {
    const machine = await createMachine();
    machine.run("log = opened('log')");
    const sites = watchSites(machine);
    machine.run(CHECKPOINT.replaceAll('; ', "; write(log, b'1'); fsync(log); "));
    expect(sites.filter((site) => !site.includes('log'))).toEqual(STEPS.map(([, site]) => site));
  });

  it('of a recovery is awaited only from the next start, and until the node has recovered', async () => {
    const machine = await createMachine();
    const restart = (): void => {
      machine.kill();
      machine.crashPoint.noteStart({ isFirstStart: false, hasReadyCheck: false });
    };
    const point = { sites: ['sync . in recovery'], inRecovery: true };
    const reached = arm(machine, point);
    expect(machine.run('sync_folder()')).toBe('ok');
    restart();
    expect({ answer: machine.run('sync_folder()'), reached }).toEqual({ answer: null, reached: point.sites });

    const missed = arm(machine, point);
    restart();
    machine.crashPoint.noteReady();
    machine.bench.runFor(2 * SECOND);
    expect(missed).toEqual([null]);
  });
});
