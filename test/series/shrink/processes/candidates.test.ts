import { expect, it } from 'vitest';
import { findFaultPeriods } from '../../../../diagnosis/faults/find-periods.ts';
import type { FaultRecord } from '../../../../history/trial-records.ts';
import { cutAfterAnomaly, rankSuspectFaults } from '../../../../series/repro/suspects.ts';
import { trimToFaults } from '../../../../series/schedules.ts';
import { describeFailureRate, listScenarioSteps } from '../../../../series/shrink/processes/describe-scenario.ts';
import { proposeEarlierEnds } from '../../../../series/shrink/steps/earlier-end.ts';
import { proposeFewerClients } from '../../../../series/shrink/steps/settings.ts';
import { describeFailingRun } from '../../../../series/shrink/steps/step.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { event, fault as recordFault } from '../../../reports/records.ts';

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

it('the steps have the times of the record, and leave out the faults after the anomaly', () => {
  const run = { faults: delayed, anomalyEndNs: 11e9 };
  expect(listScenarioSteps(spec, run)).toEqual([
    '1.  0.000 s  start the nodes, and then 12 clients',
    '2.  6.250 s  kill n1 and keep it down for 4 s',
    '3. 11.000 s  the anomaly shows',
  ]);
  const runs = { spec, same: 7, tries: 10, other: 0, wasted: 0 };
  expect(describeFailureRate(runs, { same: 1, tries: 9 }, run)).toBe(
    'Fails in 7 of 10 runs, which have 1 later fault too; without the faults in 1 of 9.',
  );
  expect(describeFailureRate(runs, { same: 0, tries: 0 }, run)).toContain('no time was left');
});

it('a kill has the times at which its node was really down', () => {
  const faults = [recordFault('kill', 5, 9.2, { asked: { summary: 'n1' } })];
  const nodeEvents = [event(5.05, 'n1', 'exited', { asked: true }), event(8.05, 'n1', 'started')];
  const periods = findFaultPeriods({ faults, nodeEvents, trial: { nodes: ['n1'], world: 'processes' } });
  expect(listScenarioSteps(spec, { faults, periods, anomalyEndNs: 9.5e9 })[1]).toBe(
    '2. 5.050 s  kill n1 and keep it down for 3 s',
  );
});

it('of many faults, the steps spell out those nearest to the anomaly', () => {
  const many = Array.from({ length: 9 }, (_, index) => buildFault('pause', 1000 * (index + 1), 250));
  const steps = listScenarioSteps({ ...spec, schedule: many }, { faults: recordFaults(many), anomalyEndNs: 9.5e9 });
  expect([steps[1], steps[2], steps.at(-2)]).toEqual([
    '2. 1.000 s  4 earlier faults, which the timeline shows',
    '3. 5.000 s  pause n1 for 250 ms',
    '7. 9.000 s  pause n1 for 250 ms',
  ]);
});

it('a step tells the restart at the end of a disk fault', () => {
  const faults = [recordFault('disk', 5, 9.2, { asked: { summary: 'disk of n1 full' } })];
  const nodeEvents = [event(9, 'n1', 'exited', { asked: true }), event(9.1, 'n1', 'started')];
  const periods = findFaultPeriods({ faults, nodeEvents, trial: { nodes: ['n1'], world: 'processes' } });
  const disk = { ...spec, schedule: [{ ...schedule[0]!, kind: 'disk' }] };
  expect(listScenarioSteps(disk, { faults, periods, anomalyEndNs: 10e9 })[1]).toContain(
    '(disk of n1 full), after which Ordeal kills and restarts n1',
  );
});
