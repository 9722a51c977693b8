import { expect, test } from 'vitest';
import { completionOf } from '../../../../history/formats/writers/jepsen-values.ts';

const DONE = {
  index: 0,
  process: 0,
  key: null,
  outcome: 'ok',
  error: null,
  invokedAt: 0,
  completedAt: 1,
  node: null,
} as const;

test('an exported release keeps its owner, and an exported generate carries its id', () => {
  expect(completionOf({ ...DONE, f: 'release', value: 'ann', result: 'OK' }).value).toBe('ann');
  expect(completionOf({ ...DONE, f: 'generate', value: null, result: 4 }).value).toBe(4);
});
