import { expect, it } from 'vitest';
import { toPeriod } from '../../../diagnosis/faults/find-periods.ts';
import {
  sortByTime,
  toAnomalyEntry,
  toCompletionEntry,
  toFaultEntries,
  toInvocationEntry,
  toLineEntry,
  toNodeEntries,
} from '../../../reports/log/entries.ts';
import { selectKeyStory } from '../../../reports/log/key-story.ts';
import { toReadableEntries } from '../../../reports/log/repeats.ts';
import { describeLine } from '../../../reports/log/structured.ts';
import { event, fault, logLine, operation, read, status } from '../records.ts';

const describeText = (text: string): string => describeLine(logLine(0, 'n1', text));

it.each([
  ['zap', '{"level":"warn","ts":1.7e9,"caller":"a.go:1","msg":"no leader","term":3}'],
  ['slog', '{"time":"2026-01-01T00:00:00Z","level":"WARN","msg":"no leader","term":3}'],
  ['pino', '{"level":40,"time":1,"pid":2,"hostname":"h","term":3,"msg":"no leader"}'],
  ['logrus', '{"level":"warning","msg":"no leader","term":3,"time":"x"}'],
  ['MongoDB', '{"t":{"$date":"x"},"s":"W",  "c":"REPL","id":1,"ctx":"c","msg":"no leader","attr":{"term":3}}'],
  ['logfmt', 'time="a \\"b\\"" level=warn msg="no leader" term=3'],
])('a line of %s is shown by level and message', (_logger, text) => {
  expect(describeText(text)).toBe('[warn] no leader  term=3');
});

it.each(['', '{"level":"warn","msg":"cut', '{"msg":"no level"}', 'got level=1 msg=x', 'level=1 msg=x and more'])(
  '%j stays as it is',
  (text) => {
    expect(describeText(text)).toBe(text);
  },
);

it('a 64-bit id keeps its digits', () => {
  expect(describeText('{"level":"info","msg":"a","id":12397363181234567891}')).toBe('a  id=12397363181234567891');
});

it('folds consecutive lines only if their node and their values are the same', () => {
  const lines = ['n1 5', 'n1 5', 'n1 6', 'n2 6'].map((text, at) =>
    logLine(at, text.slice(0, 2), `7:M 19 Jan 2025 10:00:0${at}.1 stored${text.slice(2)}`),
  );
  expect([...toReadableEntries(lines.map(toLineEntry))].map(({ text }) => text.split('stored ')[1])).toEqual([
    '5  (2 times, until 1.000000)',
    '6',
    '6',
  ]);
});

it('a write that three nodes lost in a power cut is told in seven lines', () => {
  const starts = [0, 5, 9].flatMap((at) => ['n1', 'n2', 'n3'].map((node) => ({ at, node })));
  const operations = [
    { ...operation(3, 'write', 2), index: 0 },
    { ...read(6, null), index: 1 },
  ];
  const entries = sortByTime([
    ...toNodeEntries(starts.flatMap(({ at, node }) => [event(at, node, 'started'), status(at, node, 'follower', 1)])),
    ...starts.flatMap(({ at, node }) => ['recovered', 'ready'].map((text) => toLineEntry(logLine(at, node, text)))),
    ...toFaultEntries([1, 4, 8].map((at) => toPeriod(fault('power', at, at + 1)))),
    ...operations.flatMap((one) => [toInvocationEntry(one), toCompletionEntry(one)]),
    toAnomalyEntry({ at: 7e9, title: 'Lost', key: 'k' }),
  ]);
  expect([...selectKeyStory(entries, ['k'])].map(({ text }) => text)).toEqual([
    'client 0 ok: write of 2 to k, after 100 ms',
    'power cut of n1, for 1 s',
    ...Array(3).fill('recovered'),
    'client 0 ok: read of k → nothing, after 100 ms',
    'Lost (k)',
  ]);
});
