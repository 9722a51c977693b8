/** Who gets clean stops, and who does not. */

import { expect, it } from 'vitest';
import { because } from '../../../../history/reasons/reason.ts';
import { stopsCleanly } from '../../../../nemesis/lookup.ts';
import { paramsOf } from '../../../../nemesis/scheduling/params.ts';
import { listHuntGaps } from '../../../../series/hunt/gaps.ts';
import type { Hunt } from '../../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../../series/hunt/hunt-tally.ts';
import { planHunt } from '../../../../series/hunt/planning/plan.ts';
import { ProcessSearch } from '../../../../series/hunt/search/processes.ts';
import { buildSeedSpec } from '../../../../series/hunt/seed-spec.ts';
import { withRunner } from '../../../../series/runner.ts';
import { summarizeWithoutVerdict } from '../../../../series/summary.ts';
import type { TrialSystem } from '../../../../systems/running-system.ts';
import { BUILT_IN_DEFINITIONS, namedSystem } from '../../../../trial/spec/definitions.ts';
import { listFaultsOfAll, listPossibleFaults } from '../../../../trial/spec/possible-faults.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { buildSummary } from '../../../series/summaries.ts';

function etcdWith(changes: Partial<TrialSystem>) {
  const { withOptions: _, ...system } = { ...namedSystem({ system: 'etcd' }), ...changes };
  return { system: 'etcd', definitions: { ...BUILT_IN_DEFINITIONS, systems: new Map([['etcd', system]]) } };
}

async function listHuntFaults(target: Hunt['target'], world: Hunt['world']) {
  const plan = await withRunner({}, (runner) => planHunt(target, runner, { tally: new HuntTally() }, world));
  const kind = world === 'simulator' ? ({ kind: 'servers', world } as const) : ({ kind: 'processes', world } as const);
  return Array.from({ length: 30 }, (_, seed) => buildSeedSpec(seed, { ...kind, target, bugs: [], plan })).flatMap(
    ({ schedule }) => schedule,
  );
}

it.each(['processes', 'simulator'] as const)('a plain hunt in the world %s soon stops each server', async (world) => {
  const stops = (await listHuntFaults({ system: 'etcd', nodes: 3 }, world)).filter(stopsCleanly).map(paramsOf);
  expect(stops[0]?.target).toBe('all');
  expect(new Set(stops.slice(1, 4).map(({ order }) => order?.[0])).size).toBe(3);
});

it('a hunt on processes tries it only once on a store that never closes, and says what happened', () => {
  const plan = { workloads: ['register'], sizes: [1], faults: ['kill', 'clean-stop'], timeMs: null, leftOut: {} };
  const hunt: Hunt = { kind: 'processes', world: 'processes', target: { system: 'etcd' }, bugs: [], plan };
  const tally = new HuntTally();
  const order = new ProcessSearch(hunt, { from: 1, end: 60, tally, budgetMs: Infinity, startMs: 0 });
  const noEffect = because('fault-without-effect', { name: 'clean-stop', times: 3, why: ': n1 was still running' });
  const stopping: number[] = [];
  for (let job = order.next(); job !== null; job = order.next()) {
    const seed = job.from;
    const hasStops = buildSeedSpec(seed, hunt).schedule.some(stopsCleanly);
    if (hasStops) {
      stopping.push(seed);
      tally.add(summarizeWithoutVerdict({ seed, world: 'processes' }, 'vacuous', noEffect));
    }
    order.learn(job, [buildSummary(hasStops ? 'vacuous' : 'pass', { seed })], 5000);
  }
  expect({ stopping, preventsPass: tally.untested }).toEqual({ stopping: [expect.any(Number)], preventsPass: [] });
  expect(
    listHuntGaps({ main: hunt }, tally, { time: '--time' }).find(({ code }) => code === 'effects')?.text,
  ).toContain('n1 was still running');
});

it('"all" does not include it', async () => {
  const spec = parseSpec({ system: 'etcd', seed: 1, faults: ['all'] });
  expect([...spec.faults, ...listFaultsOfAll(spec, ['all'])]).not.toContain('clean-stop');
  expect(parseSpec({ system: 'etcd', seed: 1, faults: ['all', 'clean-stop'] }).faults).toContain('clean-stop');
});

it('a system that rules out kills gets it only by name', () => {
  const spec = parseSpec({ ...etcdWith({ unsupportedFaults: { kill: 'it keeps nothing' } }), seed: 1, faults: [] });
  expect(listPossibleFaults(spec)).not.toContain('clean-stop');
  expect(listPossibleFaults(spec, ['clean-stop'])).toContain('clean-stop');
});

it('is refused for nodes that are no servers', () => {
  expect(() => parseSpec({ seed: 1, faults: ['clean-stop'] })).toThrow('needs servers that Ordeal starts');
});
