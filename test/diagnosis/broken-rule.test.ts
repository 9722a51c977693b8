import { expect, it } from 'vitest';
import { diagnose, diagnoseAnomaly } from '../../diagnosis/diagnose.ts';
import { symptomsOf } from '../../series/identity/fingerprint.ts';
import { buildRunData } from '../../series/run-data.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';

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
