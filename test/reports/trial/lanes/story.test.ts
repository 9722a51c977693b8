import { expect, test } from 'vitest';
import { renderTimelineSvg } from '../../../../reports/static-timeline/picture.ts';
import { buildStory } from '../../../../reports/trial/lanes/story.ts';
import { renderLossHistogram } from '../../../../reports/trial/loss/histogram.ts';
import { selectIoEntries } from '../../../../reports/trial/page-data/io-entries.ts';
import { createSentenceContext } from '../../../../reports/trial/sentence/context.ts';
import type { TrialData } from '../../../../reports/trial/trial-data.ts';
import { anomaly, event, fault, operation, read, status, textOf, trialWith } from '../../records.ts';
import { buildSequentialTrial } from '../../small-trial.ts';

const storyOf = (data: TrialData, shown = data.verdict.anomalies[0]!) => buildStory(createSentenceContext(data, shown));
const operations = [operation(2, 'write', 1), read(9, null, 'n2')];

test('the picture runs from the write to the read, with the faults, roles and restarts on their nodes', async () => {
  const story = storyOf(
    await trialWith({
      operations,
      faults: [
        fault('power', 3, 5, { asked: { drawn: { holdNs: 1e9 } } }),
        fault('partition', 8, 10, { effect: { blockedLinks: ['n1>n2', 'n2>n1', 'n3>n2', 'n2>n3'] } }),
      ],
      nodeEvents: [
        status(0, 'n1', 'leader', 1),
        event(4, 'n1', 'exited'),
        event(5, 'n1', 'started'),
        status(6, 'n2', 'leader', 2),
      ],
    }),
  );
  const times = story.times as number[];
  expect([Math.min(...times), Math.max(...times)]).toEqual([2e9, 9.1e9]);
  expect(story.lanes).toMatchObject([
    {
      name: 'n1',
      marks: [{ label: 'write 1', isWrong: false }],
      shades: [{ label: 'syncs stalled' }, { label: 'power cut' }],
      restarts: [5e9],
    },
    { name: 'n2', marks: [{ label: 'read → nothing', isWrong: true }], shades: [{ label: 'cut off from n1 and n3' }] },
  ]);
  expect(textOf(renderTimelineSvg(story, 1000))).toMatch(/Sync stall of n1.*down.*restarted.*leader, term 2/);
});

test('a kill is drawn on its node even if the trial ended before the fault did', async () => {
  const nodeEvents = [event(4.5, 'n1', 'exited'), event(5, 'n1', 'started')];
  const data = await trialWith({ nodeEvents, faults: [fault('kill', 4.5, null, { bit: false })] });
  expect(storyOf(data, anomaly(5)).lanes.at(-1)?.shades).toMatchObject([{ label: 'killed' }]);
});

test('operations without a node get the lanes of their clients', async () => {
  const { lanes } = storyOf(await trialWith({ operations: operations.map((one) => ({ ...one, node: null })) }));
  expect(lanes.map(({ name }) => name)).toEqual(['client 0', 'client 1']);
});

test.each([
  { shape: 'invariant', facts: { invariant: 'leader completeness', nodes: ['n3', 'n1'] }, mark: { lane: 'n3' } },
  { shape: 'crash', facts: { detail: { node: 'n2' } }, mark: { lane: 'n2', from: 5e9, to: 5e9 } },
  { shape: 'no-progress', facts: { healedAt: 5e9, waitedNs: 3e9 }, mark: { lane: 'system', from: 5e9, to: 8e9 } },
] as const)('a finding of the kind $shape is marked where and when it was seen', async ({ shape, facts, mark }) => {
  expect(storyOf(await trialWith({}), anomaly(5, { shape, facts })).lanes).toMatchObject([{ marks: [mark] }]);
});

test('endless elections are drawn as one stretch', async () => {
  const nodeEvents = Array.from({ length: 500 }, (_, term) => status(4 + term / 500, 'n1', 'candidate', term + 1));
  const picture = renderTimelineSvg(storyOf(await trialWith({ nodeEvents }), anomaly(5)), 1000);
  expect(textOf(picture)).toMatch(/\d+ changes: /);
  expect(picture?.markup.length).toBeLessThan(5000);
});

test.each([
  [9, false],
  [10, true],
])('%i losses get a histogram: %s', async (count, isDrawn) => {
  const adds = Array.from({ length: count }, (_, element): ['add', number] => ['add', element]);
  const data = await buildSequentialTrial({ model: 'set' }, ...adds, ['read', null, []]);
  expect(renderLossHistogram(data, data.verdict.anomalies[0]!) !== null).toBe(isDrawn);
});

test('of too many I/O events, the page keeps those around each operation of the proof', async () => {
  const events = Array.from(
    { length: 10_000 },
    (_, ms) => ({ number: ms + 1, at: ms * 1e6, node: 'n1', kind: 'sync', file: 'wal', end: null }) as const,
  );
  const { entries, isComplete } = selectIoEntries(
    await trialWith({ operations, io: { events, total: events.length } }),
  );
  expect({ isComplete, seconds: new Set(entries.map(({ at }) => Math.floor(at / 1e9))) }).toEqual({
    isComplete: false,
    seconds: new Set([1, 2, 8, 9]),
  });
});
