import { expect, it, vi } from 'vitest';
import { judge } from '../../../../checker/judge.ts';
import { createUserModel } from '../../../../checker/models/registry.ts';
import type { Operation } from '../../../../history/operation.ts';

vi.mock('../../../../checker/judge-options.ts', async (original) => ({
  ...(await original<object>()),
  OVERTIME_MS: 1,
}));

const write: Operation = {
  ...{ index: 0, process: 0, f: 'write', key: 'x', value: 1, node: null },
  ...{ outcome: 'ok', result: null, error: null, invokedAt: 0, completedAt: 1 },
};

function loop(): never {
  for (;;);
}

it.each([
  ['model', { init: () => 0, step: loop }],
  ['judge function', loop],
])('a %s that loops forever ends the check as broken', async (_, own) => {
  const { outcome, reasons } = await judge([write], { model: createUserModel('mine', own), timeMs: 1000 });
  expect({ outcome, reasons }).toEqual({ outcome: 'broken', reasons: [expect.stringContaining('endless loop')] });
});
