/** `ordeal check`, without any flag, must judge a download or an export as the trial was judged. */

import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { checkHistory } from '../../../checker/files/check-history.ts';
import { buildExportedJudging } from '../../../checker/files/exported-judging.ts';
import { judge } from '../../../checker/judge.ts';
import type { JudgeOptions } from '../../../checker/judge-options.ts';
import { readHistory } from '../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../history/formats/writers/ndjson.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { renderDownloads } from '../../../reports/trial/downloads.ts';
import { buildPageSample } from '../../../reports/trial/page-data/sample.ts';
import { selectOperations } from '../../../reports/trial/page-data/selection.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';
import { seriesLength } from '../../series-length.ts';
import { invariant, staleRead } from '../fixtures.ts';
import { simulateReportData, withOldAnswer } from '../simulated.ts';

async function checked(text: Iterable<string>, options: JudgeOptions = {}) {
  return checkHistory('file', await readHistory(Readable.from([Buffer.from([...text].join(''))])), options);
}

/** What the page's button saves if the page has room for `max` operations; null if there is no button. */
function downloadOf(data: TrialData, max?: number): Iterable<string> | null {
  const selected = selectOperations(data, max);
  const { download } = buildPageSample(data, selected);
  return download && writeNdjson(selected.shown, download.judging);
}

test.each([
  ['register', ['pass', 'violation']],
  ['kv', ['pass', 'violation']],
  ['queue', ['pass', 'violation']],
  ['counter', ['pass', 'violation']],
  ['list-append', []],
  ['bank', []],
])('a download of a %s trial keeps its verdict, whole or sampled', async (workload, expected) => {
  const sampled = new Set<string>();
  for (const seed of seriesLength({ suite: [1], nightly: [1, 2] })) {
    const passed = await simulateReportData({
      seed,
      workload,
      faults: ['partition'],
      timeMs: 1200,
      keys: 8,
      ratePerSecond: 400,
    });
    for (const data of [passed, await withOldAnswer(passed)]) {
      // A history does not show whether the faults took effect.
      const { outcome, model } = await judge(data.operations, data.verdict.judging);
      const whole = await checked(downloadOf(data) ?? []);
      expect({ outcome: whole.outcome, model: whole.model, notes: whole.notes }).toEqual({ outcome, model, notes: [] });
      for (const share of [0.9, 0.6, 0.3]) {
        const sample = downloadOf(data, share * data.operations.length);
        if (sample === null) continue;
        const part = await checked(sample);
        expect(part.outcome, `seed ${seed}, ${share}`).toBe(outcome);
        expect(part.ops).toBeLessThanOrEqual(share * data.operations.length);
        sampled.add(outcome);
      }
    }
  }
  expect([...sampled].sort()).toEqual(expected);
});

test('the sample of a failing trial has its failing key, and is a violation too', async () => {
  const { outcome, verdict } = await checked(downloadOf(await staleRead(), 1500) ?? []);
  expect({ outcome, key: verdict?.anomalies[0]?.key }).toEqual({ outcome: 'violation', key: 'k77' });
});

test('there is no download of part of one key, or of a history that a user’s model judged', async () => {
  const data = await staleRead();
  expect(downloadOf({ ...data, operations: data.operations.map((one) => ({ ...one, key: 'k77' })) }, 1500)).toBeNull();
  expect(downloadOf({ ...data, verdict: { ...data.verdict, judging: { model: 'your register' } } })).toBeNull();
  expect(renderDownloads(data).markup).toContain(
    `data-copy="npx ordeal export ${data.trial.id} &gt; history.ndjson; npx`,
  );
});

test('the page warns that a history may pass if only the nodes showed the anomaly', async () => {
  const data = await invariant();
  const ofNodes = { ...data, verdict: { ...data.verdict, anomalies: data.verdict.anomalies.slice(0, 1) } };
  expect([data, ofNodes].map((one) => renderDownloads(one).markup.includes('the history may pass'))).toEqual([
    false,
    true,
  ]);
});

/** One operation after another. */
const history = (...rows: readonly (readonly [f: string, value: Json, result: Json])[]): Operation[] =>
  rows.map(([f, value, result], index) => {
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return {
      index,
      process: index,
      f,
      key: f === 'txn' ? null : 'k',
      value,
      outcome: 'ok',
      result,
      error: null,
      node: null,
      ...times,
    };
  });

const LOST_MESSAGE = history(['send', 'a', 0], ['poll', 0, []]);
const LATE_ELEMENT = history(['add', 1, null], ['read', null, []], ['read', null, [1]]);
const STALE_LIST = history(
  ['txn', [['append', 1, 1]], [['append', 1, 1]]],
  ['txn', [['r', 1, null]], [['r', 1, []]]],
  ['txn', [['r', 1, null]], [['r', 1, [1]]]],
);

test.each<[string, Operation[], JudgeOptions, string]>([
  ['it was cut short', LOST_MESSAGE, { model: 'log', cutShort: true }, 'unknown'],
  ['its model is not the one that would be detected', LATE_ELEMENT, { model: 'set-full' }, 'pass'],
  ['the system promised less', STALE_LIST, { model: 'list-append', expect: ['serializable'] }, 'pass'],
  [
    'the register had a first value',
    history(['read', null, 7], ['write', 8, null]),
    { model: 'register', initialOfFormat: 7 },
    'pass',
  ],
])('an export says so if %s, and gets no note', async (_, operations, options, outcome) => {
  const verdict = await judge(operations, options);
  expect(verdict.outcome).toBe(outcome);
  for (const write of [writeNdjson, writeJepsenEdn]) {
    expect((await checked(write(operations))).outcome).toBe('violation');
    const exported = await checked(
      write(operations, buildExportedJudging(verdict.judging ?? { model: '' }, operations)),
    );
    expect({ outcome: exported.outcome, notes: exported.notes }).toEqual({ outcome, notes: [] });
  }
});

test('flags override what an export says, and an invalid statement is refused', async () => {
  const said = { model: 'list-append', expect: ['serializable'] };
  expect((await checked(writeNdjson(STALE_LIST, said), { expect: ['strict-serializable'] })).outcome).toBe('violation');
  expect((await checked(writeNdjson(LATE_ELEMENT, { model: 'set-full' }), { model: 'set' })).outcome).toBe('violation');
  const { outcome, error } = await checked(writeNdjson(STALE_LIST, { ...said, expect: ['fast'] }));
  expect({ outcome, error }).toEqual({
    outcome: 'broken',
    error: expect.stringContaining('ordeal/judging.expect.0 is invalid'),
  });
});
