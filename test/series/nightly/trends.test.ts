import { describe, expect, it } from 'vitest';
import { NOTHING_MEASURED } from '../../../history/store/nightly-run.ts';
import {
  computeTrendPoint,
  computeTrends,
  describeRecurrence,
  findGoneFailures,
  groupFailures,
} from '../../../reports/nightly/trends.ts';
import { buildFailedItem, buildItem, buildNightlyRun, buildReplays } from './records.ts';

const stale = buildFailedItem('violation', 'stale read');
const crash = buildFailedItem('broken', 'the network ended');
const good = buildItem();

describe('the comparison with earlier nights', () => {
  it('marks a failure as new, or counts the recent nights that had it', () => {
    const earlier = [
      buildNightlyRun(1, [good]),
      buildNightlyRun(2, [stale]),
      buildNightlyRun(3, [good]),
      buildNightlyRun(4, [stale]),
    ];
    const [seen, fresh] = groupFailures(buildNightlyRun(5, [crash, stale]), earlier);
    expect(seen?.recurrence).toEqual({ nights: 4, seenOn: 2, first: '2026-11-02', last: '2026-11-04' });
    expect(describeRecurrence(seen?.recurrence as never)).toBe(
      'seen in 2 of the last 4 nightly runs, first on 2026-11-02',
    );
    expect(describeRecurrence(fresh?.recurrence as never)).toBe('new, not seen in the last 4 nightly runs');
    expect(describeRecurrence(groupFailures(buildNightlyRun(5, [stale]), [])[0]?.recurrence as never)).toMatch(
      /^new, with no earlier/,
    );
  });

  it('considers only the configured number of earlier nights', () => {
    const earlier = [
      buildNightlyRun(1, [stale]),
      buildNightlyRun(2, [good]),
      buildNightlyRun(3, [good]),
      buildNightlyRun(6, [stale]),
    ];
    const tonight = buildNightlyRun(5, [stale]);
    expect(groupFailures(tonight, [...earlier, tonight], 2)[0]?.recurrence).toMatchObject({ nights: 2, seenOn: 0 });
    expect(groupFailures(tonight, earlier, 3)[0]?.recurrence).toMatchObject({ nights: 3, seenOn: 1 });
  });

  it('counts a failure once, however many trials had it', () => {
    const [failure, ...others] = groupFailures(buildNightlyRun(5, [stale, { ...stale, id: 'trial/other' }]), []);
    expect(others).toEqual([]);
    expect(failure?.items.map(({ id }) => id)).toEqual(['trial/register/kill/s1', 'trial/other']);
  });

  it('reports a violation as gone only after its replay, and another failure if what found it has run again', () => {
    const earlier = [
      buildNightlyRun(
        1,
        [stale, crash].map((one) => ({ ...one, check: 'a' })),
      ),
    ];
    for (const other of [
      buildItem({ system: 'etcd' }),
      buildItem({ check: 'b' }),
      buildItem({ id: 'trial/set/kill/s1' }),
      crash,
    ])
      expect(findGoneFailures(buildNightlyRun(2, [other]), earlier)).toEqual([]);
    const again = buildNightlyRun(2, [buildItem({ check: 'a' })]);
    expect(findGoneFailures(again, earlier)).toMatchObject([{ fingerprint: crash.fingerprint }]);
    expect(findGoneFailures({ ...again, ...buildReplays(stale) }, earlier)).toHaveLength(2);
  });

  it('reports a failure that it did not replay as gone only if the night finished', () => {
    const earlier = [buildNightlyRun(1, [crash]), buildNightlyRun(2, [crash])];
    const tonight = buildNightlyRun(4, [good]);
    expect(findGoneFailures(tonight, earlier)).toMatchObject([
      { fingerprint: crash.fingerprint, seenOn: 2, last: '2026-11-02' },
    ]);
    for (const change of [
      { interrupted: true },
      { endedAt: null },
      { items: [buildItem({ state: 'not-run', outcome: null })] },
    ])
      expect(findGoneFailures({ ...tonight, ...change }, earlier)).toEqual([]);
  });
});

describe('the trends', () => {
  const measured = (p99Ns: number | null, operations: number) => ({ ...NOTHING_MEASURED, p99Ns, operations });
  const canary = (detectedMs: number | null, shard: number) =>
    buildItem({
      id: 'canary/no-dedupe',
      kind: 'canary',
      shard,
      measures: { ...NOTHING_MEASURED, seeds: 5, detectedMs },
    });

  it('are sums, shares and medians of what was measured', () => {
    const items = [
      buildItem({ measures: measured(3, 100) }),
      buildItem({ measures: measured(9, 10) }),
      buildItem({ measures: measured(null, 1), outcome: 'vacuous' }),
      buildItem({ measures: measured(5, 0), outcome: 'violation' }),
      buildItem({ state: 'not-run', outcome: null }),
      buildItem({ kind: 'hunt', measures: { ...measured(1000, 1000), seeds: 50 } }),
    ];
    expect(computeTrendPoint(buildNightlyRun(1, items))).toMatchObject({
      trials: 4,
      operations: 1111,
      seeds: 50,
      passRate: 3 / 6,
      p99Ns: 5,
      recoveryNs: null,
    });
  });

  it("hold each canary's slowest detection across shards, or none if a shard missed it", () => {
    const caught = computeTrendPoint(buildNightlyRun(1, [canary(10, 1), canary(30, 2), canary(20, 3)]));
    expect(caught.canaries).toEqual({ 'canary/no-dedupe': 30 });
    for (const missed of [0, 1, 2]) {
      const items = [10, 30, 20].map((ms, at) => canary(at === missed ? null : ms, at + 1));
      expect(computeTrendPoint(buildNightlyRun(1, items)).canaries).toEqual({ 'canary/no-dedupe': null });
    }
  });

  it('keep the order of the nights and leave gaps where nothing was measured', () => {
    const trends = computeTrends([
      buildNightlyRun(1, [buildItem({ measures: measured(4, 1) })]),
      buildNightlyRun(2, []),
      buildNightlyRun(3, [canary(7, 1)]),
    ]);
    const values = (name: string) => trends.find((trend) => trend.name === name)?.points.map(({ value }) => value);
    expect(values('p99 latency')).toEqual([4, null, null]);
    expect(values('pass rate')).toEqual([1, null, null]);
    expect(values('canary/no-dedupe caught after')).toEqual([null, null, 7]);
  });
});
