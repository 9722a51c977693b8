import { expect, it } from 'vitest';
import { nearbyFailure } from '../../series/repeat/nearby-failure.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { sharedRunner } from './shared-runner.ts';

const { runner } = sharedRunner();
const ORACLE = { violation: 'linearizability', invariant: null } as const;
const SHRUNK = parseSpec({
  seed: 1,
  world: 'simulator',
  nodes: 3,
  clients: 3,
  faults: [],
  timeMs: 200,
  operations: [],
});

it('reproduces a failure that needs operations removed by shrinking', async () => {
  const spec = { ...SHRUNK, bugs: ['ack-at-append'] };
  expect((await simulateTrial(spec)).verdict.outcome).toBe('vacuous');
  expect((await nearbyFailure(spec, ORACLE, runner)).spec).toMatchObject({ operations: null });
});

it('finds none once the bug is gone', async () => {
  expect(await nearbyFailure(SHRUNK, ORACLE, runner)).toMatchObject({ spec: null, tally: { outcome: 'pass' } });
});
