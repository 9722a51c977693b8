import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import type { Anomaly } from '../../../checker/verdict.ts';
import type { LogLine, NodeEvent } from '../../../history/trial-records.ts';
import { faultTraits } from '../../../nemesis/lookup.ts';
import { mergeFaultLabels } from '../../../reports/fault-labels.ts';
import { sortByTime } from '../../../reports/log/entries.ts';
import { createWordMatcher } from '../../../reports/log/filter.ts';
import { renderLogExcerpt } from '../../../reports/trial/log/quote.ts';
import { renderLogSection } from '../../../reports/trial/log/section.ts';
import { selectLogs, selectQuotedLines } from '../../../reports/trial/log/selection.ts';
import { renderReport } from '../../../reports/trial/report.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';
import { staleRead } from '../fixtures.ts';

const data = await staleRead();
const anomaly = data.verdict.anomalies[0]!;
const first = data.operations.find(({ index }) => anomaly.core.includes(index))!;
const node = first.node!;
const at = first.invokedAt;

const line = (at: number, text: string, from = node): LogLine => ({ at, node: from, level: 'info', text });
const many = (length: number, text: (n: number) => string) => Array.from({ length }, (_, n) => line(at + n, text(n)));
const textsOf = (lines: readonly LogLine[]): string[] => lines.map(({ text }) => text);
const start = (at: number): NodeEvent => ({
  ...data.nodeEvents[0]!,
  at,
  node,
  kind: 'started',
  detail: { commands: [] },
});
const trace = (at: number, error: string): LogLine[] =>
  ['Traceback (most recent call last):', '  File "/app/a.py", line 9, in serve', 'alive', error].map((text) =>
    line(at, text),
  );
const logging = (...logs: (LogLine | LogLine[])[]): TrialData => ({
  ...data,
  faults: [],
  nodeEvents: [start(0), start(2e9)],
  logs: sortByTime(logs.flat()),
});
const TELLING = [line(1e9, `stored ${anomaly.key}`), line(2e9, 'starts with 19 keys'), ...trace(3e9, 'KeyError: 3')];

it('an anomaly is shown with nearby log lines from all nodes', () => {
  const logs = [
    line(at - 5e9, 'long before'),
    line(at, 'acknowledged'),
    line(at, 'somebody else', 'n99'),
    ...many(50, () => 'chatter'),
  ];
  const { lines, repeated } = selectQuotedLines({ ...data, nodeEvents: [], logs }, anomaly);
  expect(textsOf(lines)).toEqual(['acknowledged', 'somebody else']);
  expect(repeated.map(textsOf)).toEqual([Array(50).fill('chatter')]);
});

it('tells of a lost leadership before the connection resets that preceded it, and keeps the raw line', () => {
  const zap = (msg: string, peer = 0) => JSON.stringify({ level: 'warn', msg, peer });
  const resets = many(30, (peer) => zap('connection reset', peer));
  const { markup } = renderLogExcerpt(
    { ...data, nodeEvents: [], logs: [...resets, line(at + 5e8, zap('stepped down'))] },
    anomaly,
  )!;
  expect(markup.match(/\[warn\].*?(?=<\/small>)/g)).toEqual([
    '[warn] stepped down  <small>peer=0',
    '[warn] connection reset  <small>(30 such lines)',
  ]);
  expect(markup).toContain('&quot;msg&quot;:&quot;stepped down&quot;');
});

it('after a restart, quotes what differs from the banner of the first start', () => {
  const startUp = (at: number, clock: string, keys: number) =>
    ['Welcome', 'version 7', 'configured', `loaded ${keys} keys`, 'ready'].map((text) => line(at, `${clock} ${text}`));
  const logged = logging(startUp(-1, '10:00:00', 0), startUp(2e9, '10:00:02', 19));
  expect(textsOf(selectQuotedLines(logged, anomaly).lines)).toEqual(['10:00:02 loaded 19 keys']);
});

it('without a later fault, quotes the key, restarts and stack traces from far away, in place of lines about other keys', () => {
  const other = data.operations.find(({ key }) => key !== anomaly.key)!.key;
  expect(
    selectQuotedLines(
      logging(
        TELLING,
        many(50, () => `stored ${other}`),
      ),
      anomaly,
    ).lines,
  ).toEqual(TELLING);
});

it('a key is named only by a whole word', () => {
  const texts = ['k3=1', 'trial-k3', '\u001b[32mk3', 'key 7.', 'a(b', 'k31', 'ok3', '0.7', '12:7', '7.5'];
  expect(texts.filter(createWordMatcher(['k3', '7', 'a(b']))).toEqual(texts.slice(0, 5));
});

it('a log that does not compress keeps its telling lines, and the page says what it left out', () => {
  const noise = (n: number) => createHash('shake256', { outputLength: 900 }).update(`${n}`).digest('hex');
  const flooded = logging(TELLING, many(3000, noise));
  const { shown } = selectLogs(flooded);
  expect(shown.slice(0, TELLING.length)).toEqual(TELLING);
  const page = renderReport(flooded);
  expect(Buffer.byteLength(page)).toBeLessThan(2e6);
  expect(page).toContain(`holds ${shown.length} of 3,006 log lines`);
});

function sentenceOf(logged: TrialData, fields: Partial<Anomaly>): string {
  const anomalies = [{ ...anomaly, key: null, core: [], culprit: null, ...fields }];
  return describeTrialVerdict({ ...logged, verdict: { ...data.verdict, anomalies } });
}

it('a stall quotes the exception that came once, before those that are routine or preceded a restart', () => {
  const logged = logging(
    trace(1e9, 'OldError'),
    trace(3e9, 'OSError: 1'),
    trace(4e9, 'OSError: 2'),
    trace(5e9, 'KeyError: 3'),
  );
  expect(sentenceOf(logged, { violation: 'liveness', shape: 'no-progress', facts: { summary: 'stuck' } })).toMatch(
    /At 5.000 s, n\d logged “KeyError: 3” \(a.py:9 in serve\)\. At 3.000 s, .*OSError: 1.*, 2 times in all\.$/,
  );
});

it.each(['it says: KeyError: 3', 'its last lines: bye'])('a crash quotes its exception once: %s', (reason) => {
  const facts = { reason, detail: { node } };
  const sentence = sentenceOf(logging(trace(3e9, 'KeyError: 3')), { violation: 'crash', shape: 'crash', facts });
  expect(sentence.match(/KeyError/g)).toHaveLength(1);
});

it('markup and terminal escapes in a log stay text', () => {
  const page = renderReport(logging(trace(at, 'KeyError: </pre><img src=x>\u001b[2J')));
  expect(page).toContain('&lt;img src=x&gt;\\u001b[2J');
  for (const raw of ['<img src=x>', '\u001b']) expect(page).not.toContain(raw);
});

it('mentions buffering only for a program that logged nothing', () => {
  expect(renderLogSection(logging(), 0)?.markup).toContain(`${node} logged nothing. A program that buffers`);
  const hosted = { ...start(0), detail: { commands: [], isHosted: true } };
  expect(renderLogSection({ ...logging(), nodeEvents: [hosted] }, 0)?.markup).toContain('No node logged anything.');
  expect(renderLogSection(logging(TELLING), 6)?.markup).not.toContain('logged nothing');
});

it('the timeline gives the overlapping bands of one kill one label', () => {
  const band = (index: number, target: string, endedAt: number) => ({
    ...data.faults[0]!,
    index,
    kind: 'kill',
    targets: [target],
    startedAt: index,
    endedAt,
    traits: faultTraits('kill'),
  });
  expect(mergeFaultLabels([band(0, 'n2', 9), band(0, 'n1', 5), band(1, 'n3', 7)])).toMatchObject([
    { targets: ['n2', 'n1'], endedAt: 9 },
    { targets: ['n3'] },
  ]);
});
