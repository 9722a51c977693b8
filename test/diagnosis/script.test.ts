import { expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { Coverage } from '../../checker/verdict.ts';
import { countScript, listScript } from '../../diagnosis/script.ts';
import type { Operation } from '../../history/operation.ts';
import { formatFaultSteps, formatScriptSteps } from '../../reports/trial/script-steps.ts';
import type { TrialData } from '../../reports/trial/trial-data.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { listSupportedWorkloads } from '../../trial/spec/supported.ts';
import { event, fault, operation, read, trialWith } from '../reports/records.ts';
import { simulateReportData, withOldAnswer } from '../reports/simulated.ts';
import { seriesLength } from '../series-length.ts';

/** Takes some calls for the script, so that all others stand for those that Ordeal adds. */
function withScript(data: TrialData, firstScripted: number, ran: number): TrialData {
  return { ...data, verdict: { ...data.verdict, coverage: { load: { firstScripted, ran } } as Coverage } };
}

const listIndexes = (data: TrialData) => listScript(data)?.calls.map(({ index }) => index);

it.each(listSupportedWorkloads(systemOf(parseSpec({ seed: 1 }))))(
  'the listed calls of %s show the anomaly, explain every other answer, and match the counts',
  async (workload) => {
    for (let seed = 1; seed <= seriesLength({ suite: 1, nightly: 20 }); seed++) {
      const correct = await simulateReportData({
        seed,
        workload,
        keys: 3,
        timeMs: 400,
        ratePerSecond: 200,
        faults: [],
      });
      const findAnomalies = async ({ operations, verdict }: TrialData, indexes: readonly number[] = []) => {
        const calls = operations.filter(({ index }) => indexes.includes(index));
        const renumbered = calls.map((call, index) => ({ ...call, index }));
        // Only a proof brings the final reads with it.
        const cutShort = verdict.anomalies.length === 0;
        return (await judge(renumbered, { ...correct.verdict.judging, ...(cutShort && { cutShort }) })).anomalies;
      };
      for (const data of [correct, await withOldAnswer(correct)])
        for (let first = 0; first < data.operations.length; first += 19) {
          const scripted = withScript(data, first, 2);
          const indexes = listIndexes(scripted);
          expect(await findAnomalies(correct, indexes)).toEqual([]);
          expect((await findAnomalies(data, indexes)).length > 0).toBe(data.verdict.anomalies.length > 0);
          const clients = formatScriptSteps(scripted).flatMap((step) => step.match(/client \d+ to/) ?? []);
          expect(countScript(scripted)).toMatchObject({ operations: clients.length, clients: new Set(clients).size });
        }
    }
  },
);

it('lists the changes of other keys only if a returned revision counts them', async () => {
  const listWith = async (...results: Operation['result'][]) => {
    const writes = ['a', 'a', 'k', 'a'].map((key, at) =>
      operation(at, 'write', 10 + at, { key, result: results[at] ?? null }),
    );
    return listIndexes(withScript(await trialWith({ operations: [...writes, read(5, 12)] }), 2, 1));
  };
  expect(await listWith(1, 2, 3, 4)).toEqual([0, 1, 2]);
  expect(await listWith(1, 2, 1, 3)).toEqual([2]);
  expect(await listWith(10, 11, 12, 13)).toEqual([2]);
  expect(await listWith()).toEqual([2]);
});

it('ends at the wrong answer, and leaves out the changes of other keys, even lost ones', async () => {
  const preflight = [0, 1].map((at) => operation(at, 'write', at, { key: 'a' }));
  const reads = ['k', 'a'].flatMap((key) => ['n1', 'n2', 'n3'].map((node) => ({ ...read(15, null, node), key })));
  const operations = [...preflight, operation(11, 'write', 1), operation(14, 'write', 7, { key: 'b' }), ...reads];
  const nodeEvents = ['n1', 'n2', 'n3'].flatMap((node) => [event(12, node, 'exited'), event(13, node, 'started')]);
  const data = withScript(await trialWith({ operations, nodeEvents }), preflight.length, 1);
  const steps = formatScriptSteps(data);
  expect(steps.at(-1)).toMatch(/^4\. .*read\("k"\) returns nothing.*← wrong$/);
  expect(steps.join('\n')).not.toMatch(/"[ab]"/);
  expect(countScript(data)).toMatchObject({ operations: 2, keys: 1 });
});

it('lists the earlier changes of a workload without keys', async () => {
  const operations = [operation(1, 'add', 1), read(2, [1]), read(3, [1])].map((call) => ({ ...call, key: null }));
  expect(listIndexes(withScript(await trialWith({ operations }, 'set'), 2, 1))).toEqual([0, 2]);
});

it('neither lists nor counts a kill of a node that was down, or a fault after the last answer', async () => {
  const trial = await trialWith({
    operations: [operation(1, 'write', 1), read(8, null)],
    faults: [fault('kill', 2, 6, { asked: { struckAt: 4e9 } }), fault('power', 3, 5), fault('partition', 9, 10)],
    nodeEvents: [event(3, 'n1', 'exited'), event(5, 'n1', 'started')],
  });
  const data = withScript(trial, 0, 1);
  expect(formatScriptSteps(data).slice(2, -1)).toEqual(['3. 3.000 s  cut the power of n1', '4. 5.000 s  restart n1']);
  expect(countScript(data)).toEqual({ operations: 2, added: 1, faults: 1, clients: 2, keys: 1 });
});

it('an abridged script keeps its faults, and counts the calls that it leaves out', async () => {
  const writes = Array.from({ length: 60 }, (_, index) => operation(1 + index / 4, 'write', index));
  const trial = await trialWith({
    operations: [...writes, read(18, null)],
    faults: [fault('power', 3.2, 5.2)],
    nodeEvents: [event(3.2, 'n1', 'exited'), event(5.2, 'n1', 'started')],
  });
  const data = withScript(trial, 0, 61);
  const lines = formatScriptSteps(data, 25);
  expect(lines.join('\n')).toMatch(/start .*\n… 9 more steps\n.*cut the power of n1\n… 8 more steps\n.*restart n1\n/);
  expect(lines).toHaveLength(25);
  const counts = lines.map((line) => Number(/^… (\d+)/.exec(line)?.[1] ?? 1));
  expect(counts.reduce((sum, count) => sum + count)).toBe(formatScriptSteps(data).length);
});

it('an abridged script keeps the write that was lost', async () => {
  const others = Array.from({ length: 60 }, (_, index) => ({
    ...operation(3 + index / 4, 'write', index),
    key: 'other',
  }));
  const operations = [
    ...others.slice(0, 5).map((one) => ({ ...one, invokedAt: 0, completedAt: 1 })),
    operation(1, 'write', 77),
    ...others,
    read(20, null),
  ];
  const lines = formatScriptSteps(withScript(await trialWith({ operations }), 0, operations.length), 25);
  expect(lines.join('\n')).toMatch(/more steps\n.*write\(.*77\) succeeds\n… \d+ more steps/);
});

it('the steps of a trial without a script tell when its node was really down, and end at the anomaly', async () => {
  const data = await trialWith({
    operations: [operation(1, 'write', 1), read(11, null)],
    faults: [fault('kill', 5, 9.2), fault('pause', 15, 16)],
    nodeEvents: [event(5.05, 'n1', 'exited', { asked: true }), event(8.05, 'n1', 'started')],
  });
  expect(formatFaultSteps(data).slice(1)).toEqual([
    '2.  5.050 s  kill n1',
    '3.  8.050 s  restart n1',
    expect.stringMatching(/^4\. 11\.\d+ s {2}the anomaly shows$/),
  ]);
});

it('a trial without a script has no steps if no fault came before the anomaly', async () => {
  const operations = [operation(1, 'write', 1), read(11, null)];
  expect(formatFaultSteps(await trialWith({ operations, faults: [fault('pause', 15, 16)] }))).toEqual([]);
});

it('of many faults, the steps spell out those nearest to the anomaly', async () => {
  const faults = Array.from({ length: 15 }, (_, index) => fault('pause', index + 2, index + 2.25));
  const steps = formatFaultSteps(await trialWith({ operations: [operation(1, 'write', 1), read(18, null)], faults }));
  expect([steps[1], steps.at(-3)]).toEqual(['… 18 more steps', '30. 16.000 s  pause n1']);
});

it('the steps tell the restart at the end of a disk fault, and the kill after the final reads', async () => {
  const data = await trialWith({
    operations: [operation(1, 'write', 1), read(15, null)],
    faults: [
      fault('disk', 5, 9.2, { asked: { summary: 'full' } }),
      fault('kill', 12, 13, { asked: { isFinal: true } }),
    ],
    nodeEvents: [9, 12].flatMap((at) => [event(at, 'n1', 'exited', { asked: true }), event(at + 0.1, 'n1', 'started')]),
  });
  expect(formatFaultSteps(data).join('\n')).toMatch(/kill n1 \(part of the disk fault\).*12\.000 s {2}kill n1\n/s);
});
