import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import { paramsOf } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { formatHuntCommand } from '../../../series/hunt/commands.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import {
  chooseTurn,
  findScenario,
  listSuitableScenarios,
  rotationLengthOf,
  SCENARIOS,
} from '../../../series/hunt/scenarios/table.ts';
import { NOTHING_LEARNED } from '../../../series/hunt/search/learned.ts';
import { orderServerSeeds } from '../../../series/hunt/search/servers.ts';
import { buildSeedSpec } from '../../../series/hunt/seed-spec.ts';
import { planHuntParts } from '../../../series/hunt/worlds.ts';
import type { Runner } from '../../../series/runner.ts';
import { Tally } from '../../../series/tally.ts';
import { listPossibleFaults } from '../../../trial/spec/possible-faults.ts';

const target = { system: 'etcd' };
const faults = listPossibleFaults({ ...target, world: 'simulator', nodes: 3 });
const plan = { workloads: ['register'], sizes: [3], faults, timeMs: null, leftOut: {} };
const cluster = { kind: 'servers', world: 'simulator', target, bugs: [], plan } as const satisfies Hunt;
const single = { ...cluster, plan: { ...plan, sizes: [1], faults: ['kill', 'power', 'compact', 'clean-stop'] } };
const onProcesses: Hunt = {
  ...cluster,
  kind: 'processes',
  world: 'processes',
  plan: { ...plan, faults: ['partition', 'kill', 'slow', 'transfer', 'clean-stop'] },
};

const listFirstSeeds = (hunt: Hunt, from: number, count: number): number[] =>
  [...orderServerSeeds(hunt, { from, end: from + 100 })].slice(0, count);

it('each name selects one scenario', () => {
  for (const scenario of SCENARIOS)
    for (const name of [scenario.name, ...(scenario.aliases ?? [])]) expect(findScenario(name), name).toBe(scenario);
});

it.each<Hunt>([cluster, single, onProcesses, createHostedHunt({}, [], 1000)])(
  'a hunt of $kind with a scenario draws only that one, and says so in its commands',
  (hunt) => {
    const names = listSuitableScenarios(hunt).map(({ name }) => name);
    expect(names.length).toBeGreaterThan(8);
    for (const scenario of names) {
      expect([1, 2].map((seed) => buildSeedSpec(seed, { ...hunt, scenario }).scenario)).toEqual([scenario, scenario]);
      expect(formatHuntCommand({ ...hunt, scenario }, 1, 1)).toContain(`--scenario ${scenario}`);
    }
  },
);

it.each([1, 2, 3, 4])('seed %i asks for compactions if they are named', (seed) =>
  expect(buildSeedSpec(seed, { ...single, scenario: 'compactions' }).schedule.map(({ kind }) => kind)).toContain(
    'compact',
  ),
);

it('a seed draws the same trial if its scenario is named', () => {
  for (let seed = 1; seed <= 6; seed++) {
    const spec = buildSeedSpec(seed, cluster);
    expect(buildSeedSpec(seed, { ...cluster, scenario: spec.scenario })).toEqual(spec);
  }
});

it.each([
  { scenario: 'chasd', faults: undefined, says: /unknown scenario "chasd".*chased/ },
  { scenario: 'chased', faults: ['kill'], says: /does not suit .* these do: mixed$/ },
])('a hunt refuses the scenario $scenario with the faults $faults', async ({ scenario, faults, says }) => {
  const options = { scenario, bugs: [], tally: new Tally() };
  await expect(planHuntParts({ ...(faults && { faults }) }, {} as Runner, options)).rejects.toThrow(says);
});

it('a hunt keeps the name that it was given, on which its aims depend', async () => {
  const options = { scenario: 'compactions', bugs: [], tally: new Tally() };
  expect((await planHuntParts({}, {} as Runner, options)).main.scenario).toBe('compactions');
});

describe('a hunt of simulated servers', () => {
  it.each([1, 2, 10, 13, 1000, 987_654])(
    'from seed %i has every fault of a cluster in its first twelve seeds',
    (from) => {
      const specs = listFirstSeeds(cluster, from, 12).map((seed) => buildSeedSpec(seed, cluster));
      expect(specs[0]?.scenario).toBe('rounds');
      expect(new Set(specs.flatMap((spec) => spec.faults))).toEqual(new Set(faults));
    },
  );

  it('tries each seed once, and begins with the same scenarios from any seed', () =>
    fc.assert(
      fc.property(fc.constantFrom(cluster, single), fc.nat(1000), fc.nat(60), (hunt, from, count) => {
        const seeds = [...orderServerSeeds(hunt, { from, end: from + count })];
        expect(seeds.toSorted((a, b) => a - b)).toEqual(Array.from({ length: count }, (_, offset) => from + offset));
        const listOpening = (first: number) =>
          listFirstSeeds(hunt, first, 9).map((seed) => chooseTurn(seed, hunt).scenario);
        expect(listOpening(from)).toEqual(listOpening(1));
      }),
    ));

  it.each([1, 14, 987_654])('from seed %i has each of eight workloads in its first lap', (from) => {
    const workloads = ['register', 'set', 'counter', 'queue', 'list-append', 'rw-register', 'long-fork', 'bank'];
    const hunt = { ...cluster, plan: { ...plan, workloads } };
    const numbers = [...orderServerSeeds(hunt, { from, end: from + rotationLengthOf(hunt) })].map(
      (seed) => (chooseTurn(seed, hunt).workloadNumber ?? 0) % workloads.length,
    );
    expect(new Set(numbers).size).toBe(workloads.length);
  });

  it('gives a single node mostly series of torn power cuts before syncs, and kills at any site', () => {
    const hunt = { ...single, plan: { ...single.plan, faults: [...single.plan.faults, 'disk'] } };
    const specs = listFirstSeeds(hunt, 1, 8).map((seed) => buildSeedSpec(seed, hunt));
    expect(specs.filter(({ scenario }) => scenario === 'crashes').length).toBeGreaterThan(3);
    const { schedule, shapes } = specs[0]!;
    const describeFault = (fault: ScheduledFault, index: number): string => {
      const { call, when, choose } = crashPointOf(fault) ?? {};
      const [previous, next] = [schedule[index - 1], schedule[index + 1]];
      if (previous?.kind === 'disk') return `${fault.kind} while ${Object(previous.asked).kind}`;
      const point = choose ? 'at a chosen site' : `${when} a ${call}`;
      const context = next?.kind === 'compact' ? ' of a compaction' : '';
      return `${paramsOf(fault).tearSeed ? 'torn ' : ''}${fault.kind} ${point}${context}`;
    };
    expect(schedule.map(describeFault)).toEqual(
      expect.arrayContaining([
        'torn power before a sync',
        'torn power before a sync of a compaction',
        'power while sync-error',
        'kill at a chosen site of a compaction',
      ]),
    );
    expect(Math.max(...shapes!.valueBytes!)).toBeGreaterThan(512);
  });

  it('has every form of an operator’s request within a few dozen seeds', () => {
    const rounds = Array.from({ length: 24 }, (_, seed) =>
      buildSeedSpec(seed, { ...cluster, scenario: 'rounds' }, { ...NOTHING_LEARNED, trials: 1 }),
    );
    const forms = rounds.flatMap(({ schedule }) =>
      schedule.flatMap((fault) => {
        const { size, via, to } = paramsOf(fault);
        const form = via ? 'asked of the away node' : to ? 'to the away node' : `size ${size}`;
        return [`${fault.kind} ${form}`, `${fault.kind} ${Reflect.get(Object(fault.asked), 'kind')}`];
      }),
    );
    expect(forms).toEqual(
      expect.arrayContaining([
        ...['asked of the away node', 'to the away node'].map((form) => `transfer ${form}`),
        ...['asked of the away node', 'size 1', 'size 2', 'size 4'].map((form) => `membership ${form}`),
        ...['write-error', 'sync-error', 'full'].map((form) => `disk ${form}`),
      ]),
    );
  });
});
