import { expect, it } from 'vitest';
import { buildMissedFaultItems } from '../../../series/nightly/failures/missed-faults.ts';
import type { TrialItem } from '../../../series/nightly/plan-item.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildFailedItem } from './records.ts';

it.each([
  { faults: ['kill'], tested: ['register'], added: ['vacuous'] },
  { faults: ['kill'], tested: ['register', 'kill'], added: [] },
  { faults: [], tested: ['register'], added: [] },
])('an expected crash that asked for $faults and tested $tested adds $added', ({ faults, tested, added }) => {
  const item = buildFailedItem('violation', 'crash', { isExpected: true, tested });
  const planned = { id: item.id, kind: 'trial', spec: parseSpec({ seed: 1, faults }) } as TrialItem;
  expect(
    buildMissedFaultItems({ items: [planned], systemsWithFaults: [] }, [item]).map(({ outcome }) => outcome),
  ).toEqual(added);
});
