import { describe, expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { endTimeOf } from '../../history/operation.ts';
import { chooseDefaultStop } from '../../series/debug/default-stop.ts';
import { symptomsOf } from '../../series/identity/fingerprint.ts';
import { buildRunData } from '../../series/run-data.ts';
import { digestAnswers } from '../../trial/determinism.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { titleOf } from '../../trial/trial-report.ts';

async function simulate(options: object) {
  const spec = parseSpec({ world: 'simulator', ...options });
  const run = await simulateTrial(spec, { details: false });
  return { data: buildRunData(spec, run), traceHash: run.traceHash };
}

it.each([
  [3, 'Stale read', '8ab67128c1e8fbf3'],
  [10, 'Read from an old state', '96dfe4e23366242b'],
])('seed %i is a "%s", with the id and the trace hash that the broken rule always had', async (seed, name, hash) => {
  const { data, traceHash } = await simulate({ bugs: ['leader-local-read'], seed });
  expect(traceHash).toBe(hash);
  expect(symptomsOf(data)).toMatchObject([{ id: 'b87c3d0a1189', titleParts: { name } }]);
});

describe('a stale read that a broken rule caused', async () => {
  const { data } = await simulate({ bugs: ['leader-local-read'], seed: 3 });
  const [rule = expect.unreachable(), ...seen] = data.verdict.anomalies;

  it('is debugged at the event that broke the rule', () => {
    expect(chooseDefaultStop(data)).toMatchObject({ at: rule.at, event: rule.facts.event });
  });

  it('keeps its answers and its name in the record of a release that left the calls open', () => {
    const unanswered = { outcome: 'info', result: null, completedAt: null } as const;
    const operations = data.operations.map((call) => (endTimeOf(call) < rule.at ? call : { ...call, ...unanswered }));
    const verdict = { ...data.verdict, anomalies: [rule] };
    expect(digestAnswers(operations, verdict)).toBe(digestAnswers(data.operations, data.verdict));
    expect(titleOf({ ...data, operations, verdict, trial: { ...data.trial, anomaly: 'Stale read' } })).toBe(
      'Stale read',
    );
  });

  it('would be a failure of its own if the rule had broken before the read began', () => {
    const verdict = { ...data.verdict, anomalies: [{ ...rule, at: 1 }, ...seen] };
    expect(symptomsOf({ ...data, verdict })).toHaveLength(2);
  });
});

it('a second bug that shows at another node meanwhile is a failure of its own, named as in its report', async () => {
  const { data } = await simulate({ bugs: ['read-index-without-quorum', 'no-dedupe'], seed: 1 });
  const names = symptomsOf(data).map(({ titleParts }) => titleParts?.name);
  expect(names).toEqual([titleOf(data), 'Read from an old state']);
});

it('a call did not break the rule if its client got another answer', async () => {
  const { data } = await simulate({ seed: 4, keys: 1, bugs: ['follower-read'], faults: [], timeMs: 1000 });
  const rule = data.verdict.anomalies[0] ?? expect.unreachable();
  expect(diagnoseAnomaly(data, rule).offendingCall).toMatchObject({ outcome: 'ok', result: rule.facts.answer });
  const retried = { ...data, operations: data.operations.map((call) => ({ ...call, node: 'elsewhere' })) };
  expect(diagnoseAnomaly(retried, rule).offendingCall).toBeUndefined();
});

it.each([
  ['monotonic-reads', false],
  ['monotonic-reads,linearizable', true],
])('under %s, a read from an old state breaks a rule: %s', async (promise, breaks) => {
  const { data } = await simulate({ seed: 4, bugs: ['follower-read'], faults: [], timeMs: 1000, expect: promise });
  expect(diagnose(data).anomalies.some(({ violation }) => violation === 'invariant')).toBe(breaks);
});
