import { expect, it } from 'vitest';
import { NOTHING_LEARNED } from '../../../series/hunt/servers/learned.ts';
import { chooseTurnSeed } from '../../../series/hunt/servers/seed-spec.ts';

const plan = { workloads: ['register'], sizes: [1], faults: ['kill', 'clean-stop'], timeMs: null, leftOut: {} };
const hunt = { world: 'simulator', target: { system: 'etcd' }, bugs: [], plan } as const;
const SEEDS = { crashes: 1, 'clean-stops': 2 };

it.each([
  ['write log', 'crashes', true],
  ['write log', 'clean-stops', false],
  ['write log while closing', 'clean-stops', true],
  ['write log while closing', 'crashes', false],
] as const)('an untried site "%s" brings back the scenario %s only if that tries it', (site, scenario, isTaken) => {
  const learned = { ...NOTHING_LEARNED, crashCounts: { [site]: {} }, firstSeeds: { [site]: SEEDS[scenario] } };
  const turns = Array.from({ length: 40 }, (_, offset) => chooseTurnSeed(100 + offset, hunt, learned));
  expect(turns.includes(SEEDS[scenario])).toBe(isTaken);
});
