import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { hasReason } from '../../../history/reasons/reason.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { conclude } from '../../../trial/verdict/conclude.ts';
import { buildUnfinishedJudgeOptions } from '../../../trial/verdict/judging.ts';
import { explainUnsimulatedCalls } from '../../../world/simulator/servers/network/unsimulated.ts';

it.each([
  ['dns', 'liveness', 'broken', true],
  ['port', 'liveness', 'broken', true],
  ['dns', 'invariant', 'violation', true],
  ['reverse-dns', 'liveness', 'violation', false],
] as const)('after the simulator refused %s, a finding of the kind %s is: %s', async (name, violation, ...expected) => {
  const spec = parseSpec({ seed: 1 });
  const verdict = conclude({
    ...{ spec, operations: [], faults: [], failures: [], drive: null, interrupted: false },
    judged: await judge([], buildUnfinishedJudgeOptions(spec)),
    anomalies: [{ violation, facts: {} } as Anomaly],
    obstacles: explainUnsimulatedCalls([{ node: 'n1', name, how: 'tried', atNs: 0 }]),
  });
  expect([verdict.outcome, hasReason(verdict, 'program-unfit')]).toEqual(expected);
});
