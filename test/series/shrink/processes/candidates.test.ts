import { expect, it } from 'vitest';
import type { FaultRecord } from '../../../../history/trial-records.ts';
import { cutAfterAnomaly, rankSuspectFaults } from '../../../../series/repro/suspects.ts';
import { trimToFaults } from '../../../../series/schedules.ts';
import { describeFailureRate } from '../../../../series/shrink/processes/failure-rate.ts';
import { proposeEarlierEnds } from '../../../../series/shrink/steps/earlier-end.ts';
import { proposeFewerClients } from '../../../../series/shrink/steps/settings.ts';
import { describeFailingRun } from '../../../../series/shrink/steps/step.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';

const buildFault = (kind: string, atMs: number, lengthMs: number) => ({
  kind,
  at: atMs * 1e6,
  durationNs: lengthMs * 1e6,
  asked: { target: 'one', order: ['n1', 'n2', 'n3'] },
});
const schedule = [buildFault('kill', 5000, 4000), buildFault('pause', 20_000, 1000)];
const spec = parseSpec({ seed: 1, nodes: 3, clients: 12, ratePerSecond: 120, timeMs: 60_000, schedule });
const recordFaults = (faults: typeof schedule) =>
  faults.map(
    ({ kind, at, durationNs }, index) =>
      ({
        index,
        kind,
        startedAt: at,
        endedAt: at + durationNs,
        targets: ['n1'],
        facts: { summary: 'n1' },
      }) as unknown as FaultRecord,
  );

it('a candidate loses its idle time, but leaves clients time before, between and after the faults', () => {
  expect(trimToFaults(spec, schedule.toReversed())).toMatchObject({
    timeMs: 10_000,
    schedule: [buildFault('kill', 500, 4000), buildFault('pause', 7500, 1000)],
  });
});

it('an earlier end cuts off no fault', () => {
  expect(proposeEarlierEnds(describeFailingRun({ spec })).map(({ timeMs }) => timeMs)).toEqual([22_500, 31_500]);
});

it('the fewest clients are tried first, each at its old rate', () => {
  expect(proposeFewerClients(describeFailingRun({ spec }))).toMatchObject(
    [2, 3, 6].map((clients) => ({ clients, ratePerSecond: 10 * clients })),
  );
});

it('the suspects are the faults before the first anomaly, the nearest first', () => {
  const faults = [...schedule, buildFault('kill', 23_000, 1000)];
  const anomalies = [30e9, 22e9].map((at) => ({
    violation: 'liveness' as const,
    shape: 'no-progress' as const,
    facts: {},
    argument: [],
    core: [],
    culprit: null,
    confirmedBy: null,
    key: null,
    at,
  }));
  expect(rankSuspectFaults(faults, recordFaults(faults), anomalies, [])).toEqual(schedule.toReversed());
});

/** The clients began 1.25 s after the trial did. */
const delayed = recordFaults(schedule).map((record) => ({
  ...record,
  startedAt: record.startedAt + 1.25e9,
  endedAt: (record.endedAt as number) + 1.25e9,
}));

it.each([
  { anomalyEndNs: 12.25e9, faults: 1, timeMs: 12_500 },
  { anomalyEndNs: 3.25e9, faults: 0, timeMs: 3500 },
  { anomalyEndNs: 70e9, faults: 2, timeMs: 60_000 },
  { anomalyEndNs: Infinity, faults: 2, timeMs: 60_000 },
])('an anomaly at $anomalyEndNs ns leaves $faults faults, at their old times', ({ anomalyEndNs, faults, timeMs }) => {
  expect(cutAfterAnomaly(spec, delayed, anomalyEndNs)).toMatchObject({ timeMs, schedule: schedule.slice(0, faults) });
});

it('the rate counts the faults after the anomaly, and compares with the runs without faults', () => {
  const run = { faults: delayed, anomalyEndNs: 11e9 };
  const runs = { spec, same: 7, tries: 10, other: 0, wasted: 0 };
  expect(describeFailureRate(runs, { same: 1, tries: 9 }, run)).toBe(
    'Fails in 7 of 10 replays, which have 1 later fault too; without the faults in 1 of 9.',
  );
  expect(describeFailureRate(runs, { same: 0, tries: 0 }, run)).toContain('no time was left');
});
