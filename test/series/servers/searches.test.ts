/** The searches among trials of servers, with a stand-in for the simulator that costs nothing. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { because } from '../../../history/reasons/reason.ts';
import { MS } from '../../../history/time-units.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, draws } from '../../../seed/draw.ts';
import { searchNearbySeeds } from '../../../series/repro/nearby-failure.ts';
import { buildServerCandidate } from '../../../series/repro/replay-servers.ts';
import { Runner, type RunnerTrialOptions } from '../../../series/runner.ts';
import { shrinkSpec } from '../../../series/shrink/shrink.ts';
import { summarizeWithoutVerdict, type TrialSummary } from '../../../series/summary.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { seriesLength } from '../../series-length.ts';

const oracle = { violation: 'linearizability', invariant: null } as const;
const ETCD = { system: 'etcd', world: 'simulator' } as const;

function runnerWith(result: (spec: CompleteSpec) => Partial<TrialSummary>): Runner {
  const run = async (spec: CompleteSpec, { tally, purpose }: RunnerTrialOptions) => {
    const trial = {
      ...summarizeWithoutVerdict(spec, 'vacuous', because('no-operations')),
      purpose,
      spec,
      ...result(spec),
    };
    tally.add(trial);
    return trial;
  };
  return Object.assign(new Runner({ max: 2 }), { run });
}

/** Eight pauses, of which the one at `culprit` is a kill instead. */
function specWith(seed: number, culprit: number): CompleteSpec {
  const schedule = Array.from({ length: 8 }, (_, index) => ({
    kind: index === culprit ? 'kill' : 'pause',
    at: (index + 1) * 1000 * MS,
    durationNs: 200 * MS,
    asked: { target: 'one', order: ['n1'] },
  }));
  return parseSpec({ ...ETCD, seed, schedule, timeMs: 10_000 });
}

/** The kill loses a write by a chance that depends on all that came before it. Without the kill, another bug shows. */
function chaoticStore(original: CompleteSpec, ppm: number) {
  const killIn = ({ schedule }: CompleteSpec) => schedule.find(({ kind }) => kind === 'kill');
  const past = (spec: CompleteSpec) =>
    JSON.stringify([spec.seed, spec.clients, spec.schedule.filter(({ at }) => at <= (killIn(spec)?.at ?? 0))]);
  const periodOf = ({ at, durationNs }: ScheduledFault) => ({ fromNs: at, toNs: at + durationNs });
  return (spec: CompleteSpec): Partial<TrialSummary> => {
    const kill = killIn(spec);
    if (kill === undefined) return { outcome: 'violation', oracle, shapes: ['another'] };
    const isLucky = past(spec) === past(original) || chance(draws(1, past(spec))(), ppm);
    if (!isLucky || spec.timeMs * MS < kill.at) return { outcome: 'pass' };
    const clues = {
      coreSpan: { fromNs: kill.at, toNs: spec.timeMs * MS },
      faultSpans: spec.schedule.map(periodOf),
      suspects: spec.schedule.toSorted((a, b) => Math.abs(a.at - kill.at) - Math.abs(b.at - kill.at)),
      core: [],
      onSameKeys: [],
    };
    return {
      outcome: 'violation',
      oracle,
      shapes: ['stale-read'],
      execution: { performed: [], shownAfterNs: 0, clues },
    };
  };
}

async function shrunkWith(seed: number, culprit: number, ppm: number) {
  const spec = specWith(seed, culprit);
  const store = chaoticStore(spec, ppm);
  const shrunk = await shrinkSpec(spec, { runner: runnerWith(store), oracle, budgetMs: Infinity });
  expect(store(shrunk!.spec).shapes).toEqual(['stale-read']);
  expect(shrunk!.tried).toBeLessThan(60);
  return shrunk!;
}

it('shrinking cuts off what follows a failure that no other trial shows', async () => {
  for (let culprit = 0; culprit < 8; culprit++)
    expect(await shrunkWith(1, culprit, 0)).toMatchObject({ after: { faults: culprit + 1 }, nearby: { same: 0 } });
});

it('shrinking mostly finds the one fault of a failure that shows in a third of the trials', async () => {
  const all = await Promise.all(
    Array.from({ length: seriesLength({ suite: 10, nightly: 30 }) }, (_, at) => shrunkWith(100 * at, 6, 333_000)),
  );
  expect(all.filter(({ after }) => after.faults === 1).length).toBeGreaterThanOrEqual(0.8 * all.length);
});

it('a failure is gone only after enough different seeds that proved something', () =>
  fc.assert(
    fc.asyncProperty(fc.nat(1_000_000), fc.integer({ min: 1, max: 12 }), async (ppm, count) => {
      const passed = new Set<number>();
      const runner = runnerWith(({ seed }) =>
        chance(draws(seed, 'proves')(), ppm) && passed.add(seed) ? { outcome: 'pass' } : {},
      );
      const first = await searchNearbySeeds(specWith(1, 0), oracle, runner, { seeds: { from: 0, count } });
      expect({ tried: first.tried, outcome: first.tally.outcome }).toEqual({
        tried: passed.size,
        outcome: passed.size >= count ? 'pass' : 'vacuous',
      });
      const next = await searchNearbySeeds(specWith(1, 0), oracle, runner, { seeds: { from: first.tried, count } });
      expect(first.tried + next.tried).toBe(passed.size);
    }),
    { seed: 1, numRuns: 30 },
  ));

it('a failure of processes is tried with other seeds, less load, and with and without crash points', () => {
  const recorded = parseSpec({ system: 'etcd', seed: 1, faults: ['kill', 'partition'], ratePerSecond: 0 });
  const specs = Array.from({ length: 6 }, (_, which) => buildServerCandidate(recorded, recorded.schedule, which).spec);
  expect(new Set(specs.map(({ seed }) => seed)).size).toBe(6);
  expect(new Set(specs.map(({ schedule }) => schedule.some(({ asked }) => Object(asked).point))).size).toBe(2);
  for (const { ratePerSecond } of specs) expect(ratePerSecond > 0 && ratePerSecond < 400).toBe(true);
});
