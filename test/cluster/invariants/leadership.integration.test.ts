/** Each liveness oracle must fire for its target bug, and stay silent for the correct replica in the same scenario. */

import { describe, expect, it } from 'vitest';
import { DEFAULT_TUNING } from '../../../systems/raft/raft.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { describeOracle, oracleOf } from '../../../trial/verdict/oracle.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
} from '../../../world/simulator/options.ts';
import { buildScenarioSpec } from '../../series/hunt/specs.ts';
import { seriesLength } from '../../series-length.ts';

const CORRECT_SEEDS = seriesLength({ suite: 1, nightly: 5 });

const S = 1_000_000_000;
const base = { world: 'simulator', nodes: 3, clients: 3, ratePerSecond: 30, timeMs: 6000 } as const;

async function verdictOf(spec: object, bugs: readonly string[]): Promise<string | null> {
  const { verdict } = await simulateTrial(parseSpec({ ...base, ...spec, bugs }), { details: false });
  const oracle = oracleOf(verdict);
  return oracle === null ? null : describeOracle(oracle);
}

/** Cuts a node off for two seconds. The leader varies with the seed. */
const buildPartitionSpec = (seed: number, shape: string) => ({
  seed,
  faults: ['partition'],
  schedule: [
    { kind: 'partition', at: S, durationNs: 2 * S, asked: { shape, mode: 'drop', order: ['n1', 'n2', 'n3'] } },
  ],
});

describe('a leader that is cut off', () => {
  it('is reported if it stays leader; a correct one steps down in time', async () => {
    expect(await verdictOf(buildPartitionSpec(1, 'leader'), ['no-check-quorum'])).toBe('liveness cut-off leader');
    for (const shape of ['leader', 'one-way-in']) {
      for (let seed = 1; seed <= CORRECT_SEEDS; seed++)
        expect(await verdictOf(buildPartitionSpec(seed, shape), [])).toBeNull();
    }
  });
});

describe('a leader that reaches a majority', () => {
  it.each(['no-prevote', 'removed-server-disrupts'])('is reported if it is deposed needlessly (%s)', async (bug) => {
    const reports: unknown[] = [];
    const oracle: string = 'liveness needless election';
    for (let seed = 1; seed <= 5 && !reports.includes(oracle); seed++)
      reports.push(await verdictOf(buildPartitionSpec(seed, 'one'), [bug]));
    expect(reports).toContain(oracle);
  });

  it('is not deposed if it is correct', async () => {
    for (let seed = 1; seed <= CORRECT_SEEDS; seed++)
      expect(await verdictOf(buildPartitionSpec(seed, 'one'), [])).toBeNull();
  });

  it('may hand over, be killed or paused, or lose its majority', async () => {
    for (const kind of ['transfer', 'kill', 'pause', 'clock', 'slow', 'membership'])
      for (let seed = 1; seed <= seriesLength({ suite: 1, nightly: 2 }); seed++)
        expect(await verdictOf({ seed, spares: 1, faults: [kind] }, [])).toBeNull();
  });
});

describe('an undisturbed majority', () => {
  it('is reported if it stays leaderless for long, even while the fault is active', async () => {
    const hop = { order: 'none', lagNs: 0, company: 0, turn: 0 };
    const hops = [
      { ...hop, moment: 'appended', patienceNs: S, strike: 'deafen' },
      { ...hop, moment: 'behind', patienceNs: 60 * S, strike: 'spare' },
    ];
    const asked = { order: ['n1', 'n2', 'n3'], lookNs: 1_000_000, hops };
    const schedule = [{ kind: 'chase', at: S, durationNs: 15 * S, asked }];
    const spec = { seed: 2, faults: ['chase'], schedule, timeMs: 16_500, ratePerSecond: 60 };
    // The old leader can send but not receive. Its successor never commits past these entries.
    expect(await verdictOf(spec, ['commit-stops-at-old-term'])).toBe('liveness no leader');
    expect(await verdictOf(spec, [])).toBeNull();
  });
});

describe('a node whose successive leaders are attacked', () => {
  const hop = { moment: 'committed', patienceNs: S, order: 'none', lagNs: 0, strike: 'isolate', company: 0, turn: 0 };
  const asked = { order: ['n1', 'n2', 'n3'], lookNs: 1_000_000, hops: [hop] };
  /** Delays 30 % of the frames of this type. */
  const chased = (seed: number, late: string) => ({
    seed,
    faults: ['chase'],
    schedule: [{ kind: 'chase', at: 0, durationNs: 5 * S, asked }],
    simulation: {
      // A narrow timeout range makes simultaneous campaigns likely.
      replica: { ...DEFAULT_TUNING, heartbeatTicks: 1, electionTicks: 5 },
      network: {
        ...FAULT_FREE_NETWORK,
        veryLatePpm: 300_000,
        veryLateNs: { min: S / 100, max: S / 2 },
        troubledFrames: [late],
      },
      disk: FAULT_FREE_DISK,
      process: FAULT_FREE_PROCESS,
      clock: EXACT_CLOCKS,
    },
  });

  it.each([
    ['timer-reset-on-any-vote', 'read', 'liveness overdue campaign'],
    ['timer-reset-on-stale-append', 'append', 'liveness overdue campaign'],
    ['candidate-ignores-append', 'vote', 'invariant leader followed'],
  ])('must campaign in time and follow the next leader: %s is reported', async (bug, late, oracle) => {
    const reports: unknown[] = [];
    for (let seed = 1; seed <= 20 && !reports.includes(oracle); seed++)
      reports.push(await verdictOf(chased(seed, late), [bug]));
    expect(reports).toContain(oracle);
    for (let seed = 1; seed <= CORRECT_SEEDS; seed++) {
      expect(seed).toEqual(seed);
      expect(await verdictOf(chased(seed, late), [])).toBe(null);
    }
  });
});

it('no liveness oracle fires for the correct replica under mild faults, where the oracles apply most often', async () => {
  for (let seed = 1, seen = 0; seen < seriesLength({ suite: 2, nightly: 6 }); seed++) {
    const spec = buildScenarioSpec(seed, { bugs: [], timeMs: 3000 });
    if (spec.timeMs !== 1500) continue;
    seen++;
    const { verdict } = await simulateTrial(spec, { details: false });
    expect(seed).toEqual(seed);
    expect(oracleOf(verdict)).toBe(null);
  }
});
