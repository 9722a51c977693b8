import { expect, it } from 'vitest';
import { buildIdleSummary, buildSummary, tallySeeds } from '../summaries.ts';

const pass = buildSummary('pass');

it('sums only the trials that count', () => {
  const marks = { election: 2 };
  const tally = tallySeeds([
    { ...pass, marks, seed: 9, overloaded: true, independentNodes: true },
    buildSummary('violation', { marks, world: 'simulator' }),
    { ...pass, marks, seed: 20, purpose: 'confirmation' },
  ]);
  expect(tally).toMatchObject({
    trials: 2,
    highestSeed: 9,
    onProcesses: 1,
    overloaded: 1,
    independentNodes: true,
    marks: new Map([['election', { times: 4, seeds: 2 }]]),
  });
});

it('counts vacuous trials by their cause', () => {
  const { vacuous } = tallySeeds(['kill', 'pause', 'kill'].map(buildIdleSummary));
  expect([...vacuous.values()]).toMatchObject([{ trials: 2 }, { trials: 1 }]);
});

it.each([
  { unserved: 2, served: 0, outcome: 'pass' },
  { unserved: 3, served: 0, outcome: 'vacuous' },
  { unserved: 9, served: 1, outcome: 'vacuous' },
  { unserved: 8, served: 2, outcome: 'pass' },
])('is $outcome if $served simulated seeds served and $unserved did not', ({ unserved, served, outcome }) => {
  const simulated = Array.from({ length: unserved + served }, (_, at) =>
    buildSummary(at < served ? 'pass' : 'vacuous', { world: 'simulator' }),
  );
  expect(tallySeeds([pass, ...simulated]).outcome).toBe(outcome);
});

it('a hunt that has faults to choose from passes only if one took effect in a pass', () => {
  const outcomeOf = (...trials: (typeof pass)[]) => Object.assign(tallySeeds(trials), { needsFault: true }).outcome;
  const faultFree = { ...pass, tested: ['register'] };
  const killed = { ...pass, tested: ['register', 'kill'] };
  expect(tallySeeds([faultFree]).outcome).toBe('pass');
  expect(outcomeOf(faultFree)).toBe('vacuous');
  expect(outcomeOf(faultFree, { ...killed, outcome: 'vacuous' })).toBe('vacuous');
  expect(outcomeOf(faultFree, killed)).toBe('pass');
});
