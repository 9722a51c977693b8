import { describe, expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../../../diagnosis/diagnose.ts';
import { findInterveningFaults } from '../../../../diagnosis/faults/intervening.ts';
import { chooseTimeScale } from '../../../../reports/times.ts';
import { describeAnomalyCrashPoint } from '../../../../reports/trial/faults/crash-points.ts';
import { selectFaultsToDraw } from '../../../../reports/trial/faults/selection.ts';
import { renderFaultTable } from '../../../../reports/trial/faults/table.ts';
import { computeChartSeries } from '../../../../reports/trial/page-data/series.ts';
import { createSentenceContext } from '../../../../reports/trial/sentence/context.ts';
import { describePowerLoss } from '../../../../reports/trial/sentence/power-loss.ts';
import { describeSituation } from '../../../../reports/trial/sentence/situation.ts';
import { anomaly, event, fault, operation, read, textOf, trialWith } from '../../records.ts';

it('a kill is timed by the exits of its own targets, after any hang of their disks', async () => {
  const exits = [
    event(0, 'n1', 'exited'),
    event(3, 'n1', 'exited'),
    event(4, 'n2', 'exited'),
    event(5, 'n3', 'exited'),
    event(9, 'n1', 'exited'),
  ];
  const timesWith = async (holdNs: number, disksHung: boolean) => {
    const kill = fault('kill', 1, 6, { targets: ['n1', 'n2'], asked: { drawn: { holdNs }, disksHung } });
    const data = await trialWith({ faults: [kill], nodeEvents: exits });
    return findInterveningFaults(data, operation(2, 'write', 1), read(8, null)).map(({ at }) => at);
  };
  expect(await timesWith(2e9, true)).toEqual([4e9]);
  expect(await timesWith(2e9, false)).toEqual([]);
  expect(await timesWith(2.5e9, true)).toEqual([]);
});

it('a pause ends when its node is killed', async () => {
  const data = await trialWith({
    faults: [fault('pause', 1, 9)],
    nodeEvents: [event(2, 'n1', 'paused'), event(3, 'n1', 'exited')],
  });
  expect(diagnose(data).periods).toMatchObject([{ startedAt: 2e9, endedAt: 3e9 }]);
});

it('sentences and pictures prefer the latest faults that took effect', async () => {
  const data = await trialWith({ faults: [1, 2, 3, 4, 5].map((at) => fault('clock', at, at + 0.5, { bit: at < 5 })) });
  const startsOf = ({ faults }: { faults: readonly { startedAt: number }[] }) =>
    faults.map(({ startedAt }) => startedAt / 1e9);
  const rank = (...args: Parameters<typeof anomaly>) =>
    diagnoseAnomaly(data, anomaly(...args)).faults.map(({ period, reason }) => `${period.startedAt / 1e9} ${reason}`);
  expect(rank(9, { facts: { healedAt: 6e9 } })).toEqual(['3 before-recovery', '4 before-recovery']);
  expect([0.9, 3.5, 3.9, 5.2, 9].map((at) => rank(at).join())).toEqual([
    '',
    '3 active',
    '3 ended',
    '4 ended',
    '4 ended',
  ]);
  const drawn = selectFaultsToDraw(data, anomaly(6), 0, 6e9);
  expect(startsOf(drawn)).toEqual([2, 3, 4]);
  expect(drawn.note).toContain('2 other faults');
  expect(startsOf(selectFaultsToDraw(data, anomaly(6), 2e9, 6e9))).toEqual([2, 3, 4, 5]);
});

it('a crash belongs to a restart only until its node serves', async () => {
  const data = await trialWith({
    faults: [fault('kill', 1, 9, { effect: { whileItLasted: { restarted: [{ served: true }, { served: false }] } } })],
    nodeEvents: [event(2, 'n1', 'started'), event(4, 'n1', 'serving')],
  });
  const crashAt = (at: number) => anomaly(at, { shape: 'crash', facts: { detail: { node: 'n1' } } });
  expect(diagnoseAnomaly(data, crashAt(3)).faults[0]?.reason).toBe('failed-restart');
  expect(diagnoseAnomaly(data, crashAt(5)).faults[0]?.reason).toBe('active');
});

describe('among several power cuts', () => {
  const write = operation(2, 'write', 1);
  const operations = [write, read(8, null)];
  const cutAt = (at: number, targets = ['n1']) =>
    fault('power', at, at + 0.5, {
      targets,
      asked: { struckAt: at * 1e9, crashPoint: { node: 'n1', call: 'sync' } },
      effect: targets.map((node) => ({ node, at: at * 1e9, lost: { directoryChanges: 1 } })),
    });
  const faults = [1, 3, 5, 9].map((at) => cutAt(at));

  it('a lost write is tied to the first after it, and another anomaly to the last before it', async () => {
    const finalReads = ['n1', 'n2'].map((node) => read(12, null, node));
    const data = await trialWith({ operations: [...operations, ...finalReads], faults });
    expect(describePowerLoss(data)[0]).toContain('at 3.000 s');
    expect(describeAnomalyCrashPoint(data, data.verdict.anomalies[0]!)[0]).toMatch(/^At 3.000 s/);
    const other = anomaly(8, { facts: { nodes: ['n1'] } });
    expect(describePowerLoss(await trialWith({ operations, faults, verdict: { anomalies: [other] } }))[0]).toContain(
      'at 5.000 s',
    );
    expect(describeAnomalyCrashPoint(data, other).at(-1)).toContain('At 5.000 s');
  });

  it('a cut of all nodes is the likelier cause', async () => {
    const data = await trialWith({ operations, faults: [cutAt(3), cutAt(5, ['n1', 'n2', 'n3'])] });
    expect(describePowerLoss(data)[0]).toContain('at 5.000 s');
  });
});

it('the situation tells only effective faults that met the write or the read', async () => {
  const unrelated = [
    fault('kill', 0, 1),
    fault('kill', 6, 7),
    fault('kill', 3, 4, { bit: false }),
    fault('kill', 3, 4, { targets: ['n3'] }),
    fault('pause', 3, 4),
    fault('pause', 1, 9, { targets: ['n3'] }),
    fault('partition', 5.05, 6),
  ];
  const effect = { whileItLasted: { restarted: [{ served: true }, { served: false }] } };
  const data = await trialWith({
    operations: [operation(2, 'write', 1), read(5, null)],
    faults: [...unrelated, fault('kill', 3, 4, { targets: ['n1', 'n2'], effect }), fault('pause', 4.5, 5.05)],
  });
  expect(describeSituation(createSentenceContext(data, data.verdict.anomalies[0]!), chooseTimeScale(20e9))).toEqual([
    'n1 and n2 were killed after the write was acknowledged (acknowledged at 2.100 s, kill at 3.000 s).',
    'n1, which answered the read, was paused from 4.500 to 5.050 s.',
  ]);
});

it('the table has one row for a fault of several periods', async () => {
  const data = await trialWith({
    faults: [fault('kill', 1, 9, { targets: ['n1', 'n2'] })],
    nodeEvents: [event(1, 'n1', 'exited'), event(2, 'n2', 'exited')],
  });
  const series = {
    ...computeChartSeries([], [], [], 20e9),
    recoveries: [{ fault: 0, recoveredAfterNs: 0 }],
  };
  expect(textOf(renderFaultTable(data, series))).toMatch(/kill of n1; kill of n2 [^✓]*✓ yes [^✓]* at once/);
});
