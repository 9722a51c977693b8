import { expect, it, vi } from 'vitest';
import { parseFault } from '../../history/fault-record.ts';
import { NodeActivities } from '../../nemesis/crash-sites/activities.ts';
import { weighCrash } from '../../nemesis/crash-sites/weights.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

/** n1 has served, was cut off, and has just come back. */
function createTrial() {
  const cluster = new ScriptedCluster();
  const { clock } = cluster.context.world;
  const writeTimes = new Map<string, number>();
  const activities = new NodeActivities(clock, writeTimes);
  activities.noteCall('n1', 'write log');
  let faults = 0;
  const begin = (kind: string, node: string): number => {
    const fields = { index: faults, startedAt: 0, endedAt: null, asked: {}, effect: null, bit: false };
    activities.noteBegun(parseFault({ ...fields, kind, targets: [node] }));
    return faults++;
  };
  activities.noteHealing(begin('partition', 'n1'));
  const call = (site: string, node = 'n1'): void => {
    writeTimes.set('n2', clock.now());
    activities.noteCall(node, site);
    cluster.advance(200);
  };
  const catchUp = (...sites: string[]): void => {
    for (const site of [...sites, 'write log', 'write log', 'write log', 'write log']) call(site);
  };
  return { activities, begin, call, catchUp };
}

it('a site that only the returning node reaches outweighs a routine one, and maintenance has its own', () => {
  const { activities, call } = createTrial();
  call('write snapshot');
  call('write vote', 'n2');
  call('write log');
  activities.noteBeginning('compact');
  call('rename db', 'n2');
  const [rare, routine, other] = activities.listSites('catch-up');
  expect([rare?.site, routine?.site, other]).toEqual(['write snapshot', 'write log', undefined]);
  expect(weighCrash(rare!, 'kill after')).toBeGreaterThan(4 * weighCrash(routine!, 'kill after'));
  expect(activities.listSites('maintenance')).toMatchObject([{ site: 'rename db' }]);
});

it('the removal of a file that was never written promises little', () => {
  const { activities, call } = createTrial();
  for (const site of ['create probe', 'remove probe', 'create log', 'remove log']) call(site);
  const [, probe, , log] = activities.listSites('catch-up').map((site) => weighCrash(site, 'kill after'));
  expect(log).toBeGreaterThan(4 * probe!);
});

it('a node has caught up once it has made only routine calls for a while', () => {
  const { activities, call } = createTrial();
  const done = vi.fn();
  activities.whenCaughtUp(done);
  for (const site of ['write log', 'write snapshot', 'write snapshot', 'write log', 'write log']) call(site);
  expect(done).not.toHaveBeenCalled();
  call('write log');
  expect(done).toHaveBeenCalledOnce();
});

it('a crash early in a catch-up does not make its later sites look rare', () => {
  const { activities, begin, call, catchUp } = createTrial();
  catchUp('write vote', 'rename epoch');
  activities.noteHealing(begin('partition', 'n1'));
  call('write vote');
  activities.noteHealing(begin('partition', 'n1'));
  expect(activities.listSites('catch-up')).toContainEqual(expect.objectContaining({ site: 'rename epoch', share: 1 }));
});

it('a node is expected to install a snapshot just while it is behind a compaction', () => {
  const { activities, begin, call, catchUp } = createTrial();
  const expectsInstall = () => activities.listSites('catch-up').some(({ site }) => site === 'rename snapshot');
  const missCompaction = (): void => {
    const outage = begin('kill', 'n1');
    begin('compact', 'n2');
    activities.noteHealing(outage);
  };
  catchUp('write vote');
  missCompaction();
  catchUp('rename snapshot');
  activities.noteHealing(begin('kill', 'n1'));
  expect(expectsInstall()).toBe(false);
  catchUp('write vote');
  missCompaction();
  call('write vote');
  activities.noteHealing(begin('kill', 'n1'));
  expect(expectsInstall()).toBe(true);
});
