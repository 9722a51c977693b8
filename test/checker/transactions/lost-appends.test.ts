import { expect, it } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';

/** Sequential transactions, each from a different client. */
const inTurn = (...transactions: (readonly Json[])[]): Operation[] =>
  transactions.map((steps, index) => ({
    index,
    process: index,
    f: 'txn',
    key: null,
    value: steps,
    outcome: 'ok',
    result: steps,
    error: null,
    invokedAt: 10 * index,
    completedAt: 10 * index + 5,
    node: null,
  }));

const LOST = inTurn(
  [['append', 'x', 1]],
  [['append', 'x', 2]],
  [['r', 'x', [1]]],
  [['append', 'x', 3]],
  [['r', 'x', [1, 3]]],
);

it('an acknowledged append that no later read sees is lost, whatever else the level allows', async () => {
  const {
    outcome,
    anomalies: [first],
  } = await judge(LOST, { expect: ['strong-read-committed'] });
  expect(outcome).toBe('violation');
  expect(first).toMatchObject({ shape: 'lost-element', core: [1, 2], facts: { lost: 1 } });
  expect((await judge(LOST)).anomalies[0]).toMatchObject({ shape: 'lost-element' });
});

it('an append is not lost if stale reads are allowed, or if it reappears', async () => {
  expect(await judge(LOST, { expect: ['snapshot-isolation'] })).toMatchObject({ outcome: 'pass', anomalies: [] });
  const late = inTurn([['append', 'x', 1]], [['r', 'x', null]], [['r', 'x', [1]]]);
  expect(await judge(late, { expect: ['strong-read-committed'] })).toMatchObject({ outcome: 'pass', anomalies: [] });
});
