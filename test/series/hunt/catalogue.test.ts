import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { paramsOf } from '../../../nemesis/scheduling/params.ts';
import { CATALOGUE, listScenarioNames } from '../../../series/hunt/catalogue.ts';
import { buildSeedSpec, createHostedHunt, formatHuntCommand, type Hunt } from '../../../series/hunt/hunt.ts';
import { NOTHING_LEARNED } from '../../../series/hunt/servers/learned.ts';
import { orderServerSeeds } from '../../../series/hunt/servers/seed-order.ts';
import { listServerScenarios } from '../../../series/hunt/servers/seed-spec.ts';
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

const listFirstSeeds = (hunt: typeof cluster | typeof single, from: number, count: number): number[] =>
  [...orderServerSeeds(hunt, from, from + 100)].slice(0, count);

it.each(Object.entries(CATALOGUE))('the scenarios of %s have different names', (_, scenarios) => {
  expect(new Set(scenarios.map(({ name }) => name)).size).toBe(scenarios.length);
});

it.each<Hunt>([cluster, single, onProcesses, createHostedHunt({}, [], 1000)])(
  'a hunt of $kind with a scenario draws only that one, and says so in its commands',
  (hunt) => {
    const names = listScenarioNames(hunt);
    expect(names.length).toBeGreaterThan(8);
    for (const scenario of names) {
      expect([1, 2].map((seed) => buildSeedSpec(seed, { ...hunt, scenario }).scenario)).toEqual([scenario, scenario]);
      expect(formatHuntCommand({ ...hunt, scenario }, 1, 1)).toContain(`--scenario ${scenario}`);
    }
  },
);

it('a seed draws the same trial if its scenario is named', () => {
  for (let seed = 1; seed <= 6; seed++) {
    const spec = buildSeedSpec(seed, cluster);
    expect(buildSeedSpec(seed, { ...cluster, scenario: spec.scenario })).toEqual(spec);
  }
});

it.each([
  { scenario: 'chasd', faults: undefined, says: /unknown scenario "chasd".*chased/ },
  { scenario: 'chased', faults: ['kill'], says: /does not suit .* these do: broad$/ },
])('a hunt refuses the scenario $scenario with the faults $faults', async ({ scenario, faults, says }) => {
  const options = { scenario, bugs: [], tally: new Tally() };
  await expect(planHuntParts({ ...(faults && { faults }) }, {} as Runner, options)).rejects.toThrow(says);
});

describe('a hunt of simulated servers', () => {
  it.each([1, 2, 10, 13, 1000, 987_654])(
    'from seed %i has every fault of a cluster in its first eight seeds',
    (from) => {
      const specs = listFirstSeeds(cluster, from, 8).map((seed) => buildSeedSpec(seed, cluster));
      expect(specs[0]?.scenario).toBe('rounds');
      expect(new Set(specs.flatMap((spec) => spec.faults))).toEqual(new Set(faults));
    },
  );

  it('tries each seed once, and no costly scenario before all cheap ones', () =>
    fc.assert(
      fc.property(fc.constantFrom(cluster, single), fc.nat(1000), fc.nat(60), (hunt, from, count) => {
        const rotation = listServerScenarios(hunt);
        const seeds = [...orderServerSeeds(hunt, from, from + count)];
        expect(seeds.toSorted((a, b) => a - b)).toEqual(Array.from({ length: count }, (_, offset) => from + offset));
        const costs = seeds
          .slice(0, rotation.length)
          .map((seed) => (rotation[seed % rotation.length]?.isCostly ? 1 : 0));
        expect(costs).toEqual(costs.toSorted());
      }),
    ));

  it('has every form of an operator’s request within a few dozen seeds', () => {
    const rounds = Array.from({ length: 24 }, (_, turn) =>
      buildSeedSpec(2 * turn + 1, cluster, { ...NOTHING_LEARNED, trials: 1 }),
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
