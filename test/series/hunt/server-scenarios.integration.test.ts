import { expect, it } from 'vitest';
import { because } from '../../../history/reasons/reason.ts';
import { type Hunt, scenariosSchema } from '../../../series/hunt/hunt.ts';
import { chooseDefaultWorld, planHunt } from '../../../series/hunt/planning/plan.ts';
import { planServerHunt } from '../../../series/hunt/planning/servers.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import type { HuntTarget } from '../../../series/hunt/target.ts';
import { scenariosOf } from '../../../series/queue/hunt.ts';
import { type Runner, withRunner } from '../../../series/runner.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';
import { Tally } from '../../../series/tally.ts';
import { BUILT_IN_DEFINITIONS, namedSystem } from '../../../trial/spec/definitions.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';

async function seedsOf(target: HuntTarget, timeMs: number | null = null, length = 180) {
  const plan = await withRunner({}, (runner) => planHunt(target, runner, { tally: new Tally(), timeMs }, 'simulator'));
  const hunt: Hunt = { kind: 'servers', world: 'simulator', target, bugs: [], plan };
  return { hunt, plan, specs: Array.from({ length }, (_, seed) => buildSeedSpec(seed, hunt)) };
}

it('servers stay on processes unless asked, and get crash points and a light load only in the simulator', () => {
  expect(chooseDefaultWorld({ system: 'etcd' })).toBe('processes');
  const specIn = (world: string) => parseSpec({ system: 'etcd', seed: 1, faults: ['kill'], world });
  expect(specIn('processes').ratePerSecond).toBe(400);
  expect(specIn('simulator').ratePerSecond).toBe(30);
  expect(JSON.stringify(specIn('processes'))).not.toMatch(/point|rush/);
  expect(JSON.stringify(specIn('simulator'))).toContain('point');
});

it('a system that rules out clock faults gets them in the simulator, but only by name', () => {
  const spec = parseSpec({ system: 'etcd', seed: 1, world: 'simulator', faults: ['clock'] });
  expect(listPossibleFaults(spec)).not.toContain('clock');
});

it.each([
  { early: undefined, late: undefined, faults: undefined, isLossy: false },
  { early: 0, late: 0, faults: undefined, isLossy: false },
  { early: 0, late: 3, faults: undefined, isLossy: true },
  { early: 3, late: 3, faults: ['all'], isLossy: true },
  { early: 3, late: 3, faults: ['kill'], isLossy: false },
])('a hunt adds lossy only for nodes that send each other datagrams: %j', async ({ early, late, faults, isLossy }) => {
  const run: Runner['run'] = async (spec) => ({
    ...summarizeWithoutVerdict(spec, 'vacuous', because('script-unanswered')),
    peerDatagrams: spec.timeMs < 1000 ? early : late,
  });
  const { withOptions: _, ...gossiping } = { ...namedSystem({ system: 'etcd' }), unsupportedFaults: {} };
  const definitions = { ...BUILT_IN_DEFINITIONS, systems: new Map([['etcd', gossiping]]) };
  const target = { system: 'etcd', definitions, ...(faults && { faults }) };
  const { plan } = await planServerHunt(target, { run } as Runner, { tally: new Tally(), limitMs: Infinity });
  const hunt: Hunt = { kind: 'servers', world: 'simulator', target, bugs: [], plan };
  const drawn = Array.from({ length: 8 }, (_, seed) => buildSeedSpec(seed, hunt).faults);
  expect(drawn.flat().includes('lossy')).toBe(isLossy);
});

it.each(['etcd', 'redis', 'postgres'])(
  'the seeds of %s are light, cover the plan, and mean the same to a worker',
  async (system) => {
    const { hunt, plan, specs } = await seedsOf({ system });
    expect(new Set(specs.flatMap(({ faults }) => faults))).toEqual(new Set(plan.faults));
    expect(new Set(specs.map(({ workload }) => workload))).toEqual(new Set(plan.workloads));
    for (const { ratePerSecond, timeMs, schedule } of specs) {
      const rounds = schedule.at(-1)?.round?.number ?? 1;
      expect((ratePerSecond * timeMs) / 1000 / rounds).toBeLessThan(250);
    }
    const sent = scenariosSchema.parse(JSON.parse(JSON.stringify(scenariosOf(hunt))));
    expect(buildSeedSpec(7, { ...sent, target: { system }, bugs: [] })).toEqual(specs[7]);
  },
);

it.each([[[]], [['kill']], [['pause']], [['power']]])(
  'every seed has just the faults %j, and the given time',
  async (faults) => {
    for (const timeMs of [100, 3000]) {
      const { specs } = await seedsOf({ system: 'etcd', nodes: 1, faults }, timeMs, 13);
      for (const spec of specs) expect({ faults: spec.faults, timeMs: spec.timeMs }).toEqual({ faults, timeMs });
    }
  },
);
