/** What each fault does to its nodes, how it heals them, and when it claims an effect. */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { MS } from '../../../history/time-units.ts';
import { askLeader } from '../../../nemesis/admin.ts';
import { chase } from '../../../nemesis/faults/chase/chase.ts';
import { isWithinDrift, limitToDrift } from '../../../nemesis/faults/clock.ts';
import { compact } from '../../../nemesis/faults/compact.ts';
import { disk } from '../../../nemesis/faults/disk.ts';
import { kill } from '../../../nemesis/faults/kill.ts';
import { lossy } from '../../../nemesis/faults/lossy-links.ts';
import { badDisk } from '../../../nemesis/faults/machine/bad-disk.ts';
import { lateRequest } from '../../../nemesis/faults/machine/client-links.ts';
import { damagedFile } from '../../../nemesis/faults/machine/damaged-file.ts';
import { power } from '../../../nemesis/faults/machine/power.ts';
import { wallClock } from '../../../nemesis/faults/machine/wall-clock.ts';
import { membership } from '../../../nemesis/faults/membership.ts';
import { partition } from '../../../nemesis/faults/partition.ts';
import { pause } from '../../../nemesis/faults/pause.ts';
import { transfer } from '../../../nemesis/faults/transfer.ts';
import { planFault } from '../../../nemesis/scheduling/params.ts';
import { listAims } from '../../../nemesis/targets/roles/aims.ts';
import { currentLeader } from '../../../nemesis/targets/targets.ts';
import { wrapWithWitness } from '../../../nemesis/witnessed.ts';
import { draws } from '../../../runtime/draw.ts';
import type { FaultWitness } from '../../../world/world.ts';
import { order, ScriptedCluster } from '../scripted-cluster.ts';

let cluster: ScriptedCluster;
beforeEach(() => {
  cluster = new ScriptedCluster();
});

describe('faults of nodes', () => {
  it('take the running leader of the highest term for the leader', () => {
    Object.assign(cluster.statuses, {
      n1: { role: 'leader', term: 1 },
      n4: { role: 'leader', term: 1 },
      n5: { role: 'leader', term: 3 },
    });
    cluster.states.n5 = 'paused';
    expect(currentLeader(cluster.context)).toBe('n3');
  });

  it('a kill also hits a paused node, and its syncs hang until it is dead', () => {
    cluster.states.n1 = 'paused';
    cluster.heal(cluster.begin(kill, { target: 'one', holdNs: MS }, 1));
    expect(cluster.calls).toEqual([expect.stringMatching(/^disk n1 slow/), 'kill n1', 'disk n1 healthy', 'restart n1']);
  });

  it.each([kill, power])('$name waits at the leader for a crash point, and drops its condition halfway', (fault) => {
    const armed: object[] = [];
    cluster = new ScriptedCluster({
      crashPoints: {
        disarm() {},
        isAwaitingSite: () => false,
        watchSites() {},
        arm(node, point, limitNs, done) {
          armed.push({ node, condition: point.while, limitNs });
          done(null);
        },
      },
    });
    expect(
      cluster.begin(fault, { target: 'all', point: { call: 'send', when: 'after', while: 'unsynced', limitNs: 100 } })
        ?.targets,
    ).toEqual(order);
    expect(armed).toEqual([
      { node: 'n3', condition: 'unsynced', limitNs: 50 },
      { node: 'n3', limitNs: 50 },
    ]);
  });

  it('a pause does not resume a node that was killed meanwhile', () => {
    const active = cluster.begin(pause, { target: 'minority' });
    cluster.states.n1 = 'killed';
    cluster.heal(active);
    expect(cluster.states).toEqual({ n1: 'killed', n2: 'running' });
  });

  it.each([kill, pause, compact])('$name counts if it worked on one of its nodes', (fault) => {
    Object.assign(cluster.evidence, {
      'kill n1': {},
      'pause n1': {},
      'kill n2': { gone: true },
      'pause n2': { processState: 'T' },
    });
    cluster.accepts = (_order, node) => node === 'n2';
    expect(cluster.heal(cluster.begin(fault, { target: 'minority' }))?.tookEffect).toBe(true);
  });

  it('a total power cut includes dead nodes, tears each disk differently, and counts if one was written to', () => {
    cluster.states.n1 = 'killed';
    cluster.evidence['cut n2'] = { writes: 1, elsewhere: '/data' };
    expect(cluster.heal(cluster.begin(power, { target: 'all', tearSeed: 7 }, 0, { pinned: order }))).toMatchObject({
      tookEffect: true,
      evidence: { spared: ['/data'] },
    });
    expect(cluster.calls).toEqual([
      ...order.map((node) => `stall ${node}`),
      ...order.map((node, at) => `cut ${node} ${7 + at}`),
      ...order.map((node) => `restart ${node}`),
    ]);
  });

  it.each([
    [{ elsewhere: '/data' }, 'wrote elsewhere, to /data'],
    [{ unseen: ['db'] }, 'the simulator does not see'],
    [{ unseen: [] }, 'may be elsewhere'],
  ])('a power cut that finds %j says why it had no effect', (evidence, why) => {
    cluster.evidence['cut n1'] = { writes: 0, ...evidence };
    expect(cluster.heal(cluster.begin(power, { target: 'one' }))?.evidence).toMatchObject({
      noEffect: expect.stringContaining(why),
    });
  });

  it('a full disk remembers each node that stopped, and restarts those that are still down', () => {
    const active = cluster.begin(disk, { target: 'majority', full: true, syncDelayNs: 0 });
    Object.assign(cluster.states, { n1: 'exited', n2: 'exited' });
    cluster.advance(100);
    cluster.states.n1 = 'running';
    expect(cluster.heal(active)).toEqual({ tookEffect: true, evidence: { stopped: ['n1', 'n2'] } });
    expect(cluster.calls.slice(-2)).toEqual(['disk n3 healthy', 'restart n2']);
  });

  it('a slow file system counts its own hits', () => {
    cluster.evidence['trouble n1'] = { slowed: 5, refused: 5 };
    const active = cluster.begin(badDisk, { target: 'minority', kind: 'slow' });
    cluster.evidence['trouble n2'] = { slowed: 1, refused: 2 };
    expect(cluster.heal(active)).toMatchObject({ tookEffect: true, evidence: { slowed: [0, 1] } });
    expect(cluster.calls.slice(2)).toEqual(['trouble n1 none', 'trouble n2 none']);
  });

  it.each([
    { what: 'serves again', state: 'running', writeAt: 1, syncs: 2, isRestarted: false },
    { what: 'refuses writes', state: 'running', writeAt: -1, syncs: 2, isRestarted: true },
    { what: 'only passes writes on', state: 'running', writeAt: 1, syncs: 1, isRestarted: true },
    { what: 'has exited', state: 'exited', writeAt: 1, syncs: 2, isRestarted: true },
    { what: 'was killed by another fault', state: 'killed', writeAt: -1, syncs: 1, isRestarted: false },
  ] as const)('after a disk error, a node that $what is restarted: $isRestarted', (given) => {
    cluster.evidence['trouble n1'] = { refused: 0 };
    const lastWriteTimes = new Map([['n1', given.writeAt]]);
    const active = cluster.begin(badDisk, { target: 'one', kind: 'full' }, 0, { lastWriteTimes });
    cluster.evidence['trouble n1'] = { refused: 1, syncs: 1 };
    cluster.evidence['counts n1'] = { syncs: given.syncs };
    cluster.states.n1 = given.state;
    expect(cluster.heal(active)?.tookEffect).toBe(true);
    expect(cluster.calls.includes('restart n1')).toBe(given.isRestarted);
  });

  it.each([
    ['jump', [1000]],
    ['strobe', [1000, 0, 1000]],
    ['drift', [5, 10]],
  ])('a wall clock with a %s is observed while it is wrong, and then reset for good', (pattern, shifts) => {
    cluster.evidence['observe n1'] = { seen: true };
    expect(
      cluster.heal(cluster.begin(wallClock, { target: 'minority', pattern, offsetMs: 1000 }, 60))?.tookEffect,
    ).toBe(true);
    expect(cluster.calls.filter((call) => call.includes('n1'))).toEqual([
      ...shifts.map((ms) => `shift n1 ${ms}`),
      'observe n1',
      'shift n1 0',
    ]);
  });

  it.each([
    { offsetNs: -5, ratePpm: 0, bounded: -100 },
    { offsetNs: 0, ratePpm: 500, bounded: 100 },
    { offsetNs: 0, ratePpm: -500, bounded: -100 },
    { offsetNs: 0, ratePpm: 100, bounded: 100 },
  ])('a clock fault is fitted to the drift that leases allow: %j', ({ bounded, ...change }) => {
    const asked = { target: 'one', order, ...change };
    expect(limitToDrift(planFault('clock', 0, 1, asked), 100).asked).toMatchObject({ offsetNs: 0, ratePpm: bounded });
    expect(isWithinDrift(planFault('clock', 0, 1, asked), 100)).toBe(bounded === change.ratePpm);
  });

  it.each([
    { fault: power, first: { target: 'all', tearSeed: null } },
    { fault: badDisk, first: { kind: 'write-error' } },
    { fault: wallClock, first: { pattern: 'strobe', offsetMs: expect.toSatisfy((ms) => ms >= 150_000) } },
    { fault: lateRequest, first: { target: 'all' } },
  ])('the first $fault.name of a trial is its most revealing kind', ({ fault, first }) => {
    for (let seed = 0; seed < 20; seed++) expect(fault.draw(draws(seed, 'test'), 0, order)).toMatchObject(first);
  });
});

describe('faults of links', () => {
  it.each([
    { shape: 'minority', targets: ['n2', 'n3'] },
    { shape: 'leader-with-minority', targets: ['n3', 'n2'] },
    { shape: 'leader', pinned: ['n5'], targets: ['n5'] },
  ])('a partition prefers recorded nodes, the leader, and then members: $shape', ({ shape, pinned, targets }) => {
    cluster.voters = order.slice(1);
    expect(cluster.begin(partition, { shape, mode: 'cut' }, 0, { pinned })).toMatchObject({
      targets,
      summary: expect.stringContaining('connections cut'),
    });
  });

  it.each([
    { links: undefined, count: 8 },
    { links: [{ from: 'n1', to: 'n2' }], count: 1 },
  ])('losses cover both directions of a node, or only the named links: $count', ({ links, count }) => {
    const active = cluster.begin(lossy, {
      target: { target: 'one', order },
      links,
      parameters: { lossPpm: 1, duplicatePpm: 0 },
    });
    expect(cluster.troubledLinks.size).toBe(count);
    cluster.heal(active);
    expect(cluster.troubledLinks.size).toBe(0);
  });

  it.each([0, 1])('late requests count only if there was one: %i', (hits) => {
    const trouble = vi.fn(() => (done: (hits: number) => void) => done(hits));
    const active = cluster.begin(lateRequest, { target: 'leader', sharePpm: 5, delayMs: 7 }, 0, {
      clientLinks: { inject: trouble },
    });
    expect(trouble).toHaveBeenCalledWith(['n3'], { kind: 'late-request', sharePpm: 5, delayMs: 7 });
    expect(cluster.heal(active)?.tookEffect).toBe(hits === 1);
  });
});

describe('admin requests', () => {
  it('follow the hint of a node that refuses', () => {
    cluster = new ScriptedCluster(
      {},
      { ask: (node, _order, _ns, done) => done({ accepted: node === 'n5', message: '', leader: 'n5' }) },
    );
    const done = vi.fn();
    askLeader(cluster.context, { order: 'compact' }, 1000 * MS, done);
    cluster.advance(2000);
    expect(done).toHaveBeenCalledExactlyOnceWith({ accepted: true, node: 'n5', message: '' });
  });

  it.each(['n5', 'n3'])(
    'a transfer tries running members in turn, and a hook counts only if it worked (%s leads)',
    (leader) => {
      cluster = new ScriptedCluster({}, { usesHooks: true });
      cluster.voters = order.slice(1);
      cluster.states.n2 = 'paused';
      cluster.accepts = () => cluster.orders.length > 1;
      const active = cluster.begin(transfer, {}, 100);
      expect(cluster.orders).toMatchObject([{ to: 'n4' }, { to: 'n5' }]);
      cluster.leader = leader;
      cluster.advance(100);
      cluster.leader = 'n3';
      expect(cluster.heal(active)?.tookEffect).toBe(leader === 'n5');
    },
  );

  it('a transfer to a node that is down is asked for once, and proves no hook', () => {
    cluster.states.n2 = 'killed';
    cluster.accepts = () => false;
    const active = cluster.begin(transfer, { to: 'n2' }, 100);
    expect(cluster.orders).toMatchObject([{ to: 'n2' }]);
    expect(cluster.heal(active)).toMatchObject({ tookEffect: true, evidence: { isUnfulfilled: true } });
  });

  it.each([true, false])('a membership change excludes others until the members are restored: %s', (isRestored) => {
    const active = cluster.begin(membership, { size: 5 });
    expect(cluster.begin(membership, { size: 3 })).toBeNull();
    cluster.states.n5 = 'exited';
    cluster.accepts = () => isRestored;
    cluster.heal(active);
    expect(cluster.orders.slice(0, 2)).toMatchObject([{ voters: order.slice(0, 4) }, { voters: order }]);
    expect(cluster.calls).toEqual(['restart n5']);
    expect(cluster.context.lostNodes.tryBeginChange()).toBe(isRestored);
  });

  it('a membership change does not count if a node could not be added again', () => {
    cluster = new ScriptedCluster({}, { unfinishedChange: () => 'n5 is missing' });
    expect(cluster.heal(cluster.begin(membership, { size: 3 }))).toMatchObject({
      tookEffect: false,
      evidence: { noEffect: 'n5 is missing' },
    });
  });

  it('a node with a damaged file is stopped and replaced by one spare', () => {
    cluster.voters = order.slice(0, 3);
    cluster.evidence['damage n1'] = { damaged: true, file: 'log' };
    cluster.heal(cluster.begin(damagedFile, { target: 'one', truncate: true, block: 0, bit: 0 }));
    const { lostNodes, world } = cluster.context;
    expect(cluster.orders).toMatchObject([{ voters: ['n2', 'n3', 'n4'] }]);
    expect(lostNodes.votersToRestore(world, cluster.voters)).toEqual(['n2', 'n3', 'n4']);
    expect(lostNodes.damagedNodes(world)).toEqual([{ node: 'n1', how: 'log cut short', isRunning: false }]);
    expect(lostNodes.tryBeginChange()).toBe(true);
  });
});

it.each([
  { moment: 'appended', before: {}, after: { n3: { lastIndex: 10 } } },
  { moment: 'committed', before: {}, after: { n3: { commitIndex: 10 } } },
  { moment: 'settled', before: { n3: { lastIndex: 10 } }, after: { n3: {} } },
  { moment: 'members', before: { n1: { voters: [] } }, after: { n1: { voters: ['n1'] } } },
  { moment: 'behind', before: { n3: { firstIndex: 10 } }, after: { n1: { commitIndex: 8 } } },
])('a chase strikes at the moment "$moment", and not before', ({ moment, before, after }) => {
  Object.assign(cluster.statuses, before);
  const hop = { moment, patienceNs: 500 * MS, order: 'transfer', lagNs: 0, strike: 'kill', company: 0, turn: 2 };
  const active = cluster.begin(chase, { lookNs: MS, hops: [hop] }, 20);
  expect(cluster.calls).toEqual([]);
  Object.assign(cluster.statuses, after);
  cluster.advance(20);
  expect(cluster.heal(active)).toMatchObject({
    tookEffect: true,
    evidence: { struck: [{ moment, endedAt: 40 * MS }] },
  });
  expect(cluster.calls).toEqual(['kill n3', 'restart n3']);
  expect(cluster.orders).toMatchObject([{ to: 'n4' }]);
});

it.each([
  { request: 'remove', voters: ['n2', 'n3'], side: ['n3', 'n1'] },
  { request: 'add', voters: ['n1', 'n2', 'n3', 'n4'], side: ['n3', 'n4'] },
])(
  'a chase that asks to $request a member keeps the leader, and leaves a newcomer on its side',
  ({ request, voters, side }) => {
    cluster.voters = order.slice(0, 3);
    const hop = {
      moment: 'elected',
      patienceNs: 500 * MS,
      order: request,
      lagNs: MS,
      strike: 'isolate',
      company: 1,
      turn: 0,
    };
    const active = cluster.begin(chase, { lookNs: MS, hops: [hop] });
    expect(cluster.orders).toMatchObject([{ voters }]);
    cluster.voters = voters;
    expect(cluster.heal(active)?.evidence).toMatchObject({ struck: [{ side }] });
    expect(cluster.context.lostNodes.tryBeginChange()).toBe(true);
  },
);

it('a fault without a hook tells the witness while it begins and while it heals', () => {
  const beginOtherFault = () => {
    cluster.calls.push('changing');
    return () => void cluster.calls.push('changed');
  };
  const begin = wrapWithWitness(power, { beginOtherFault } as unknown as FaultWitness);
  cluster.heal(cluster.begin({ begin }, { target: 'one' }));
  expect(cluster.calls).toEqual([
    'changing',
    'stall n1',
    'cut n1 null',
    'changed',
    'changing',
    'restart n1',
    'changed',
  ]);
});

it.each([
  { fault: partition, aims: ['web', 'web-db', 'db', 'db-db', 'cache'] },
  { fault: chase, aims: ['db', 'cache'] },
  { fault: damagedFile, aims: ['db'] },
  { fault: lateRequest, aims: ['web'] },
])('$fault.name without a role aims only where it can have an effect', ({ fault, aims }) => {
  const roles = [
    { name: 'web', nodes: ['w1', 'w2', 'w3'], takesClients: true, keepsData: false, after: ['db'] },
    { name: 'db', nodes: ['d1', 'd2', 'd3'], takesClients: false, keepsData: true, after: [] },
    { name: 'cache', nodes: ['c1', 'c2'], takesClients: false, keepsData: true, after: [] },
  ];
  expect(listAims(fault, roles).flatMap(({ name, isDefault: isUsual }) => (isUsual ? name : []))).toEqual(aims);
});
