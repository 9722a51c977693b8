import { expect, it } from 'vitest';
import { expecting } from '../../../history/gaps/gap.ts';
import { describeGap } from '../../../reports/gaps.ts';
import { listHuntGaps } from '../../../series/hunt/gaps.ts';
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

it.each(['clean-stop', 'slow'])('a longer hunt is no remedy for a %s that had no effect', (name) => {
  const gaps = describeGaps(buildHunt({ faults: [name] }, { system: 'etcd' }), [pass, buildIdleSummary(name)]);
  expect(gaps).toContain(`Faults that missed their effect: ${name}. Try each alone`);
  expect(gaps).not.toMatch(new RegExp(`Untested.*${name}`));
});

it('one gap has the faults that the plan and the trials of a hunt lack', () => {
  const gaps = [expecting('faults', [['kill', 'no node restarted'], 'power'])];
  expect(
    describeGaps(buildHunt({ faults: ['kill', 'pause'] }), [{ ...pass, gaps }]).match(/Untested faults.*?\./g),
  ).toEqual(['Untested faults: kill (no node restarted), power, pause.']);
});

it('a hunt names the shapes of data that no pass had', () => {
  expect(describeGaps(buildHunt(), [{ ...pass, triedShapes: ['long values'] }])).toContain(
    'Untested data: long keys, bulk keys. Hunt with a longer --budget',
  );
  expect(describeGaps(buildHunt({ timeMs: 3000 }), [pass])).toContain('bulk keys. Drop --time');
});

it.each([
  ['a pass had them', buildHunt(), { triedShapes: ['long keys', 'long values', 'bulk keys'] }],

  ['the user turned them off', buildHunt({}, { largeValues: false }), {}],
  ['the workload takes none', buildHunt({ workloads: ['counter'] }), {}],
])('untried shapes are no gap if %s', (_, hunt, change) => {
  expect(describeGaps(hunt, [{ ...pass, ...change }])).not.toContain('Untested data');
});

it('the remedy for missed scenarios names only the flags that were given', () => {
  expect(describeGaps(buildHunt(), [pass])).toMatch(/a budget of \d+ s\./);
  expect(describeGaps(buildHunt({ timeMs: 3000 }), [pass], '--seeds')).toContain('s, and drop --seeds and --time.');
});
