import { expect, it } from 'vitest';
import { renderReport } from '../../../../reports/trial/report.ts';
import { summarizeVerdict } from '../../../../reports/trial/sentence/short-verdict.ts';
import type { TrialData } from '../../../../reports/trial/trial-data.ts';
import { withVerdict } from '../../fixtures.ts';
import { anomaly, logLine, operation, read, trialWith } from '../../records.ts';

const PANICS = {
  Rust: "thread '<unnamed>' (71) panicked at src/main.rs:94:41:\nboom",
  'Rust 1.63': "thread '<unnamed>' panicked at 'boom', src/main.rs:94:41",
  Go: 'panic: boom\n\ngoroutine 18 [running]:\nmain.handle()\n\t/app/main.go:3 +0x1d',
  'Go without frames': 'panic: boom',
  'a handler in Go': 'http: panic serving 127.0.0.1:80: boom\ngoroutine 5 [running]:\nmain.put()\n\t/app/main.go:3',
  Java: 'Exception in thread "apply" java.lang.IllegalStateException: boom\n\tat a.Log.apply(Log.java:7)',
  Python:
    'Exception in thread Thread-1:\nTraceback (most recent call last):\n  File "/app/a.py", line 4, in run\nKeyError: boom',
  'Node.js': 'Error: boom\n    at load (/app/a.js:2:28)\n\nNode.js v20.20.2',
};
const HANDLED = 'Error: refused\n    at connect (/app/a.js:9:1)';

const logLines = (at: number, text: string) => text.split('\n').map((line) => logLine(at, 'n1', line));

/** A stale read at 5 s. The handled error comes first, so that a panic must win by its kind. */
const buildStaleRead = (...logs: TrialData['logs']): Promise<TrialData> =>
  trialWith({
    operations: [operation(1, 'write', 1), operation(2, 'write', 2), read(5, 1)],
    logs: [logLine(0.5, 'n2', HANDLED), ...logs],
  });

const asOutage = (data: TrialData): TrialData =>
  withVerdict(data, { ...data.verdict, anomalies: [anomaly(5, { violation: 'liveness', shape: 'no-progress' })] });

const withOutcome = (data: TrialData, outcome: 'unknown' | 'vacuous' | 'broken' | 'pass'): TrialData =>
  withVerdict(data, { ...data.verdict, outcome, anomalies: [] });

it.each(Object.entries(PANICS))('a panic is in the headline of every outcome but a pass: %s', async (_, text) => {
  const data = await buildStaleRead(...logLines(3, text));
  const others = (['unknown', 'vacuous', 'broken'] as const).map((outcome) => withOutcome(data, outcome));
  for (const trial of [data, asOutage(data), ...others]) {
    const { sentence } = summarizeVerdict(trial);
    expect(sentence).toMatch(/ At 3.000 s, n1 logged “[^”]*boom”/);
    expect(sentence).not.toContain('refused');
  }
  expect(summarizeVerdict(withOutcome(data, 'pass')).sentence).not.toContain('boom');
});

it('a handled error is in the headline of an outage only, and a later panic is no part of a wrong answer', async () => {
  expect(summarizeVerdict(asOutage(await buildStaleRead())).sentence).toContain('n2 logged “Error: refused” (a.js:9');
  expect(summarizeVerdict(await buildStaleRead(...logLines(9, PANICS.Go))).sentence).not.toContain('logged');
});

it('a panic that the reason for an exit quotes is not repeated', async () => {
  const data = withOutcome(await buildStaleRead(...logLines(3, PANICS.Rust)), 'broken');
  const { sentence } = summarizeVerdict(withVerdict(data, { ...data.verdict, reasons: ['n1 exited; it says: boom'] }));
  expect(sentence.match(/boom/g)).toHaveLength(1);
});

it('the first screen of a report quotes a panic once', async () => {
  const report = renderReport(asOutage(await buildStaleRead(...logLines(3, PANICS.Go))));
  const [firstScreen = ''] = /<h1.*?<\/section>/s.exec(report) ?? [];
  expect(firstScreen.match(/logged “panic: boom”/g)).toHaveLength(1);
});
