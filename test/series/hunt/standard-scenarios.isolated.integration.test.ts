import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isRoundStep } from '../../../nemesis/scheduling/schedule.ts';
import { fullSpeed } from '../../../series/hunt/scenarios/full-speed.ts';
import { buildLeaderPartition, leaderCutOff } from '../../../series/hunt/scenarios/leader-cut-off.ts';
import type { Scenario } from '../../../series/hunt/scenarios/scenario.ts';
import { chooseTurn, rotationLengthOf } from '../../../series/hunt/scenarios/table.ts';
import { computeStandardCoverage } from '../../../series/hunt/search/standard-coverage.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import { listFaultKinds } from '../../../trial/spec/system-faults.ts';
import { seriesLength } from '../../series-length.ts';
import { hunt, huntFor, plan, useVirtualTime } from './virtual-hunt.ts';

const POSSIBLE = ['full speed', 'leader cut off', 'restart of all nodes'];
const namesOf = (seed: number) => chooseTurn(seed, hunt).scenario.standardName ?? [];

describe('a hunt on processes', () => {
  useVirtualTime();

  it('begins with the standard scenarios, from any seed', async () => {
    for (let from = 1000; from < 1000 + rotationLengthOf(hunt); from += 5) {
      const { seeds, tally } = await huntFor(25_000, null, { from });
      expect(seeds.slice(0, 3).flatMap(namesOf)).toEqual(POSSIBLE);
      expect(computeStandardCoverage(hunt, tally)).toMatchObject({ missed: [], inconclusive: [] });
    }
  });

  it('goes on with rounds, from any seed', async () => {
    for (let from = 1000; from < 1013; from += 3) {
      const { seeds } = await huntFor(60_000, null, { from });
      expect(buildSeedSpec(seeds[POSSIBLE.length]!, hunt).schedule.some(isRoundStep)).toBe(true);
    }
  });

  it('that had no time for them names a budget that does', () =>
    fc.assert(
      fc.property(fc.nat(30_000), fc.nat(1000), fc.constantFrom(1, 2), async (startMs, from, atOnce) => {
        const machine = { startMs, from, atOnce, overheadMs: () => startMs };
        const budgetMs = computeStandardCoverage(hunt, (await huntFor(6000, null, machine)).tally)?.budgetMs ?? 0;
        expect(budgetMs).toBeGreaterThan(6000);
        expect(computeStandardCoverage(hunt, (await huntFor(budgetMs, null, machine)).tally)?.tested).toEqual(POSSIBLE);
      }),
      { numRuns: seriesLength({ suite: 3, nightly: 12 }) },
    ));

  it('tries a vacuous one again, and does not count it as tested', async () => {
    const { seeds, tally } = await huntFor(40_000, null, { idleFault: 'kill', atOnce: 1 });
    expect(seeds.slice(0, 4).flatMap(namesOf)).toEqual([...POSSIBLE, 'restart of all nodes']);
    expect(computeStandardCoverage(hunt, tally)).toMatchObject({ missed: [], inconclusive: ['restart of all nodes'] });
  });
});

describe('the standard scenarios', () => {
  function specOf(scenario: Scenario, changes: object = {}) {
    const changed = { ...hunt, plan: { ...plan, ...changes }, scenario: scenario.name };
    return scenario.suits?.(changed) ? buildSeedSpec(1, changed) : undefined;
  }

  it('give way to the faults, the size and the time that were asked for', () => {
    expect(specOf(leaderCutOff, { timeMs: 60_000 })).toMatchObject({ faults: ['partition'], timeMs: 60_000 });
    for (const changes of [{ faults: ['kill'] }, { sizes: [1] }, { timeMs: 6000 }])
      expect(specOf(leaderCutOff, changes)).toBeUndefined();
  });

  it('run transactions at full speed, and for longer in a database', () => {
    expect(specOf(fullSpeed, { workloads: ['register', 'list-append'] })).toMatchObject({
      workload: 'list-append',
      timeMs: 5000,
    });
    expect(specOf(fullSpeed, { workloads: ['list-append'] })).toMatchObject({ timeMs: 20_000 });
  });

  it('limit the rate only where a backlog could look like a loss', () => {
    expect(specOf(fullSpeed)).toMatchObject({ ratePerSecond: 0, schedule: [] });
    expect(specOf(fullSpeed, { workloads: ['g-set'] })?.ratePerSecond).toBe(1500);
  });

  const role = (name: string, takesClients: boolean) => ({
    name,
    nodes: [`${name}1`, `${name}2`],
    takesClients,
    keepsData: true,
    after: [],
  });

  it.each<[string, Partial<TrialSystem>, object]>([
    ['until the failover', { hasStatus: true, failoverMs: 4000 }, { until: 'failover', withoutStatusNs: 10e9 }],
    ['beyond the stated time', { hasStatus: false, failoverMs: 4000 }, { durationNs: 10e9 }],
    ['beyond any usual time', { hasStatus: false, failoverMs: undefined }, { durationNs: 35e9 }],
    ['of the role that clients use', { roles: [role('db', true), role('etcd', false)] }, { asked: { aim: 'db' } }],
  ])('cut off the leader %s', (_, traits, step) => {
    const raft = namedSystem(hunt.target);
    const cluster = {
      seed: 1,
      system: { ...raft, ...traits },
      nodes: ['n1', 'n2'],
      faults: listFaultKinds(raft, 'processes'),
    };
    expect(buildLeaderPartition(cluster)).toMatchObject([step]);
  });
});
