import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { verdictSentence } from '../../../reports/trial/sentence/sentence.ts';
import { type Hunt, scenariosSchema, specOfSeed } from '../../../series/hunt/hunt.ts';
import type { Hunted } from '../../../series/hunt/hunted.ts';
import { planHunt, usualWorld } from '../../../series/hunt/processes/plan.ts';
import { chooseWorlds } from '../../../series/hunt/worlds.ts';
import { scenariosOf } from '../../../series/queue/hunt.ts';
import { withRunner } from '../../../series/runner.ts';
import { Tally } from '../../../series/tally.ts';
import { BUILT_IN } from '../../../trial/spec/definitions.ts';
import { possibleFaults } from '../../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { withFile } from '../../../trial/spec/user-files.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { simulatedData } from '../../reports/simulated.ts';

async function seedsOf(hunted: Hunted, timeMs: number | null = null, length = 80) {
  const plan = await withRunner({}, (runner) => planHunt(hunted, runner, { tally: new Tally(), timeMs }, 'simulator'));
  const hunt: Hunt = { kind: 'servers', world: 'simulator', hunted, bugs: [], plan };
  return { hunt, plan, specs: Array.from({ length }, (_, seed) => specOfSeed(seed, hunt)) };
}

it('servers stay on processes unless asked, and get crash points and a light load only in the simulator', () => {
  expect(usualWorld({ system: 'etcd' })).toBe('processes');
  const specIn = (world: string) => parseSpec({ system: 'etcd', seed: 1, faults: ['kill'], world });
  expect([specIn('processes').ratePerSecond, specIn('simulator').ratePerSecond]).toEqual([400, 30]);
  expect(JSON.stringify(specIn('processes'))).not.toMatch(/point|rush/);
  expect(JSON.stringify(specIn('simulator'))).toContain('point');
});

it('a system that rules out clock faults gets them in the simulator, but only by name', () => {
  const spec = parseSpec({ system: 'etcd', seed: 1, world: 'simulator', faults: ['clock'] });
  expect(possibleFaults(spec)).not.toContain('clock');
});

it.each(['etcd', 'redis', 'postgres'])(
  'the seeds of %s are light, cover the plan, and mean the same to a worker',
  async (system) => {
    const { hunt, plan, specs } = await seedsOf({ system });
    expect(new Set(specs.flatMap(({ faults }) => faults))).toEqual(new Set(plan.faults));
    expect(new Set(specs.map(({ workload }) => workload))).toEqual(new Set(plan.workloads));
    for (const { ratePerSecond, timeMs } of specs) expect((ratePerSecond * timeMs) / 1000).toBeLessThan(250);
    const sent = scenariosSchema.parse(JSON.parse(JSON.stringify(scenariosOf(hunt))));
    expect(specOfSeed(7, { ...sent, hunted: { system }, bugs: [] })).toEqual(specs[7]);
  },
);

it.each([[[]], [['kill']], [['pause']], [['power']]])(
  'every seed has just the faults %j, and the given time',
  async (faults) => {
    for (const timeMs of [100, 3000]) {
      const { specs } = await seedsOf({ system: 'etcd', nodes: 1, faults }, timeMs, 13);
      for (const spec of specs) expect([spec.faults, spec.timeMs]).toEqual([faults, timeMs]);
    }
  },
);

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a store that answers one call before it writes', () => {
  const system = fileURLToPath(new URL('hasty-store.mjs', import.meta.url));

  it('loses a write at a crash point, but not once it is mended', async () => {
    const definitions = await withFile(BUILT_IN, 'system', system);
    const hunted = { system, definitions, options: { answers: 'early' }, faults: ['kill'] };
    const planning = { world: 'simulator', bugs: [], tally: new Tally() } as const;
    const { main } = await withRunner({ max: 1 }, (runner) => chooseWorlds(hunted, runner, planning));
    for (let seed = 1; seed <= 60; seed++) {
      const spec = specOfSeed(seed, main);
      // A plain kill may hit a slow write, too.
      if (!/n1 was killed after answering client \d+/.test(verdictSentence(await simulatedData(spec)))) continue;
      const mended = await simulatedData({ ...spec, options: { answers: 'late' } });
      expect(mended.verdict.outcome).toBe('pass');
      return;
    }
    expect.unreachable('no seed failed at a crash point');
  }, 300_000);
});
