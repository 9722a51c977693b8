import { expect, it } from 'vitest';
import { computeAvailability } from '../../../../reports/trial/page-data/availability.ts';
import { selectNodeEvents, selectOperations } from '../../../../reports/trial/page-data/selection.ts';
import { computeChartSeries } from '../../../../reports/trial/page-data/series.ts';
import { operation, read, status, trialWith } from '../../records.ts';

it('latency percentiles are nearest ranks among the ok answers', () => {
  const answers = Array.from({ length: 30 }, (_, at) => operation(0, 'read', null, { completedAt: 30 - at }));
  expect(
    computeChartSeries([...answers, operation(0, 'read', null, { outcome: 'fail' })], [], [], 1e9).overall,
  ).toEqual({
    p50: 15,
    p95: 29,
    p99: 30,
    max: 30,
  });
});

it('the most frequent kinds of operation get their own charts, and the rest share one', () => {
  const operations = [...'abccdddeeee'].map((f) => operation(0, f, null));
  expect(computeChartSeries(operations, [], [], 1e9).kinds.map(({ f }) => f)).toEqual(['e', 'd', 'c', null]);
});

it('commit lag is measured from the highest index so far', () => {
  const committed = (at: number, node: string, commitIndex: number) => ({
    ...status(at, node, 'follower', 1),
    commitIndex,
  });
  const events = [committed(2, 'n2', 4), committed(3, 'n2', 7), committed(1, 'n1', 9)];
  expect(computeChartSeries([], [], events, 4e9).commitLag.n2?.map(([, lag]) => lag)).toEqual([5, 2]);
});

it('availability is unknown where nobody asked, and 0 while a client waits', () => {
  const operations = [read(0, 1), operation(0, 'write', 1, { outcome: 'fail' }), { ...read(2, 1), completedAt: 4.5e9 }];
  expect(computeAvailability(operations, 20e9, 0.5e9).percent.slice(0, 6)).toEqual([50, null, 0, 0, 100, null]);
});

it('a page with too many node events drops repeated statuses before distant changes', async () => {
  const repeated = Array.from({ length: 20_000 }, () => status(10, 'n1', 'leader', 1));
  const change = status(19, 'n1', 'leader', 2);
  const { shown, total } = selectNodeEvents(await trialWith({ nodeEvents: [...repeated, change] }));
  expect({ leftOut: total - shown.length, last: shown.at(-1) }).toEqual({ leftOut: 1, last: change });
});

it('a sample of whole keys has the failing one, then those nearest to the anomaly', async () => {
  const others = [1, 4, 5, 9].map((at) => operation(at, 'write', 1, { key: `at-${at}` }));
  const data = await trialWith({
    operations: [operation(0, 'write', 1), ...others.slice(0, 3), read(5.2, null), ...others.slice(3)],
  });
  expect(selectOperations(data, 3)).toMatchObject({
    shown: [{ key: 'k' }, { key: 'at-5' }, { key: 'k' }],
    keys: { shown: 2, total: 5 },
  });
});
