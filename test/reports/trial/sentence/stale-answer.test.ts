import { inflateRawSync } from 'node:zlib';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Anomaly } from '../../../../checker/verdict.ts';
import { diagnoseAnomaly } from '../../../../diagnosis/diagnose.ts';
import { parseStaleAnswer } from '../../../../diagnosis/stale-answer.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { renderCore } from '../../../../reports/trial/core/standalone.ts';
import { explainStaleAnswer } from '../../../../reports/trial/explanation.ts';
import type { PageRecord } from '../../../../reports/trial/page-data/page-data.ts';
import { renderReport } from '../../../../reports/trial/report.ts';
import { anomalyTitleOf, buildAnomalySentence } from '../../../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../../../reports/trial/trial-data.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';
import { MS } from '../../cluster-model.ts';
import { staleRead, withVerdict } from '../../fixtures.ts';

/** The data embedded for the page's script. */
function recordIn(page: string): PageRecord {
  const packed = /id="page-record">([^<]*)</.exec(page)?.[1] ?? '';
  return JSON.parse(inflateRawSync(Buffer.from(packed, 'base64')).toString()) as PageRecord;
}

/** The fixtures' stale read as the simulator detects it: inside n2, before the response reaches the client. */
describe('a stale response detected inside a node', () => {
  let data: TrialData;
  let read: Operation;
  let write: Operation;
  beforeAll(async () => {
    const whole = await staleRead();
    const [anomaly] = whole.verdict.anomalies;
    const found = (f: string, value: Json): Operation =>
      whole.operations.find((one) => anomaly?.core.includes(one.index) && one.f === f && one.value === value) as never;
    write = found('write', 15);
    read = whole.operations.find(({ index }) => index === anomaly?.culprit) as Operation;
    const cut = { ...read, outcome: 'info' as const, result: null, completedAt: null, node: 'n5' };
    data = { ...whole, operations: whole.operations.map((one) => (one === read ? cut : one)) };
  });

  const seen = (facts: { readonly [name: string]: Json }): Anomaly => ({
    violation: 'invariant',
    shape: 'invariant',
    key: null,
    core: [],
    confirmedBy: null,
    culprit: null,
    at: 8412 * MS,
    argument: [
      {
        text: 'n2 answered a read from its state at index 40, but 43 was committed before it was asked',
        operations: [],
      },
    ],
    facts: {
      appliedIndex: 40,
      committedBefore: 43,
      role: 'leader',
      term: 4,
      key: 'k77',
      answer: 12,
      invariant: 'current reads',
      summary: 'n2 answered a read from its state at index 40, but 43 was committed before it was asked',
      nodes: ['n2'],
      event: 9000,
      ...facts,
    },
  });
  const PUT = {
    wouldBe: 15,
    missed: 1,
    change: { f: 'put', key: 'k77', value: 15 },
    changeIndex: 42,
    changeBy: 'n1',
    changeTerm: 5,
  };
  const told = (anomaly: Anomaly, of: TrialData = data): string =>
    buildAnomalySentence(withVerdict(of, { ...of.verdict, anomalies: [anomaly] }), anomaly);

  test('is described like any stale read: reader, value, time, node, and the acknowledged write', async () => {
    const anomaly = seen({ ...PUT, operation: read.index });
    const fromHistory = await staleRead();
    expect(told(anomaly)).toBe(buildAnomalySentence(fromHistory, fromHistory.verdict.anomalies[0] as Anomaly));
    const page = renderReport(withVerdict(data, { ...data.verdict, anomalies: [anomaly] }));
    for (const part of [
      'Entry 42 of the log is client 1&#39;s write of 15 to k77; n1 committed it first, in term 5.',
      'With that entry applied, n2 would have answered 15.',
      'before client 3 received the answer',
      'cut off from n1, n3, n4 and n5',
      'The simulator saw this inside the nodes',
    ])
      expect(page.includes(part) || page.includes(part.replace('&#39;', "'")), part).toBe(true);
  });

  test('points the timeline to its read and key, and gives the same steps as text', () => {
    const anomaly = seen({ ...PUT, operation: read.index });
    const judged = withVerdict(data, { ...data.verdict, anomalies: [anomaly] });
    expect(recordIn(renderReport(judged)).anomalies).toMatchObject([
      { key: 'k77', culprit: read.index, core: [write.index, read.index] },
    ]);
    expect(renderCore(judged, 'md')).toContain('3. With that entry applied, n2 would have answered 15.');
    expect(renderCore(judged, 'svg')).toContain('class="core lanes"');
  });

  test('is not a client-visible stale read if no client had seen the new value', () => {
    const operations = data.operations.map((one) =>
      one.index === write.index ? { ...one, outcome: 'info' as const, completedAt: null } : one,
    );
    const anomaly = seen({ ...PUT, operation: read.index });
    expect(told(anomaly, { ...data, operations })).toContain(
      "returned 12, although client 1's write of 15 (n1, leader, term 5) had been committed before n2 was asked",
    );
    const stale = parseStaleAnswer({ ...data, operations }, seen({ ...PUT, operation: read.index }));
    expect(stale === null ? '' : explainStaleAnswer(stale)).toContain('so clients could not notice');
  });

  test('is called right by luck if the missing entries do not change the key', () => {
    const anomaly = seen({ wouldBe: 12, missed: 0, operation: read.index });
    expect(anomalyTitleOf(data, anomaly)).toBe('Read from an old state');
    expect(told(anomaly)).toMatch(
      /^Read from an old state: .*returned 12, while n2 lacked the newest 3 log entries\. The answer was right by luck, because they do not touch k77\. The read ran during the partition /,
    );
  });

  test('calls an answer right by luck only if the up-to-date answer is known', () => {
    const meaning = (anomaly: Anomaly): string => {
      const stale = diagnoseAnomaly(data, anomaly).staleAnswer;
      return stale === null ? '' : explainStaleAnswer(stale);
    };
    expect(meaning(seen({ wouldBe: 12, missed: 0 }))).toContain('right by luck');
    expect(meaning(seen({}))).not.toContain('right by luck');
    expect(meaning(seen({}))).toContain('does not show whether this answer was wrong');
  });

  test('is described in less detail if the client or the write is unknown, or the record is old', () => {
    const nobody = told(seen(PUT));
    expect(nobody).toContain('a read of k77 (via n2) returned 12, although');
    const elsewhere = { ...PUT, change: { f: 'put', key: 'k77', value: 999 }, operation: read.index };
    expect(told(seen(elsewhere))).toContain('although a newer value had been committed before n2 was asked');
    expect(told(seen({ operation: read.index }))).toContain(
      'while n2 lacked the newest 3 log entries. The read ran during',
    );
    const { key: _, answer: __, ...old } = seen({}).facts;
    expect(told({ ...seen({}), facts: old })).toContain('n2 answered a read from its state at index 40, but 43');
  });

  test.each([
    ['monotonic-reads', false],
    ['monotonic-reads,linearizable', true],
  ])('under %s breaks an invariant: %s', async (promise, breaks) => {
    const spec = parseSpec({
      seed: 4,
      world: 'simulator',
      bugs: ['follower-read'],
      faults: [],
      timeMs: 1000,
      expect: promise,
    });
    const { verdict } = await simulateTrial(spec);
    expect(verdict.anomalies.some(({ violation }) => violation === 'invariant')).toBe(breaks);
  });

  test('is reported by the simulator with the waiting operation and the missing change', async () => {
    const spec = parseSpec({ seed: 4, keys: 1, world: 'simulator', bugs: ['follower-read'], faults: [], timeMs: 5000 });
    const { verdict, recording } = await simulateTrial(spec);
    const anomaly = verdict.anomalies.find(({ facts }) => facts.invariant === 'current reads');
    expect(anomaly).toBeDefined();
    const { facts, at } = anomaly as Anomaly;
    const asked = recording.operations.find(({ index }) => index === facts.operation);
    expect(asked).toMatchObject({ f: 'read', key: facts.key, outcome: 'info', completedAt: null });
    expect(asked?.invokedAt).toBeLessThan(at);
    expect(facts.wouldBe).not.toEqual(facts.answer);
    const { value } = facts.change as { readonly value: Json };
    expect(facts.wouldBe).toEqual(value);
    expect(
      recording.operations.some((one) => JSON.stringify([one.value].flat().at(-1)) === JSON.stringify(value)),
    ).toBe(true);
  });
});
