import { describe, expect, it } from 'vitest';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { planHunt } from '../../../series/hunt/planning/plan.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import type { HuntTarget } from '../../../series/hunt/target.ts';
import { chooseClaimedWorkloads } from '../../../series/hunt/workloads.ts';
import { Tally } from '../../../series/tally.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { register } from '../../../workload/register.ts';
import { WorkloadRun } from '../../../workload/run.ts';
import { sharedRunner } from '../shared-runner.ts';
import { buildScenarioSpec } from './specs.ts';

const { runner } = sharedRunner();
const seeds = Array.from({ length: 200 }, (_, at) => at);

async function specsOf(target: HuntTarget, timeMs: number | null = null) {
  const plan = await planHunt(target, runner, { timeMs, tally: new Tally() });
  const hunt: Hunt = { kind: 'processes', world: 'processes', target, plan, bugs: [] };
  return { plan, specs: seeds.map((seed) => buildSeedSpec(seed, hunt)) };
}

describe('scenarios on processes', () => {
  it.each(['raft', 'etcd', 'redis'])(
    'of %s reach every workload and fault, and one hot key with one slow link',
    async (system) => {
      const { plan, specs } = await specsOf({ system });
      expect(new Set(specs.map(({ workload }) => workload))).toEqual(new Set(plan.workloads));
      expect(new Set(specs.flatMap(({ faults }) => faults))).toEqual(new Set(plan.faults));
      const hot = specs
        .filter(({ keys, faults }) => keys === 1 && faults.join() === 'slow')
        .flatMap(({ schedule }) => schedule);
      expect(hot.some(({ asked }) => (asked as { links?: unknown[] }).links?.length === 1)).toBe(true);
    },
  );

  it('keep what is pinned, as do simulated ones', async () => {
    const target = { nodes: 4, faults: ['pause'], workload: 'set' };
    for (const spec of (await specsOf(target, 100)).specs) expect(spec).toMatchObject({ ...target, timeMs: 100 });
    const simulated = seeds.map((seed) => buildScenarioSpec(seed, { target, bugs: [], timeMs: 1000 }));
    expect(new Set(simulated.flatMap(({ nodes, schedule }) => [nodes, ...schedule.map(({ kind }) => kind)]))).toEqual(
      new Set([4, 'pause']),
    );
  });

  it('keep their workloads if the usual promise is stated', async () => {
    const workloads = async (target: HuntTarget) => (await planHunt(target, runner, { tally: new Tally() })).workloads;
    expect(await workloads({ expect: 'linearizable' })).toEqual(expect.arrayContaining(['register', 'set', 'queue']));
    expect(await workloads({ expect: 'sequential' })).toEqual(['register']);
  });

  it('ask no more of a store than it promises', () => {
    const fitting = (system: string, ...methods: string[]) =>
      chooseClaimedWorkloads(parseSpec({ seed: 1, system }), new Set(methods));
    expect(fitting('raft', 'read', 'write', 'add')).toEqual(['register', 'set']);
    expect(fitting('raft', 'read', 'write', 'append', 'poll')).toEqual(['register', 'log']);
    expect(() => fitting('raft', 'read', 'add')).toThrow('choose one with --workload');
    expect(fitting('postgres', 'read', 'transfer', 'txn')).not.toContain('bank');
  });

  it.each([
    ['read-committed', []],
    ['repeatable-read', ['register', 'bank', 'scan']],
    ['serializable', ['register', 'bank', 'scan']],
  ])('of a database at %s take its transactions first, and then %j', (isolation, others) => {
    const spec = parseSpec({ seed: 1, system: 'postgres', options: { isolation } });
    const workloads = chooseClaimedWorkloads(spec, new Set(['read', 'write', 'scan', 'transfer', 'txn']));
    expect(workloads).toEqual(['list-append', 'rw-register', 'long-fork', ...others]);
  });

  it('do not take a set or a counter for linearizable only because the transactions are', () => {
    const spec = parseSpec({ seed: 1, system: 'postgres', options: { isolation: 'serializable' } });
    const choose = (...methods: string[]) => chooseClaimedWorkloads(spec, new Set(['txn', 'add', 'inc', ...methods]));
    expect(choose('read')).toEqual(['list-append', 'rw-register', 'long-fork']);
    expect(choose('read', 'write')).toEqual(expect.arrayContaining(['register', 'set', 'counter']));
  });

  it.each([20, 85])('make %i percent of the operations reads', (readPercent) => {
    const run = new WorkloadRun(register, { seed: 1, keys: 1, operationsPerKey: 1e6, readPercent });
    const reads = Array.from({ length: 2000 }, (_, count) => run.next(0, count)).filter(({ f }) => f === 'read');
    expect(reads.length / 2000).toBeCloseTo(readPercent / 100, 1);
  });
});
