import fs from 'node:fs';
import os from 'node:os';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { NodeEvent } from '../../../../history/trial-records.ts';
import { RestartPolicy } from '../../../../world/processes/supervisor/restart-policy.ts';
import { openTestbed } from '../../../../world/processes/testbed.ts';
import { createTestbedLinks, ProcessesWorld } from '../../../../world/processes/world.ts';
import { CLEAR_LINK, type NodeAction, requireControl } from '../../../../world/world.ts';
import { until } from '../../../until.ts';
import { SILENT_OBSERVER } from '../toy-cluster.ts';

const AFTER = { db: [], web: ['db'], worker: ['web'], cache: [] };
const RULES = {
  roles: Object.entries(AFTER).map(([name, after]) => ({
    name,
    after,
    nodes: [name],
    takesClients: true,
    keepsData: true,
  })),
  failoverMs: 0,
  recoveryMs: 20_000,
};

describe('a fault on a dependency', () => {
  function healedAtZero(rules = RULES): (seconds: number) => RestartPolicy {
    let now = 0;
    const policy = new RestartPolicy({ now: () => now }, rules);
    policy.noteDown('db');
    policy.noteReady('db');
    return (seconds) => {
      now = seconds * 1e9;
      return policy;
    };
  }

  it('is suggested as a cause only while it lasts, and only to a node that names no dependency', () => {
    const policy = healedAtZero()(1);
    const suggested = () => Object.keys(AFTER).map((node) => policy.possibleDependency(node) ?? null);
    expect(suggested()).toEqual([null, null, null, null]);
    policy.noteDown('db');
    expect(suggested()).toEqual([null, null, null, 'db']);
  });

  it('explains an exit shortly after it, or within the failover time', () => {
    const at = healedAtZero();
    expect(Object.keys(AFTER).map((node) => at(4).faultedDependency(node))).toEqual([null, 'db', 'db', null]);
    expect(at(6).faultedDependency('web')).toBeNull();
    expect(healedAtZero({ ...RULES, failoverMs: 8000 })(6).faultedDependency('web')).toBe('db');
  });

  it('explains repeated exits only for the recovery time', () => {
    const at = healedAtZero();
    at(1).noteRestart('web');
    expect([19, 21].map((seconds) => at(seconds).faultedDependency('web'))).toEqual(['db', null]);
  });

  it('explains no exit of a node that has run steadily since', () => {
    const at = healedAtZero();
    at(1).noteRestart('web');
    at(2).noteReady('web');
    expect(at(4).unstableNodes()).toEqual(['web']);
    expect(at(6).unstableNodes()).toEqual([]);
    expect(at(6).faultedDependency('web')).toBe(null);
  });
});

describe('a worker that exits', () => {
  const act = (action: NodeAction, node: string) => new Promise((done) => action(node, done));
  const FAULTS = {
    kill: (world: ProcessesWorld, node: string) => act(world.crashes.kill, node),
    pause: (world: ProcessesWorld, node: string) => act(world.pauses.pause, node),
    cut: (world: ProcessesWorld, to: string) =>
      new Promise<void>((done) =>
        requireControl(world, 'links').set([{ from: 'worker', to, rule: { ...CLEAR_LINK, cut: true } }], done),
      ),
  };

  async function exitDuring(fault: keyof typeof FAULTS, target: string) {
    const directory = fs.mkdtempSync(`${os.tmpdir()}/ordeal-restarts-`);
    onTestFinished(() => fs.rmSync(directory, { recursive: true }));
    let onExit = (_: NodeEvent): void => {};
    const nodeEvent = (event: NodeEvent) => event.node === 'worker' && event.kind === 'exited' && onExit(event);
    const failure = vi.fn();
    const plan = { nodes: Object.keys(AFTER), seed: 1, directory, restartRules: RULES };
    const site = await openTestbed(plan, ['main'], { ...SILENT_OBSERVER, nodeEvent, failure });
    const system = { start: () => [{ command: ['sleep', '1000'] }], ready: () => true };
    const world = await new ProcessesWorld(site, system, createTestbedLinks(site)).start();
    onTestFinished(() => world.stop());
    const worker = world.pids()[2] as number;
    await FAULTS[fault](world, target);
    const { detail } = await new Promise<NodeEvent>((resolve) => {
      onExit = resolve;
      process.kill(worker, 'SIGTERM');
    });
    return { world, failure, detail };
  }

  describe.each(['kill', 'pause', 'cut'] as const)('during a %s', (fault) => {
    it('of its database is started again', async () => {
      const { world, failure, detail } = await exitDuring(fault, 'db');
      expect(detail).toMatchObject({ faultedDependency: 'db' });
      await until(() => world.view('worker').state === 'running', 'the node to run again');
      expect(failure).not.toHaveBeenCalled();
    });

    it('of another node has crashed', async () => {
      const { failure } = await exitDuring(fault, 'cache');
      expect(failure.mock.calls).toMatchObject([[{ code: 'program-exited' }, { node: 'worker' }]]);
    });
  });

  it('is down if a kill comes before its restart', async () => {
    const { world } = await exitDuring('kill', 'db');
    expect(await act(world.wipe, 'worker')).toMatchObject({ wiped: false });
    await act(world.crashes.kill, 'worker');
    expect(await act(world.wipe, 'worker')).toMatchObject({ wiped: true });
  });
});
