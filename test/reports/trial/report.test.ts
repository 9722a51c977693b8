import { createHash } from 'node:crypto';
import { beforeAll, describe, expect, test } from 'vitest';
import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';
import { renderCore } from '../../../reports/trial/core/standalone.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import { type TrialData, trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { assignIndexes, MS } from '../cluster-model.ts';
import { decodeEmbeddedData } from '../embedded-data.ts';
import {
  broken,
  invariant,
  judgeWithFixedTiming,
  lostWrite,
  passing,
  splitBrain,
  staleRead,
  unknown,
  vacuous,
} from '../fixtures.ts';
import { HOSTILE_TEXT, hostile } from '../hostile.ts';

/** Pages are long, so a failure prints only the missing text. */
function expectIn(page: string, ...parts: readonly string[]): void {
  for (const part of parts) expect(page.toLowerCase().includes(part.toLowerCase()), part).toBe(true);
}

function expectNone(page: string, pattern: RegExp): void {
  expect(pattern.exec(page)?.[0]).toBeUndefined();
}

function sha256(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`;
}

describe('a report', () => {
  let stale: TrialData;
  let page: string;
  beforeAll(async () => {
    stale = await staleRead();
    page = renderReport(stale);
  });

  test('is the same bytes for the same trial', async () => {
    expect(renderReport(await staleRead()) === page).toBe(true);
  });

  test('allows nothing but its own script and style, by their hashes', () => {
    const policy = /http-equiv="Content-Security-Policy" content="([^"]*)"/.exec(page)?.[1] ?? '';
    const script = /<script>([\s\S]*?)<\/script>/.exec(page)?.[1] ?? '';
    const style = /<style>([\s\S]*?)<\/style>/.exec(page)?.[1] ?? '';
    expect(policy).toBe(
      `default-src 'none'; script-src '${sha256(script)}'; style-src '${sha256(style)}'; base-uri 'none'; form-action 'none'`,
    );
    expect(page.match(/<script/g)).toHaveLength(3);
    expectNone(page.replace(script, ''), / (?:src|srcset|style|on\w+)=|<link|<img|<iframe|@import|url\(["']?(?!#)/i);
  });

  test('carries every operation, so that the history can be saved from it', () => {
    expect(decodeEmbeddedData(page).operations).toEqual(stale.operations);
    expect(decodeEmbeddedData(page).record.trial.spec).toEqual(stale.trial.spec);
  });

  test('is complete without JavaScript: outcome, sentence, argument, picture, commands', () => {
    const body = page.slice(page.indexOf('<body>'), page.indexOf('id="page-record"'));
    expectIn(
      body,
      'Violation',
      'Stale read',
      'returned 12',
      '310 ms before the read began',
      '>leader, term 5<',
      '>cut off from n1, n3, n4 and n5<',
      'Why this is impossible',
      '<svg class="core lanes"',
      'npx ordeal repro',
      'cas-register',
      'seed',
      '3f9c2ab81d04',
    );
  });

  test('has a first screen for each outcome that says what is known and what is not', async () => {
    const expected: readonly (readonly [() => Promise<TrialData>, readonly string[]])[] = [
      [passing, ['What was tested', 'Not tested:', 'Faults that missed their effect']],
      [unknown, ['What could not be decided', 'k3', 'out of memory', '10 of 12 keys were checked completely']],
      [vacuous, ['no two operations on one key overlapped', 'What to do']],
      [broken, ['What failed', 'EMFILE', 'Its last lines', 'without a violation']],
      [lostWrite, ['Acknowledged write not found', '4 ms before the kill', 'n3 later returned the older value 31']],
      [splitBrain, ['Two compare-and-sets', '>leader, term 8<']],
      [
        invariant,
        [
          'Two leaders in one term',
          'Raft allows one leader per term.',
          'Cause: Two leaders in one term',
          '<svg class="core lanes"',
          'Two compare-and-sets',
        ],
      ],
    ];
    for (const [make, parts] of expected) {
      const text = renderReport(await make());
      expectIn(text, ...parts);
    }
  });

  test('names the planted bugs next to the system under test', async () => {
    const data = await passing();
    const spec = { bugs: ['follower-read', 'no-dedupe'] };
    expectIn(
      renderReport({ ...data, trial: { ...data.trial, spec } }),
      'planted bugs follower-read and no-dedupe</b></summary>',
    );
    expect(renderReport(data)).not.toContain('planted bug');
  });

  test('can be built from a bare history', async () => {
    const operations = assignIndexes(
      stale.operations.filter((one) => one.key === 'k77').map((one) => ({ ...one, node: null, key: null })),
    );
    const bare = trialOfHistory('etcd_000.log', operations, await judgeWithFixedTiming(operations), {}, []);
    const text = renderReport(bare);
    expectIn(text, 'read from 8.409 to 8.412 s returned 12');
    expectNone(text.slice(text.indexOf('<body>'), text.indexOf('id="page-record"')), /undefined|NaN|>null</);
    expect(text).not.toContain('Replay it');
  });

  test('can be built for unfamiliar operations: a queue, a set, a mutex, with dozens of long operations', async () => {
    const kinds = ['enqueue', 'dequeue', 'add', 'acquire', 'release', 'read'];
    const operations = Array.from({ length: 60 }, (_, index): Operation => {
      const f = kinds[index % kinds.length] as string;
      const gives = f === 'enqueue' || f === 'add';
      return {
        index,
        process: index % 24,
        f,
        key: null,
        value: gives ? `job ${index} ${'of many words '.repeat(9)}` : null,
        outcome: index % 11 === 5 ? 'info' : index % 13 === 7 ? 'fail' : 'ok',
        result: f === 'dequeue' ? index - 1 : f === 'read' ? Array.from({ length: 90 }, (_, i) => i) : null,
        error: null,
        invokedAt: index * 3 * MS,
        completedAt: index % 17 === 3 ? null : index * 3 * MS + 12 * MS,
        node: null,
      };
    });
    const core = operations.map((one) => one.index);
    const anomaly: Anomaly = {
      violation: 'linearizability',
      shape: 'no-order',
      key: null,
      core,
      confirmedBy: 'textbook search',
      culprit: 37,
      at: 123 * MS,
      argument: [{ text: `After ${'the dequeue by process 3, '.repeat(60)} the head is 11.`, operations: [37] }],
      facts: {},
    };
    const { statistics, ...verdict } = await judgeWithFixedTiming([]);
    const data = trialOfHistory('queue.edn', operations, { ...verdict, statistics, anomalies: [anomaly] }, {}, []);
    const text = renderReport({ ...data, trial: { ...data.trial, outcome: 'violation' } });
    const body = text.slice(text.indexOf('<body>'), text.indexOf('id="page-record"'));
    expectIn(
      body,
      'No order of these 60 operations explains what they returned.',
      '36 of 60 operations of the proof, nearest to the anomaly',
      'dequeue → 36',
      'the head is 11.',
      'read → [0,1,2,3,4',
    );
    expect(body.length).toBeLessThan(60_000);
    expectNone(body, /undefined|NaN|>null<|the register/);
  });

  test('can be built from an empty record', async () => {
    const empty = trialOfHistory('empty', [], await judgeWithFixedTiming([]), {}, []);
    expectIn(renderReport(empty), 'Evidence and provenance');
    expect(renderReport(empty)).not.toContain('<h2 id="timeline-title">');
    expectIn(renderCore(empty, 'md'), 'File empty');
    expectIn(renderCore(empty, 'svg'), '<svg');
  });

  test('escapes recorded text everywhere', async () => {
    const text = renderReport(await hostile());
    const body = text.slice(text.indexOf('<body>'), text.indexOf('id="page-record"'));
    expect(text.match(/<script/g)).toHaveLength(3);
    expect(text.match(/<\/script/g)).toHaveLength(3);
    expectNone(body, /<img|onerror="/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
    expectNone(text, /[\u0000\u202e\u2028]/);
    expectIn(body, '&lt;/script&gt;');
    expectIn(body, '\\u202e');
    expect(JSON.stringify(decodeEmbeddedData(text).operations)).toContain(JSON.stringify(HOSTILE_TEXT).slice(1, -1));
    for (const format of ['svg', 'md'] as const)
      expectNone(renderCore(await hostile(), format).replace(/^ {4}.*$/gm, ''), /<script|<img|\u202e/);
  });
});

describe('the core alone', () => {
  test('is the same picture and the same text each time', async () => {
    const data = await splitBrain();
    expect(renderCore(data, 'svg')).toBe(renderCore(await splitBrain(), 'svg'));
    const text = renderCore(data, 'md');
    expectIn(text, '| A | client 900 | write 3 on lock | ok | 3.900 s | 3.904 s | n1, leader, term 7 |');
    expectIn(text, '2. Then cas 3 ⇒ 5 → ok is impossible. (C)');
  });
});
