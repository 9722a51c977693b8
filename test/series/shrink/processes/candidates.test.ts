import { expect, it } from 'vitest';
import { findFaultPeriods } from '../../../../diagnosis/faults/find-periods.ts';
import type { FaultRecord } from '../../../../history/trial-records.ts';
import { rankSuspectFaults } from '../../../../series/repro/suspects.ts';
import { trimToFaults } from '../../../../series/schedules.ts';
import { describeShrunkScenario } from '../../../../series/shrink/processes/describe-scenario.ts';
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

it('a scenario tells its steps, and how often it fails with and without them', () => {
  const runs = { spec, same: 7, tries: 10, other: 0, wasted: 0 };
  expect(describeShrunkScenario(runs, { ...runs, same: 1, tries: 9 }, recordFaults(schedule))).toBe(
    'At 5 s, kill n1 and keep it down for 4 s. At 20 s, pause n1 for 1 s. Fails in 7 of 10 runs; without the faults in 1 of 9.',
  );
  expect(describeShrunkScenario(runs, { ...runs, tries: 0 }, [])).toContain('no time was left');
});

it('a scenario tells the restart at the end of a disk fault', () => {
  const faults = [recordFault('disk', 5, 9.2, { asked: { summary: 'disk of n1 full' } })];
  const nodeEvents = [event(9, 'n1', 'exited', { asked: true }), event(9.1, 'n1', 'started')];
  const periods = findFaultPeriods({ faults, nodeEvents, trial: { nodes: ['n1'], world: 'processes' } });
  const runs = {
    spec: { ...spec, schedule: [{ ...schedule[0]!, kind: 'disk' }] },
    same: 1,
    tries: 1,
    other: 0,
    wasted: 0,
  };
  expect(describeShrunkScenario(runs, null, faults, periods)).toContain(
    '(disk of n1 full), after which Ordeal kills and restarts n1.',
  );
});
