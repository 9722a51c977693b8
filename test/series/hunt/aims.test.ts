import { expect, it } from 'vitest';
import { runHunt } from '../../../series/hunt/driver.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { buildSummary } from '../summaries.ts';
import { plan } from './virtual-hunt.ts';

async function huntScenario(kind: 'servers' | 'processes', scenario: string | undefined, did: Partial<TrialSummary>) {
  const world = kind === 'servers' ? 'simulator' : 'processes';
  const planned = { ...plan, workloads: ['register'], faults: ['kill'] };
  const main = { kind, world, scenario, target: { system: 'etcd' }, bugs: [], plan: planned } as Hunt;
  const tally = new HuntTally();
  const run = async () => [buildSummary('pass', { seed: 1, world, tested: ['register', 'kill'], ...did })];
  await runHunt(
    { main },
    { from: 1, seedsMax: 1, tally, createExecutor: () => ({ seedsPerJob: 1, capacity: () => 1, run }) },
  );
  return tally.outcome;
}

const atSite = (counts: object) => ({ crashSites: { counts: { 'sync log after write': counts }, schedule: [] } });

it.each([
  ['servers', 'crashes', atSite({ missed: 1 }), 'vacuous'],
  ['servers', 'crashes', atSite({ 'kill after': 1 }), 'pass'],
  ['servers', undefined, atSite({ missed: 1 }), 'pass'],
  ['servers', 'aged', { clientsKeepState: true }, 'vacuous'],
  ['servers', 'lengths', {}, 'vacuous'],
  ['servers', 'lengths', { triedShapes: ['long values'] }, 'pass'],
  ['processes', 'crashes', {}, 'pass'],
] as const)('a hunt of %s with the scenario %s, whose pass had %j, is %s', async (kind, scenario, did, outcome) => {
  expect(await huntScenario(kind, scenario, did)).toBe(outcome);
});
