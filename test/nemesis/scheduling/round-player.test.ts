import { expect, it } from 'vitest';
import { MS, SECOND } from '../../../history/time-units.ts';
import { startNemesis } from '../../../nemesis/nemesis.ts';
import type { RoundStep, ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CrashPoints, World } from '../../../world/world.ts';
import { order, ScriptedCluster } from '../scripted-cluster.ts';

function step(kind: string, [fromMs, toMs]: [number, number], round: Partial<RoundStep>, params = {}): ScheduledFault {
  return {
    kind,
    at: fromMs * MS,
    durationNs: (toMs - fromMs) * MS,
    asked: { target: 'one', order, ...params },
    round: { number: 1, ...round },
  };
}

function play(schedule: ScheduledFault[], world: Partial<World> = {}) {
  const cluster = new ScriptedCluster(world);
  const writeTimes = new Map<string, number>();
  let writes = 0;
  const nemesis = startNemesis(cluster.context, schedule, { fault() {}, countWrites: () => writes }, writeTimes);
  const write = (node: string): void => {
    writes++;
    writeTimes.set(node, cluster.context.world.clock.now());
    cluster.advance(500);
  };
  cluster.advance(500);
  return { cluster, nemesis, write };
}

it('a node stays away until another has taken a write, and the end of the trial moves', () => {
  const { cluster, nemesis, write } = play([step('pause', [0, 10], { hits: 'leader', waitAfterBeginNs: 9 * SECOND })]);
  write('n3');
  expect(cluster.calls).toEqual(['pause n3']);
  write('n1');
  expect(cluster.calls).toEqual(['pause n3', 'resume n3']);
  expect(nemesis.postponedNs() / SECOND).toBeCloseTo(1, 1);
});

it('later steps follow a first fault that had to be tried again', () => {
  const { cluster } = play([
    step('pause', [1000, 1010], { hits: 'leader' }),
    step('kill', [1020, 9000], { hits: 'same' }),
  ]);
  for (const node of order) cluster.states[node] = 'starting';
  cluster.advance(1000);
  for (const node of order) cluster.states[node] = 'running';
  cluster.advance(1000);
  expect(cluster.calls).toEqual(['pause n3', 'resume n3', 'kill n3']);
});

it('a wait ends at its limit', () => {
  const { cluster } = play([step('pause', [0, 10], { hits: 'follower', waitAfterBeginNs: 400 * MS })]);
  expect(cluster.calls).toEqual(['pause n1', 'resume n1']);
});

it('a wait goes on for the writes that it asks for', () => {
  const { cluster, write } = play([step('pause', [0, 10], { waitAfterBeginNs: 60 * SECOND, writes: 6 })]);
  for (let count = 0; count < 5; count++) write('n2');
  expect(cluster.calls).toEqual(['pause n1']);
  for (let count = 0; count < 3; count++) write('n2');
  expect(cluster.calls).toContain('resume n1');
});

it('a wait for many writes gives up if not even the first comes', () => {
  const { cluster } = play([step('pause', [0, 10], { waitAfterBeginNs: 280 * SECOND, writes: 11_000 })]);
  cluster.advance(31_000);
  expect(cluster.calls).toEqual(['pause n1', 'resume n1']);
});

it('the quorum changes only once the returning node has come to its crash site', () => {
  let reach = (): void => {};
  const arm: CrashPoints['arm'] = (_node, _point, _limitNs, done) => {
    reach = () => done({ site: 'rename epoch', unwritten: [], unsynced: [] });
  };
  const { cluster } = play(
    [
      step('pause', [0, 2], { hits: 'follower' }),
      step('pause', [1, 6], { hits: 'follower' }, { target: 'minority' }),
      step(
        'kill',
        [3, 5],
        { hits: 'same' },
        { order: order.toReversed(), point: { sites: ['rename epoch'], when: 'after' } },
      ),
      step('pause', [4, 900], { hits: 'leader' }, { target: 'minority' }),
    ],
    { crashPoints: { arm, disarm() {}, isAwaitingSite: () => false, watchSites() {} } },
  );
  expect(cluster.calls.splice(0)).toEqual(['pause n1', 'pause n2', 'pause n4', 'resume n1']);
  reach();
  cluster.advance(100);
  expect(cluster.calls).toEqual(['kill n1', 'pause n3', 'pause n5', 'restart n1', 'resume n2', 'resume n4']);
});

it('no step begins after the trial has ended', () => {
  const { cluster, nemesis } = play([step('pause', [0, 10], { waitAfterBeginNs: SECOND }), step('kill', [5, 9], {})]);
  nemesis.healAll(() => {});
  cluster.advance(5000);
  expect(cluster.calls.filter((call) => /kill|resume/.test(call))).toEqual(['resume n1']);
});

it('a partition reopens the links to its node first, one at a time', () => {
  const opened: string[] = [];
  const reopen = { inboundFirst: true, linkGapNs: 100 * MS, backlogSpeedup: 10 };
  const { cluster } = play([step('partition', [0, 1000], { hits: 'leader' }, { shape: 'one', mode: 'drop', reopen })], {
    links: {
      abilities: ['delay'],
      set(changes, done) {
        for (const { to, rule } of changes)
          if (rule.backlogNs && !rule.drop) opened.push(`${to} ${rule.backlogNs / MS}`);
        done();
      },
    },
  });
  cluster.advance(950);
  expect(opened).toEqual(['n3 1100', 'n3 1200', 'n3 1300', 'n3 1400']);
  cluster.advance(500);
  expect(opened).toHaveLength(8);
});
