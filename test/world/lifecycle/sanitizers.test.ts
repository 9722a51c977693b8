import { expect, it } from 'vitest';
import type { Verdict } from '../../../checker/verdict.ts';
import type { Json } from '../../../history/operation.ts';
import { because, buildVerdictReasons, reasonsOf } from '../../../history/reasons/reason.ts';
import { MemoryRecorder } from '../../../history/store/memory-recorder.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { splitFailure } from '../../../series/failure/grouping.ts';
import { isSameFailure } from '../../../series/identity/compare.ts';
import { listAllFingerprints } from '../../../series/identity/examine.ts';
import { identifyAnomalies, listSymptoms } from '../../../series/identity/identify.ts';
import { runWithVacuousRetries } from '../../../series/retry-vacuous.ts';
import type { TrialSummary } from '../../../series/summary.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { TrialRun } from '../../../trial/trial-run.ts';
import { oracleOf } from '../../../trial/verdict/oracle.ts';
import { addSanitizerReports, isAlsoVacuous } from '../../../trial/verdict/sanitizer-reports.ts';
import { SanitizerReader } from '../../../world/lifecycle/sanitizers/reader.ts';
import { splitSymptoms } from '../../series/failure/records.ts';

const renderRace = (first: number, second: number) => `WARNING: ThreadSanitizer: data race (pid=${first})
  Write of size 4 at 0x556e by thread T1:
    #0 memcpy <null> (store+0x12) (BuildId: 68af)
a line of another thread
    #1 put(int, int) /my src/a.cc:${first}:3 (store+0x1218)
  Previous read of size 4 at 0x556e by main thread:
    #0 put(int, int) a.cc:${second} (store+0x1279)
==================
`;
const GO_RACE = `WARNING: DATA RACE
Write at 0x00c0 by goroutine 7:
  runtime.mapassign_faststr()
      /usr/lib/go/src/runtime/map_faststr.go:203 +0x0
  main.(*Store).put()
      /src/a.go:17 +0x4c
Previous read at 0x00c0 by goroutine 8:
  [failed to restore the stack]
Goroutine 7 (running) created at:
  main.main()
      /src/a.go:32 +0x1`;

/** The verdict of a trial in which a node wrote this, and which then perhaps had a failure with this detail. */
function judgeOutput(output: string, failure?: Json): Promise<Verdict> {
  const run = new TrialRun(parseSpec({ seed: 1 }), new MemoryRecorder());
  const reader = new SanitizerReader('n1', { now: () => 0 }, run.observer);
  for (const line of output.split('\n')) reader.read(line);
  if (failure !== undefined) run.observer.failure(because('other', { cause: 'it failed' }), failure);
  return run.conclude([], false);
}

function dataOf(verdict: Verdict) {
  const data = trialOfHistory('', [], verdict, { storeKey: 'raft' }, []);
  return { ...data, trial: { ...data.trial, system: 'raft' } };
}

const fingerprintsOf = (verdict: Verdict) => listAllFingerprints({}, dataOf(verdict));
const TWO_RACES = renderRace(5, 5) + renderRace(6, 6).replaceAll('put', 'get');

it.each([
  [['data race at a.cc:5 (put(int, int)) and a.cc:6 (put(int, int))'], renderRace(6, 5) + renderRace(5, 6)],
  [['data race at a.go:17 (main.(*Store).put)'], `${GO_RACE}\nWARNING: DATA RACE`],
  [['double-free at an unknown place'], '\x1b[31m==7==ERROR: AddressSanitizer: attempting double-free on 0x60'],
  [['SEGV at store+0x12'], '==7==ERROR: AddressSanitizer: SEGV on unknown address\n    #0 0x55  (/bin/store+0x12)'],
  [
    ['undefined behavior at a-2.pb.cc:1:2'],
    ['', 'at 30...', '9%', 'n:', '.', '[1]../'].map((text) => `${text}a-2.pb.cc:1:2: runtime error: x`).join('\n'),
  ],
  [['undefined behavior at gram.y:7:3'], 'gram.y:7:3: runtime error: division by zero'],
  [['undefined behavior at ops.def:7:3'], "ops.def:7:3: runtime error: index 4 out of bounds for type 'int [4]'"],
  [[], 'panic: runtime error: index out of range\nrule.lua:1:2: runtime error: nil'],
  [[], 'FATAL: ThreadSanitizer: unexpected memory mapping\n==7==ERROR: AddressSanitizer: out of memory: 9'],
])('the output has the reports %j', async (names, output) => {
  expect((await judgeOutput(output)).anomalies.map(({ facts }) => facts.name)).toEqual(names);
});

it('a report shares its failure with no other', async () => {
  const symptoms = fingerprintsOf(await judgeOutput(TWO_RACES));
  expect(symptoms).toHaveLength(2);
  expect(splitSymptoms(symptoms).map(({ failure }) => failure.fingerprint)).toEqual(symptoms);
});

it('a report keeps its id when its lines move', async () => {
  const [before] = fingerprintsOf(await judgeOutput(renderRace(5, 6)));
  expect(fingerprintsOf(await judgeOutput(renderRace(9, 10)))).toMatchObject([{ id: before?.id }]);
});

it('a report does not hide that the trial was broken', async () => {
  expect(fingerprintsOf(await judgeOutput(GO_RACE, null))).toHaveLength(2);
});

it('a later crash is a finding of its own, which the report alone does not reproduce', async () => {
  const crashed = await judgeOutput(GO_RACE, { node: 'n1', code: 2, output: ['panic: no'] });
  const signatureOf = (verdict: Verdict) => ({
    oracle: oracleOf(verdict),
    symptoms: listSymptoms(identifyAnomalies(dataOf(verdict))),
  });
  expect(crashed.anomalies.map(({ shape }) => shape)).toEqual(['crash', 'sanitizer-report']);
  expect(isSameFailure(signatureOf(await judgeOutput(GO_RACE)), signatureOf(crashed))).toBe(false);
});

it('a second report is listed with its place, and is not taken for the first in a replay', async () => {
  const symptoms = fingerprintsOf(await judgeOutput(TWO_RACES));
  const [first, second] = splitSymptoms(symptoms).map(({ failure }) => failure);
  expect(second?.finding?.headline).toMatch(/^Data race at a.cc:6 \(get\(int, int\)\)\. /);
  const [replayed] = splitFailure({ ...first!, fingerprint: second!.fingerprint }, [], new Set());
  expect(replayed?.failure.fingerprint).toEqual(symptoms[0]);
});

it.each([true, false])('a vacuous trial with a report is retried only if that is expected: %s', async (isExpected) => {
  const spec = parseSpec({ seed: 1, faults: ['kill'] });
  const reported = await judgeOutput(GO_RACE);
  const reasons = buildVerdictReasons([{ code: 'few-overlapped', text: 'too few', data: {} }]);
  const verdict = addSanitizerReports(
    { ...reported, outcome: 'vacuous', anomalies: [], ...reasons },
    reported.anomalies,
  );
  const trial = { outcome: verdict.outcome, reasons: reasonsOf(verdict) } as unknown as TrialSummary;
  const last = await runWithVacuousRetries(
    spec,
    async () => trial,
    undefined,
    () => isExpected,
  );
  expect(isAlsoVacuous(trial)).toBe(true);
  expect(last.spec !== spec).toBe(isExpected);
});
