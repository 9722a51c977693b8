import { describe, expect, it } from 'vitest';
import { parseFault } from '../../../../history/fault-record.ts';
import { because } from '../../../../history/reasons/reason.ts';
import type { TrialOutcome } from '../../../../history/trial-records.ts';
import type { ScheduledFault } from '../../../../nemesis/scheduling/schedule.ts';
import { chance, draws } from '../../../../runtime/draw.ts';
import { describeFailureRate } from '../../../../series/shrink/processes/failure-rate.ts';
import { searchSmallerTrial } from '../../../../series/shrink/processes/search.ts';
import { sizeOf } from '../../../../series/shrink/size.ts';
import { summarizeWithoutVerdict } from '../../../../series/summary.ts';
import { mayHaveFinalFaults } from '../../../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../../../trial/spec/schema.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { createScriptedRunner } from '../../scripted-results.ts';

const oracle = { violation: 'linearizability', invariant: null } as const;
const original = (seed: number) =>
  parseSpec({ seed, timeMs: 30_000, faults: ['partition', 'kill', 'pause'], faultTimeMs: [3000, 4000] });
const has = ({ schedule }: CompleteSpec, kind: string, ms = 0) =>
  schedule.some((fault) => fault.kind === kind && fault.durationNs >= ms * 1e6);

/** Shrinks against a stand-in for real trials, whose chance of failing is known. */
function shrink(
  seed: number,
  failsPercent: (spec: CompleteSpec) => number,
  otherwise: TrialOutcome = 'pass',
  first = original(seed),
  { before = first.schedule.length, signal }: { before?: number; signal?: AbortSignal } = {},
) {
  let runs = 0;
  const run = (spec: CompleteSpec) => {
    const fails = chance(draws(seed, 'fails')(runs++), failsPercent(spec) * 10_000);
    return {
      ...summarizeWithoutVerdict(spec, fails ? 'violation' : otherwise, because('other', { cause: 'why' })),
      oracle: fails ? oracle : null,
      overloaded: false,
    };
  };
  const suspects = first.schedule.slice(0, before);
  return searchSmallerTrial(
    { spec: first, cut: { ...first, schedule: suspects }, suspects },
    {
      signal,
      runner: Object.assign(createScriptedRunner(run), { capacity: () => 8 }),
      oracle,
      budgetMs: 600_000,
    },
  );
}

const seeds = Array.from({ length: 20 }, (_, at) => at);

describe('shrinking on processes', () => {
  it('finds the one fault, its length and the clients that a certain failure needs', async () => {
    const { smallest, control } = await shrink(1, (spec) =>
      has(spec, 'partition', 1000) && spec.clients >= 5 ? 100 : 0,
    );
    expect(smallest).toMatchObject({ spec: { faults: ['partition'], clients: 5 }, same: 10, tries: 10 });
    const [{ kind, durationNs }] = smallest!.spec.schedule as [ScheduledFault];
    const record = parseFault({
      index: 0,
      kind,
      targets: ['n1'],
      startedAt: 0,
      endedAt: 1e9,
      asked: { summary: '' },
      effect: null,
      bit: true,
    });
    expect(smallest?.spec.schedule).toHaveLength(1);
    expect(durationNs).toBeLessThanOrEqual(1.3e9);
    const run = { faults: [record], anomalyEndNs: 2e9 };
    expect(describeFailureRate(smallest!, control, run)).toBe('Fails in 10 of 10 replays; without the cut in 0 of 10.');
  });

  it('names the kill after the final reads, if a failure needs only that', async () => {
    const first = parseSpec({ ...original(1), shapes: { bulkKeys: 40 }, examineReplicas: { restart: true } });
    const { smallest, control } = await shrink(1, (spec) => (mayHaveFinalFaults(spec) ? 100 : 0), 'pass', first);
    const kill = { index: 0, kind: 'kill', targets: ['n1'], startedAt: 0, endedAt: 1, effect: null, bit: true };
    const record = parseFault({ ...kill, asked: { isFinal: true } });
    const run = { faults: [record], anomalyEndNs: 2e9 };
    expect(describeFailureRate(smallest!, control, run)).toBe(
      'Fails in 10 of 10 replays; without the kill in 0 of 10.',
    );
    expect(sizeOf(smallest!.spec, smallest!.failed!).faults).toBe(1);
  });

  it('mostly finds both faults of a failure that recurs in one run of three', async () => {
    const results = await Promise.all(
      seeds.map((seed) => shrink(seed, (spec) => (has(spec, 'kill') && has(spec, 'pause') ? 33 : 0))),
    );
    expect(results.filter(({ smallest }) => smallest?.spec.schedule.length === 2).length).toBeGreaterThan(15);
  });

  it('does not trade a reliable failure for a smaller one that is rare', async () => {
    for (const seed of seeds)
      expect((await shrink(seed, (spec) => (has(spec, 'kill') ? 95 : 3))).smallest?.spec.faults).toEqual(['kill']);
  });

  it('first drops what came after the anomaly, which is the result if it gets no further', async () => {
    const stop = new AbortController();
    const sizes: number[] = [];
    const failsPercent = ({ schedule }: CompleteSpec) => {
      sizes.push(schedule.length);
      if (schedule.length !== 3) stop.abort();
      return 100;
    };
    const { smallest } = await shrink(1, failsPercent, 'pass', original(1), { before: 3, signal: stop.signal });
    expect(original(1).schedule.length).toBeGreaterThan(3);
    expect({ first: sizes[0], result: smallest?.spec.schedule.length }).toEqual({ first: 3, result: 3 });
  });

  it('drops whole kinds of fault before single faults', async () => {
    const pauses = original(1).schedule.filter(({ kind }) => kind === 'pause').length;
    const failed: number[] = [];
    await shrink(1, (spec) => {
      if (has(spec, 'pause') && spec.faults.length === 1) failed.push(spec.schedule.length);
      return has(spec, 'pause') ? 100 : 0;
    });
    expect(pauses).toBeGreaterThan(1);
    expect([failed[0], failed.at(-1)]).toEqual([pauses, 1]);
  });

  it('has no result if the failure needs all its faults, clients and time', async () => {
    const { schedule, clients, timeMs } = original(1);
    const result = await shrink(1, (spec) =>
      spec.schedule.length === schedule.length && spec.clients === clients && spec.timeMs === timeMs ? 100 : 0,
    );
    expect(result).toMatchObject({ smallest: null, recurred: true, minimal: true });
  });

  it('tells a failure that is gone from runs that prove nothing', async () => {
    expect(await shrink(1, () => 0)).toMatchObject({ smallest: null, recurred: false, problem: null });
    for (const outcome of ['broken', 'unknown', 'vacuous'] as const)
      expect(await shrink(1, () => 0, outcome)).toMatchObject({ smallest: null, tried: 0, problem: 'why' });
  });
});
