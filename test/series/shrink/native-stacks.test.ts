import { expect, it } from 'vitest';
import { parseIdentity } from '../../../series/identity/text.ts';
import { shrinkSpec } from '../../../series/shrink/shrink.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { createScriptedRunner } from '../scripted-results.ts';

const oracle = { violation: 'crash', invariant: null } as const;
const SEGFAULT = 'crash: signal SIGSEGV [exitDigest 1]';
const IN_RECOVERY = `${SEGFAULT} [nativeDigest a]`;
const IN_CHECKPOINT = `${SEGFAULT} [nativeDigest b]`;

it.each([
  ['a stored trial', [IN_RECOVERY]],
  ['a spec', undefined],
])('shrinking %s does not turn one segfault into another', async (_, symptoms) => {
  const asked = { target: 'all', order: ['n1'] };
  const kills = [1e8, 5e8, 9e8].map((at) => ({ kind: 'kill', at, durationNs: 1e8, asked }));
  const spec = parseSpec({ system: 'etcd', world: 'simulator', nodes: 1, seed: 1, schedule: kills });
  const runner = createScriptedRunner(({ schedule }, examines) => {
    const withStack = schedule.length > 1 ? IN_RECOVERY : IN_CHECKPOINT;
    const execution = { faultParams: {}, performed: [], shownAfterNs: 2e9 };
    return { outcome: 'violation', oracle, symptoms: [parseIdentity(examines ? withStack : SEGFAULT)], execution };
  });
  const shrunk = await shrinkSpec(spec, { runner, oracle, symptoms: symptoms?.map(parseIdentity), budgetMs: 600_000 });
  expect(shrunk?.spec.schedule).toHaveLength(2);
});
