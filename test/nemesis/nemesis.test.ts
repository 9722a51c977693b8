import { describe, expect, it, vi } from 'vitest';
import { parseFault } from '../../history/fault-record.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord, StoredFault } from '../../history/trial-records.ts';
import { startNemesis } from '../../nemesis/nemesis.ts';
import { FAULTS } from '../../nemesis/registry.ts';
import { describeFaultDifferences, listIneffectiveKinds } from '../../nemesis/rerun/differences.ts';
import { FaultRetries } from '../../nemesis/scheduling/retries.ts';
import { addFailoverFaults, type RecordedTargets, type ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { ServiceWait } from '../../nemesis/scheduling/service-wait.ts';
import type { FaultWitness } from '../../world/world.ts';
import { order, ScriptedCluster } from './scripted-cluster.ts';

function plan(atMs: number, durationMs: number, changes: Partial<ScheduledFault> = {}): ScheduledFault {
  return { kind: 'pause', at: atMs * MS, durationNs: durationMs * MS, asked: { target: 'one', order }, ...changes };
}

function record(changes: Partial<StoredFault>): FaultRecord {
  return parseFault({
    index: 0,
    kind: 'pause',
    startedAt: 10,
    endedAt: 20,
    targets: [],
    asked: {},
    effect: {},
    bit: false,
    ...changes,
  });
}

function start(schedule: ScheduledFault[], cluster = new ScriptedCluster()) {
  const ended: { targets: string; fromMs: number; toMs: number; bit: boolean }[] = [];
  const changedAt = new Map<string, number>();
  const fault = ({ targets, startedAt, endedAt, tookEffect: bit }: FaultRecord): void => {
    if (endedAt !== null) ended.push({ targets: targets.join(), fromMs: startedAt / MS, toMs: endedAt / MS, bit });
  };
  return { cluster, ended, changedAt, nemesis: startNemesis(cluster.context, schedule, { fault }, changedAt) };
}

describe('the nemesis', () => {
  it.each([
    { downMs: 250, expected: { fromMs: 300, toMs: 1000, bit: true } },
    { downMs: 1950, expected: { fromMs: 2000, toMs: 2200, bit: true } },
    { downMs: 9000, expected: { fromMs: 0, toMs: 4000, bit: false } },
  ])('waits a while for a target that is down for $downMs ms', ({ downMs, expected }) => {
    const { cluster, ended } = start([plan(0, 1000, { asked: { target: 'one', order: ['n1'] } })]);
    cluster.states.n1 = 'killed';
    cluster.advance(downMs);
    cluster.states.n1 = 'running';
    cluster.advance(9000);
    expect(ended).toMatchObject([expected]);
  });

  it('ends by healing everything but lost nodes, and starts no more faults', () => {
    const { cluster, ended, nemesis } = start([plan(0, 1000), plan(500, 100)]);
    cluster.advance(100);
    Object.assign(cluster.states, { n2: 'paused', n3: 'exited', n4: 'killed' });
    cluster.context.lostNodes.lost.add('n4');
    cluster.troubledLinks.add('n1>n2');
    const done = vi.fn();
    nemesis.healAll(done);
    cluster.advance(9000);
    expect(done).toHaveBeenCalledOnce();
    expect(ended).toMatchObject([{ toMs: 100 }]);
    expect(cluster.states).toEqual({ n1: 'running', n2: 'running', n3: 'running', n4: 'killed' });
    expect(cluster.troubledLinks.size).toBe(0);
    expect(cluster.calls).toEqual(expect.arrayContaining(['disk n5 healthy', 'clock n3 0 0']));
  });

  it('heals a fault that was still beginning when the trial ended', () => {
    const { cluster, ended, nemesis } = start([
      plan(0, 1000, { kind: 'kill', asked: { target: 'one', order, holdNs: 100 * MS } }),
    ]);
    cluster.advance(50);
    nemesis.healAll(() => {});
    cluster.advance(9000);
    expect(ended).toMatchObject([{ toMs: 100 }]);
  });
});

describe('a wait for a failover', () => {
  const held = plan(0, 8000, { until: 'failover', asked: { target: 'leader', order } });

  it.each([
    { what: 'a write after the election', term: 3, writer: 'n1', wroteMs: 100, toMs: 650 },
    { what: 'a successor in the same term', term: 2, writer: 'n2', wroteMs: 100, toMs: 650 },
    { what: 'a stale leader', term: 1, writer: 'n1', wroteMs: 100, toMs: 8000 },
    { what: 'a write before the election', term: 3, writer: 'n1', wroteMs: 10, toMs: 8000 },
    { what: 'a write on the old leader', term: 3, writer: 'n3', wroteMs: 100, toMs: 8000 },
    { what: 'the leader of another group', leader: 'n5', term: 3, writer: 'n1', wroteMs: 100, toMs: 8000 },
  ])('ends at $toMs ms given $what', ({ leader = 'n1', term, writer, wroteMs, toMs }) => {
    const { cluster, ended, changedAt } = start(
      [held],
      new ScriptedCluster({}, { groupOf: (node) => (node === 'n5' ? 'b' : 'a') }),
    );
    cluster.advance(20);
    cluster.statuses[leader] = { role: 'leader', term };
    cluster.advance(100);
    changedAt.set(writer, wroteMs * MS);
    cluster.advance(9000);
    expect(ended).toMatchObject([{ toMs }]);
  });

  it('is brief after one that was in vain, and then long again', () => {
    const { cluster, ended, nemesis } = start([held, held, held]);
    cluster.advance(30_000);
    expect(ended.map(({ fromMs, toMs }) => toMs - fromMs)).toEqual([8000, 3000, 8000]);
    expect(nemesis.heldNs()).toBe(19_000 * MS);
  });

  it.each([
    { mayLead: true, expected: [{ fromMs: 4100 }] },
    { mayLead: false, expected: [{ toMs: 700 }, { fromMs: 800 }] },
  ])('is skipped or timed without a leader (one may appear: $mayLead)', ({ mayLead, expected }) => {
    const { cluster, ended } = start(
      [{ ...held, withoutStatusNs: 700 * MS }, plan(100, 100)],
      new ScriptedCluster({}, { mayLead: () => mayLead }),
    );
    cluster.leader = null;
    cluster.advance(9000);
    expect(ended).toMatchObject(expected);
  });

  it('is planned with a partition first, and other faults end before the next one', () => {
    const kinds = ['clock', 'kill', 'partition'].map((name) => FAULTS.get(name)!);
    expect(
      addFailoverFaults([plan(9000, 3000)], 1, kinds, order, { windowNs: 24e9, everyNs: 10e9, limitNs: 7e9 }),
    ).toMatchObject([
      { kind: 'partition', at: 500 * MS, durationNs: 7e9, asked: { shape: 'leader' } },
      { kind: 'pause', durationNs: 1500 * MS },
      { kind: 'kill', asked: { target: 'leader' } },
    ]);
  });
});

it('a store that stays down costs one wait for service, and one that returns late gets longer to serve', () => {
  const cluster = new ScriptedCluster();
  const { clock } = cluster.context.world;
  const changedAt = new Map([['n1', 0]]);
  const service = new ServiceWait(clock, changedAt);
  const waitedMs: number[] = [];
  for (const writesAfterMs of [90, 1990, 5990, null, null]) {
    const dueAt = clock.now();
    service.wait(
      dueAt,
      10e9,
      () => clock.now() > 0,
      () => waitedMs.push((clock.now() - dueAt) / MS),
    );
    if (writesAfterMs !== null) clock.after(writesAfterMs * MS, () => changedAt.set('n1', clock.now()));
    cluster.advance(20_000);
  }
  expect(waitedMs).toEqual([500, 3000, 8000, 10_000, 0]);
});

describe('a rerun', () => {
  it('swaps the recorded leader with the current one, and is behind until its faults are over', () => {
    const schedule = ['n1', 'n3', 'n4'].map((node, at) =>
      plan(at * 200, 100, { recorded: { nodes: [node], leaders: ['n1'] } }),
    );
    const { cluster, ended, nemesis } = start([
      ...schedule,
      plan(800, 100, { recorded: { nodes: [] } }),
      plan(5000, 100),
    ]);
    expect(nemesis.hasRequiredFaultsLeft()).toBe(true);
    cluster.advance(1000);
    expect(ended.map(({ targets }) => targets)).toEqual(['n3', 'n1', 'n4', 'n3']);
    expect(nemesis.hasRequiredFaultsLeft()).toBe(false);
  });

  it.each([
    { recorded: { nodes: ['n4', 'n5'] }, ms: 500, expected: { targets: 'n1', fromMs: 1000 } },
    { recorded: { nodes: ['n2'], leaders: ['n2'] }, ms: 4000, expected: { targets: 'n2', fromMs: 2000 } },
    { recorded: { nodes: ['n2'], leaders: ['n1'] }, ms: 500, expected: { targets: 'n2', fromMs: 0 } },
  ])('waits a while, and only for a node or leader that it hit: $recorded', ({ recorded, ms, expected }) => {
    const { cluster, ended } = start([plan(0, ms, { recorded })]);
    cluster.leader = null;
    cluster.states.n5 = 'killed';
    cluster.advance(9000);
    expect(ended).toMatchObject([expected]);
  });

  it.each<[RecordedTargets, string[] | null, string | null]>([
    [{ nodes: ['n1'] }, null, 'did not happen'],
    [{ nodes: ['n1'], idle: true }, null, null],
    [{ nodes: ['n1'], afterFailure: true }, null, null],
    [{ nodes: [] }, ['n1'], null],
    [{ nodes: ['n1', 'n2'] }, ['n2', 'n1'], null],
    [{ nodes: ['n1', 'n2'] }, ['n1'], 'hit n1 instead of n1, n2'],
    [{ nodes: ['n1', 'n2'] }, ['n1', 'n4'], 'hit n1, n4 instead of n1, n2'],
    [{ nodes: ['n1'], leaders: ['n1'] }, ['n3'], null],
    [{ nodes: ['n1'], leaders: ['n1'] }, ['n1'], 'hit n1 instead of the leader n1'],
    [{ nodes: ['n1'], leaders: [] }, ['n3'], null],
    [{ nodes: order, leaders: ['n1', 'n2'] }, order, null],
  ])('compares the recorded %j with a hit on %j while n3 leads: %s', (recorded, chosen, how) => {
    const fault = record({ asked: chosen && { summary: '', chosen, leaders: ['n3'] } });
    expect(describeFaultDifferences({ nodes: 5, schedule: [plan(1500, 1, { recorded })] }, [fault])).toEqual(
      how === null ? [] : [`the pause planned at 1.5 s ${how}`],
    );
  });

  it('excuses a kind of fault only if it never had an effect in the record', () => {
    const idle = plan(0, 1, { recorded: { nodes: [], idle: true } });
    expect(listIneffectiveKinds([idle, plan(0, 1), { ...idle, kind: 'kill' }])).toEqual(['kill']);
  });
});

describe('after the schedule', () => {
  function retry(records: FaultRecord[], isOver = false, cluster = new ScriptedCluster()): FaultRecord[] {
    const retried: FaultRecord[] = [];
    const phase = {
      nemesis: start([], cluster).nemesis,
      isOver: () => isOver,
      record: (fault: FaultRecord) => void retried.push(fault),
    };
    const retries = new FaultRetries(cluster.context, [plan(0, 1), plan(0, 1, { kind: 'kill' })], FAULTS, phase);
    for (const one of records) retries.note(one);
    const done = vi.fn();
    retries.run(done);
    cluster.advance(60_000);
    expect(done).toHaveBeenCalledOnce();
    return retried.filter(({ endedAt }) => endedAt !== null);
  }

  it.each([
    { what: 'a kill masked it', count: 1 },
    { what: 'a kill still masks it', other: { endedAt: null }, count: 1 },
    { what: 'it had an effect', bit: true, count: 0 },
    { what: 'the trial is over', isOver: true, count: 0 },
    { what: 'the kill came before', other: { startedAt: 0, endedAt: 10 }, count: 0 },
    { what: 'the kill came after', other: { startedAt: 20, endedAt: 30 }, count: 0 },
    { what: 'only a clock fault overlapped', other: { kind: 'clock', endedAt: null }, count: 0 },
  ])('a pause gets $count more tries if $what', ({ bit = false, other, isOver, count }) => {
    expect(retry([record({ bit }), record({ index: 1, kind: 'kill', bit: true, ...other })], isOver)).toHaveLength(
      count,
    );
  });

  it.each([
    { serving: ['n2', 'n3'], target: 'n3' },
    { serving: ['n2', 'n4'], target: 'n2' },
    { serving: [], target: null },
  ])('hooks are retried on $target if $serving serve, and the witness judges them', ({ serving, target }) => {
    const witness: Partial<FaultWitness> = {
      serving: () => serving,
      effectOf: (hook, _nodes, _since, done) => done({ noEffect: hook === 'kill' ? null : 'still serves' }),
    };
    const expected = [
      { index: 2, kind: 'pause', targets: [target], tookEffect: false },
      { index: 3, kind: 'kill', targets: [target], tookEffect: true },
    ];
    expect(retry([], false, new ScriptedCluster({ witness: witness as FaultWitness }))).toMatchObject(
      target === null ? [] : expected,
    );
  });
});
