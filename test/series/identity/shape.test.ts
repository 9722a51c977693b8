import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Operation } from '../../../history/operation.ts';
import { normalizeShape } from '../../../series/identity/shape.ts';

/** 1 is written and read, then 2 is written, and then 1 is read again. */
async function symptomIfFirstWriteEndsAt(end: number): Promise<string[]> {
  const steps = [
    { f: 'write', value: 1, result: null, invokedAt: 0, completedAt: end },
    { f: 'read', value: null, result: 1, invokedAt: 2, completedAt: 3 },
    { f: 'write', value: 2, result: null, invokedAt: 4, completedAt: 5 },
    { f: 'read', value: null, result: 1, invokedAt: 6, completedAt: 7 },
  ];
  const history = steps.map(
    (step, index): Operation => ({ ...step, index, process: index, key: 'k', outcome: 'ok', error: null, node: null }),
  );
  return (await judge(history, { model: 'cas-register' })).anomalies.map(normalizeShape);
}

it('a missed write is another symptom than reads that disagree on the order of overlapping writes', async () => {
  expect(await symptomIfFirstWriteEndsAt(1)).toEqual(['stale-read']);
  expect(await symptomIfFirstWriteEndsAt(8)).toEqual(['newer-then-older']);
});
