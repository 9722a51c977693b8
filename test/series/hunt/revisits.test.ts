import { expect, it } from 'vitest';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { chooseTurn } from '../../../series/hunt/scenarios/table.ts';
import { NOTHING_LEARNED } from '../../../series/hunt/search/learned.ts';
import { chooseTurnSeed } from '../../../series/hunt/search/revisits.ts';

const plan = { workloads: ['register'], sizes: [1], faults: ['kill', 'clean-stop'], timeMs: null, leftOut: {} };
const hunt: Hunt = { kind: 'servers', world: 'simulator', target: { system: 'etcd' }, bugs: [], plan };
const findSeed = (name: string): number =>
  Array.from({ length: 30 }, (_, seed) => chooseTurn(seed, hunt).scenario.name).indexOf(name, 1);

it.each([
  ['write log', 'crashes', true],
  ['write log', 'clean-stops', false],
  ['write log while closing', 'clean-stops', true],
  ['write log while closing', 'crashes', false],
] as const)('an untried site "%s" brings back the scenario %s only if that tries it', (site, scenario, isTaken) => {
  const learned = { ...NOTHING_LEARNED, crashCounts: { [site]: {} }, firstSeeds: { [site]: findSeed(scenario) } };
  const turns = Array.from({ length: 40 }, (_, offset) => chooseTurnSeed(100 + offset, hunt, learned));
  expect(turns.includes(findSeed(scenario))).toBe(isTaken);
});
