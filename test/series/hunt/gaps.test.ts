import { expect, it } from 'vitest';
import { createGap } from '../../../history/gaps/gap.ts';
import { describeGap } from '../../../reports/gaps.ts';
import { listGapsOfPasses, listHuntGaps } from '../../../series/hunt/gaps.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { buildIdleSummary, buildSummary, tallySeeds } from '../summaries.ts';
import { plan } from './virtual-hunt.ts';

const pass = buildSummary('pass', { tested: ['register'] });

function buildHunt(changes: object = {}, target: object = {}): Hunt {
  const changed = { ...plan, workloads: ['register'], faults: ['kill'], ...changes };
  return { kind: 'processes', world: 'processes', target: { system: 'raft', ...target }, bugs: [], plan: changed };
}

const describeGaps = (main: Hunt, trials: TrialSummary[], seeds?: string): string =>
  listHuntGaps({ main }, tallySeeds(trials), { time: '--time', seeds }).map(describeGap).join('\n');

it.each([
  ['clean-stop', 'Make the node exit on SIGTERM'],
  ['slow', 'Try it alone with `ordeal run --faults slow`'],
])('a longer hunt is no remedy for a %s that had no effect', (name, remedy) => {
  const hunt = buildHunt({ faults: [name] }, { system: 'etcd' });
  const untested = new RegExp(`Untested: .*${name}`);
  const gaps = describeGaps(hunt, [pass, buildIdleSummary(name)]);
  expect(gaps).toContain(`The fault ${name} happened once, but showed no effect. ${remedy}`);
  expect(gaps).not.toMatch(untested);
});

it('a hunt is not told to add a fault that it has', () => {
  const coded = [createGap('no-restart'), createGap('no-power-loss')];
  const tally = tallySeeds([{ ...pass, gaps: { uncovered: coded.map(({ text }) => text), allowed: [], coded } }]);
  expect(listGapsOfPasses({ main: buildHunt({ faults: ['power'] }) }, tally)).toMatchObject([{ code: 'no-restart' }]);
  expect(listGapsOfPasses({ main: buildHunt() }, tally)).toMatchObject([{ code: 'no-power-loss' }]);
});

it('a hunt names the shapes of data that no pass had', () => {
  expect(describeGaps(buildHunt(), [{ ...pass, triedShapes: ['long values'] }])).toContain(
    'Long keys and bulk keys were not tested. Hunt with a longer --budget.',
  );
  expect(describeGaps(buildHunt({ timeMs: 3000 }), [pass])).toContain('bulk keys were not tested. Drop --time');
});

it.each([
  ['a pass had them', buildHunt(), { triedShapes: ['long keys', 'long values', 'bulk keys'] }],
  ['the store refused them', buildHunt(), { refusedShapes: 'no long keys' }],
  ['the user turned them off', buildHunt({}, { largeValues: false }), {}],
  ['the workload takes none', buildHunt({ workloads: ['counter'] }), {}],
])('untried shapes are no gap if %s', (_, hunt, change) => {
  expect(describeGaps(hunt, [{ ...pass, ...change }])).not.toContain('were not tested');
});

it('the remedy for missed scenarios names only the flags that were given', () => {
  expect(describeGaps(buildHunt(), [pass])).toMatch(/a budget of \d+ s\./);
  expect(describeGaps(buildHunt({ timeMs: 3000 }), [pass], '--seeds')).toContain('s, and drop --seeds and --time.');
});
