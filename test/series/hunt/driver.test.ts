/** Hunts whose trials have drawn outcomes, and end in a drawn order. */

import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { createGap, expecting } from '../../../history/gaps/gap.ts';
import { because } from '../../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../../history/trial-records.ts';
import { type HuntOptions, runHunt } from '../../../series/hunt/driver.ts';
import type { Hunt } from '../../../series/hunt/hunt.ts';
import { HuntTally } from '../../../series/hunt/hunt-tally.ts';
import { createHostedHunt } from '../../../series/hunt/planning/hosted.ts';
import type { SeedExecutor } from '../../../series/hunt/seed-executor.ts';
import { findOmissions } from '../../../series/hunt/untested.ts';
import { summarizeWithoutVerdict } from '../../../series/summary.ts';
import { seriesLength } from '../../series-length.ts';
import { buildSummary, tallySeeds } from '../summaries.ts';

const plan = { workloads: ['register'], sizes: [3], faults: [], timeMs: 100, startMs: undefined, leftOut: {} };
const simulated = createHostedHunt({}, [], 100);
const real: Hunt = { kind: 'processes', world: 'processes', target: {}, bugs: [], plan };
const trialOf = (seed: number, { world }: Hunt, outcome: TrialOutcome) =>
  summarizeWithoutVerdict({ seed, world }, outcome, because('interrupted'));

const outcome = fc.constantFrom<TrialOutcome>('pass', 'vacuous', 'broken', 'broken', 'broken', 'violation');
const seeds = fc.array(fc.record({ outcome, turns: fc.nat(4) }), { minLength: 1, maxLength: 7 });
const hunts = fc.constantFrom(simulated, real);
const threads = fc.integer({ min: 2, max: 5 });

async function hunt(main: Hunt, drawn: readonly { outcome: TrialOutcome; turns: number }[], atOnce: number) {
  const tally = new HuntTally();
  const ran: number[] = [];
  const run: SeedExecutor['run'] = async ({ from }) => {
    for (let turn = 0; turn < drawn[from]!.turns; turn++) await new Promise(setImmediate);
    ran.push(from);
    return [trialOf(from, main, drawn[from]!.outcome)];
  };
  const hunters = () => ({ seedsPerJob: 1, capacity: () => atOnce, run });
  await runHunt({ main }, { from: 0, seedsMax: drawn.length, tally, createExecutor: hunters });
  return { tally, ran };
}

it('a hunt is a violation exactly if a trial that ran was one', () =>
  fc.assert(
    fc.property(hunts, seeds, threads, async (main, drawn, atOnce) => {
      const { tally, ran } = await hunt(main, drawn, atOnce);
      expect(tally.outcome === 'violation').toBe(ran.some((seed) => drawn[seed]?.outcome === 'violation'));
    }),
    { numRuns: seriesLength({ suite: 150, nightly: 400 }) },
  ));

it('more threads run every seed that one thread runs, unless they find a violation first', () =>
  fc.assert(
    fc.property(hunts, seeds, threads, async (main, drawn, atOnce) => {
      const one = await hunt(main, drawn, 1);
      const many = await hunt(main, drawn, atOnce);
      if (many.tally.outcome === 'violation') return;
      expect({ outcome: many.tally.outcome, ran: many.ran }).toEqual({
        outcome: one.tally.outcome,
        ran: expect.arrayContaining(one.ran),
      });
    }),
    { numRuns: seriesLength({ suite: 75, nightly: 200 }) },
  ));

it.each([
  ['planning', 'violation', 'violation'],
  ['planning', 'broken', 'broken'],
  ['calibration', 'violation', 'violation'],
  ['baseline', 'broken', 'broken'],
  ['recording', 'violation', 'violation'],
  ['control', 'violation', 'vacuous'],
  ['planning', 'pass', 'vacuous'],
] as const)('a %s trial that ends as %s makes its series %s', (purpose, ended, expected) => {
  const tally = new HuntTally();
  tally.add({ ...trialOf(0, real, ended), purpose });
  expect({ outcome: tally.outcome, trials: tally.trials }).toEqual({ outcome: expected, trials: 0 });
});

it('a simulated hunt names the faults that no seed drew, and the gaps that no pass closed', () => {
  const tally = new HuntTally();
  const pass = { ...trialOf(0, simulated, 'pass'), tested: ['register', 'kill'] };
  tally.add({
    ...pass,
    gaps: [expecting('nodes', ['n1']), createGap('light-load', 3, 10), expecting('targets', ['pause'])],
  });
  tally.add({ ...pass, gaps: [createGap('light-load', 4, 10)] });
  const { untested } = findOmissions(simulated, tally);
  const { leftOut } = findOmissions(createHostedHunt({ workload: 'register' }, [], 100), tally);
  expect(untested).toContain('queue');
  expect(untested.includes('pause')).toBe(true);
  expect(untested.includes('kill')).toBe(false);
  expect('queue' in leftOut).toBe(true);
  expect(tally.gaps.all).toMatchObject([{ code: 'light-load' }, { code: 'targets' }]);
});

it.each<{
  name: string;
  outcomes?: Record<number, TrialOutcome>;
  options?: Partial<HuntOptions>;
  trials: number;
  onProcesses: number;
}>([
  { name: 'gives processes one seed in a hundred', options: { seedsMax: 101 }, trials: 101, onProcesses: 2 },
  { name: 'simulates its only seed', options: { seedsMax: 1 }, trials: 1, onProcesses: 0 },
  { name: 'ends at a violation', outcomes: { 2: 'violation' }, trials: 3, onProcesses: 0 },
  {
    name: 'keeps going on request',
    outcomes: { 2: 'violation' },
    options: { keepGoing: true },
    trials: 20,
    onProcesses: 1,
  },
  {
    name: 'ends once its keeper has enough',
    options: { keepGoing: true, followUp: { backlog: 0, wantsMore: false, listNew() {}, catchUp: async () => {} } },
    trials: 0,
    onProcesses: 0,
  },
  {
    name: 'only simulates a broken program',
    outcomes: { 0: 'broken', 1: 'broken', 3: 'broken' },
    trials: 19,
    onProcesses: 0,
  },
  {
    name: 'gives up if it begins broken',
    outcomes: { 0: 'broken', 1: 'broken', 2: 'broken' },
    trials: 3,
    onProcesses: 0,
  },
  {
    name: 'tries ten seeds after a find in planning',
    options: { tally: tallySeeds([buildSummary('violation', { purpose: 'planning' })]) },
    trials: 10,
    onProcesses: 0,
  },
])('a hunt in both worlds $name', async ({ outcomes, options, trials, onProcesses }) => {
  const tally = options?.tally ?? new HuntTally();
  const hunters = (part: Hunt): SeedExecutor => ({
    seedsPerJob: 1,
    capacity: () => 1,
    run: async ({ from }) => [trialOf(from, part, outcomes?.[from] ?? 'pass')],
  });
  await runHunt(
    { main: simulated, onProcesses: real },
    { from: 0, seedsMax: 20, ...options, tally, createExecutor: hunters },
  );
  expect(tally).toMatchObject({ trials, onProcesses, highestSeed: trials - 1 });
});

it('a hunt names no gap that a violation has closed', () => {
  const tally = tallySeeds([
    buildSummary('pass', { gaps: [expecting('faults', ['kill', 'power'])] }),
    buildSummary('violation', { gaps: [expecting('faults', ['power'])] }),
  ]);
  expect(tally.gaps.all).toMatchObject([{ text: 'untested faults: power' }]);
});

const REFUSED = {
  outcome: 'broken',
  reasons: [because('program-unfit', { node: 'n1', name: 'x', how: 'x' })],
} as const;

const PAUSED = { tested: ['register', 'pause'] };

it.each([
  { name: 'a fifth of the seeds', inSimulator: PAUSED, onProcesses: 2 },
  { name: 'half, if no fault has had an effect', onProcesses: 5 },
  { name: 'half, if a named fault has had no effect', requested: ['kill'], inSimulator: PAUSED, onProcesses: 5 },
  { name: 'all, if the simulator refuses a seed', inSimulator: REFUSED, onProcesses: 10 },
])('servers get full speed first on processes, and $name', async ({ requested, inSimulator, onProcesses }) => {
  const shared = { target: { system: 'etcd' }, bugs: [], plan: { ...plan, faults: ['kill'], timeMs: null } };
  const parts = {
    main: { ...shared, kind: 'servers', world: 'simulator' },
    onProcesses: { ...shared, kind: 'processes', world: 'processes' },
  } as const;
  const tally = new HuntTally({ requested });
  const createExecutor = (part: Hunt): SeedExecutor => ({
    seedsPerJob: 1,
    capacity: () => 1,
    async run({ from }) {
      return [
        { ...trialOf(from, part, 'pass'), ...(part === parts.main ? inSimulator : { tested: ['register', 'kill'] }) },
      ];
    },
  });
  await runHunt(parts, { from: 1, seedsMax: 10, tally, createExecutor });
  expect(tally).toMatchObject({ outcome: 'pass', trials: 10, onProcesses });
  expect([...tally.processOutcomes.keys()][0]).toBe('full-speed');
});

it('the last batch of a hunt ends with its range, and then the hunters are released', async () => {
  const run = vi.fn<SeedExecutor['run']>(async () => []);
  const release = vi.fn();
  await runHunt(
    { main: simulated },
    {
      from: 3,
      seedsMax: 6,
      tally: new HuntTally(),
      createExecutor: () => ({ seedsPerJob: 4, capacity: () => 1, run, release }),
    },
  );
  expect(run.mock.calls.map(([batch]) => batch)).toEqual([
    { from: 3, count: 4 },
    { from: 7, count: 2 },
  ]);
  expect(release).toHaveBeenCalledOnce();
});
