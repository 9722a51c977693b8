import { expect, test } from 'vitest';
import type { Operation } from '../../../history/operation.ts';
import { chooseOperationWindow, chooseProofWindow } from '../../../reports/browser/time-window.ts';

const bar = (invokedAt: number, completedAt: number | null, index = 0) =>
  ({ index, invokedAt, completedAt }) as Operation;

function opening(operations: readonly Operation[], at: number, end: number): readonly [number, number] {
  const byIndex = new Map(operations.map((one) => [one.index, one]));
  const { from, to } = chooseProofWindow({ byIndex, end }, { at, core: [...byIndex.keys()] });
  return [from, to];
}

test.each([1, 1e6, 3600e9])('a proof fills the middle third of the window, in units of %d ns', (unit) => {
  const proof = [bar(100 * unit, 101 * unit), bar(104 * unit, null, 1), bar(109 * unit, 110 * unit, 2)];
  expect(opening(proof, 110 * unit, 500 * unit)).toEqual([90 * unit, 120 * unit]);
});

test('an anomaly without operations opens on one second, or on a third of a shorter record', () => {
  expect(opening([], 8e9, 20e9)).toEqual([7.5e9, 8.5e9]);
  expect(opening([], 30, 60)).toEqual([20, 40]);
});

test('a narrow bar is enlarged to a tenth of the window, and any other is left alone', () => {
  expect(chooseOperationWindow(bar(100, 102), { from: 0, to: 1000 })).toEqual({ from: 91, to: 111 });
  expect(chooseOperationWindow(bar(100, 300), { from: 0, to: 1000 })).toBeNull();
  expect(chooseOperationWindow(bar(100, null), { from: 0, to: 1000 })).toBeNull();
});
