import { expect, it } from 'vitest';
import { diagnose } from '../../diagnosis/diagnose.ts';
import { isDownAt } from '../../diagnosis/faults/periods.ts';
import { crashesNodes } from '../../nemesis/lookup.ts';
import { faultNameOf } from '../../reports/trial/faults/describe.ts';
import { describeCrashes } from '../../reports/trial/sentence/circumstances.ts';
import { createSentenceContext } from '../../reports/trial/sentence/context.ts';
import { summarizeAnomaly, summarizeVerdict } from '../../reports/trial/sentence/short-verdict.ts';
import { buildAnomalySentence, describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { anomaly, event, fault, operation, read, trialWith } from '../reports/records.ts';
import { simulateReportData } from '../reports/simulated.ts';

const WRITE = operation(2, 'write', 1);

it.each([
  ['lost', ['n1', 'n2', 'n3'].map((node) => read(12, null, node))],
  ['stale', [read(12, 1)]],
])('a %s value names the restart that ends a disk fault, and not the slow links beside it', async (_, finalReads) => {
  const data = await trialWith({
    operations: [WRITE, read(6, null), ...finalReads],
    faults: [fault('disk', 1, 5), fault('slow', 3, 9)],
    nodeEvents: [event(4, 'n1', 'exited', { asked: true }), event(4.5, 'n1', 'started')],
  });
  const text = describeTrialVerdict(data);
  expect(text).toContain('restart of n1 (part of the disk fault)');
  expect(text).not.toContain('slow');
});

it('a node that exited by itself was restarted, but not killed', async () => {
  const nodeEvents = [event(1, 'n1', 'exited', { asked: true, reason: 'it left' }), event(4, 'n1', 'started')];
  const { periods } = diagnose(await trialWith({ nodeEvents }));
  expect(periods.map(faultNameOf)).toEqual(['restart of n1 (which had exited)']);
  expect(periods).toMatchObject([{ startedAt: 4e9 }]);
});

it.each(['wipe', 'flip', 'disk', 'membership', 'chase'])('every restart under %s has one period', async (kind) => {
  const data = await simulateReportData({ seed: 2, timeMs: 12_000, ratePerSecond: 10, faults: [kind, 'kill'] });
  const crashes = diagnose(data).periods.filter(crashesNodes);
  const starts = data.nodeEvents.filter((one) => one.kind === 'started').slice(data.trial.nodes.length);
  expect(starts.length).toBeGreaterThan(0);
  for (const { node, at } of starts) {
    const own = crashes.filter((period) => isDownAt(period, node, period.restart?.wasKilled === false ? at : at - 1));
    expect(own, `${node} at ${at}`).toHaveLength(1);
  }
});

it.each([4.9, 5, 5.05, 5.1, 6])('a verdict relates a read at 5 s to a heal at %d s', async (healedAt) => {
  const operations = [WRITE, read(5, null), read(8, 1)];
  const data = await trialWith({ operations, faults: [fault('partition', 1, healedAt)] });
  expect(describeTrialVerdict(data)).toMatch(healedAt > 5 ? /ran during/ : /had ended/);
});

it.each([
  ['the same fault', [fault('kill', 1, null, { targets: ['n1', 'n3'] })]],
  ['another fault', [fault('kill', 1, null), fault('kill', 1, null, { targets: ['n3'] })]],
])('a node that exits as it restarts is named with its own crash, while %s keeps another down', async (_, faults) => {
  const exits = ['n1', 'n3'].map((node) => event(1, node, 'exited', { asked: true }));
  const data = await trialWith({ faults, nodeEvents: [...exits, event(2, 'n1', 'started')] });
  const crash = anomaly(2.1, { shape: 'crash', facts: { detail: { node: 'n1' } } });
  expect(summarizeAnomaly(data, crash).sentence).toMatch(/^While restarting, /);
  expect(buildAnomalySentence(data, crash)).toContain('after the kill of n1');
});

it('a compaction is named beside harsher faults only on a failing node', async () => {
  const data = await trialWith({ faults: [fault('compact', 1, 9), fault('pause', 2, 9)] });
  const describeOn = (node: string) => buildAnomalySentence(data, anomaly(5, { facts: { nodes: [node] } }));
  expect(describeOn('n1')).toMatch(/during the compact.* and the pause of n1/);
  expect(describeOn('n2')).toMatch(/during the pause of n1\./);
});

it('two harsher faults do not crowd out the compaction of a failing node', async () => {
  const data = await trialWith({ faults: ['pause', 'partition', 'compact'].map((kind) => fault(kind, 1, 9)) });
  expect(buildAnomalySentence(data, anomaly(5, { facts: { nodes: ['n1'] } }))).toContain('the compact');
});

it.each([
  [false, 'kill'],
  [true, 'power cut'],
])("the simulator's own crash of a failing node is named (lost power: %s)", async (lostPower, noun) => {
  const nodeEvents = [event(4, 'n1', 'exited', { code: 'crash', lostPower }), event(4.5, 'n1', 'started')];
  const data = await trialWith({ faults: [fault('partition', 1, 9)], nodeEvents });
  const describeOn = (node: string, at: number) =>
    describeCrashes(createSentenceContext(data, anomaly(at, { facts: { nodes: [node] } }))).join();
  expect(describeOn('n1', 5)).toContain(`It followed the ${noun} of n1 and its restart`);
  for (const text of [describeOn('n2', 5), describeOn('n1', 3), describeOn('n1', 8)]) expect(text).not.toContain(noun);
});

it('the headline of a leak gives both counts', async () => {
  const data = await simulateReportData({ seed: 1, bugs: ['refused-reads-leak'], faults: ['kill', 'partition'] });
  expect(summarizeVerdict(data).sentence).toMatch(/pending requests as \d+, but has \d+ to answer/);
});
