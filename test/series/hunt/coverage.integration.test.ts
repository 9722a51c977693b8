/** What simulated hunts reach. These tests need many seeds. */

import { describe, expect, it } from 'vitest';
import { FAULTS } from '../../../nemesis/registry.ts';
import { chooseHostedWorkloads } from '../../../series/hunt/workloads.ts';
import { createSingleTrialOptions } from '../../../series/runner.ts';
import { seriesLength } from '../../series-length.ts';
import { sharedRunner } from '../shared-runner.ts';
import { buildScenarioSpec } from './specs.ts';

const { huntHosted, runner } = sharedRunner();
const correct = { bugs: [], timeMs: 1000 };
const limits = { seedsMax: seriesLength({ suite: 10, nightly: 24 }), keepGoing: true };

describe('hunting', () => {
  it('finds nothing wrong with the correct replica, and reaches interesting states', async () => {
    const tally = await huntHosted(correct, limits);
    expect(tally.outcome).toBe('pass');
    expect(tally.marks.size).toBeGreaterThan(15);
    // Some swarm configurations use less than the maximum time.
    expect(tally.virtualNs).toBeGreaterThan(limits.seedsMax * 0.5e9);
  });

  it.each([...FAULTS.keys(), 'power'])('injects the fault %s if it is named', async (fault) => {
    const tally = await huntHosted(
      { ...correct, target: { faults: [fault] } },
      { seedsMax: fault === 'chase' ? 8 : 4 },
    );
    expect(tally.outcome).toBe('pass');
    expect(tally.tested.has(fault)).toBe(true);
  });

  it('does not credit a planted bug with what its aid alone breaks', async () => {
    // In seed 5, the aid breaks an invariant before the bug does.
    const seedsMax = seriesLength({ suite: 5, nightly: 12 });
    const finds = async (bug: string) => {
      const tally = await huntHosted({ bugs: [bug], timeMs: 5000 }, { ...limits, seedsMax });
      return [...tally.finds.keys()].map(({ seed, oracle }) => `${seed} ${oracle?.invariant}`);
    };
    const byAid = await finds('aid-of-leader-local-read');
    const byBug = await finds('leader-local-read');
    expect(byAid).not.toEqual([]);
    expect(byBug).not.toEqual([]);
    expect(byBug.filter((find) => byAid.includes(find))).toEqual([]);
  });
});

it.each(chooseHostedWorkloads({}))('the correct replica passes %s with lengthened keys', async (workload) => {
  const specs = Array.from({ length: 40 }, (_, seed) =>
    buildScenarioSpec(seed, { bugs: [], timeMs: 300, target: { workload, faults: [] } }),
  );
  const outcomes = [];
  for (const spec of specs.filter(({ simulation }) => simulation?.padding?.keyLength).slice(0, 3))
    outcomes.push((await runner.run(spec, createSingleTrialOptions()))?.outcome);
  expect(outcomes).toContain('pass');
  expect(outcomes.filter((outcome) => outcome !== 'pass' && outcome !== 'vacuous')).toEqual([]);
});

it('most install scenarios put a snapshot over a longer log, and crash in an install', async () => {
  const seeds = Array.from({ length: seriesLength({ suite: 3, nightly: 10 }) }, (_, seed) => seed + 1);
  let reached = 0;
  for (const seed of seeds) {
    const trial = await runner.run(
      buildScenarioSpec(seed, { bugs: [], timeMs: 5000, scenario: 'installs' }),
      createSingleTrialOptions(),
    );
    expect(trial?.oracle).toBeNull();
    if (trial?.marks['snapshot-over-longer-log'] && trial.marks['crash-in-install']) reached++;
  }
  expect(reached).toBeGreaterThan(seeds.length / 2);
});
