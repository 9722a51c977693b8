import { expect, it } from 'vitest';
import type { Json, Operation } from '../../../../history/operation.ts';
import { selectShownCore } from '../../../../reports/trial/core/selection.ts';
import { trimToRelevantSteps } from '../../../../reports/trial/core/transaction-steps.ts';
import { buildTransactionGraph } from '../../../../reports/trial/cycle/graph.ts';
import { createReportContext } from '../../../../reports/trial/sentence/context.ts';
import { anomaly, operation, read, trialWith } from '../../records.ts';

const transaction = (at: number, ...steps: Json[]) => operation(at, 'txn', steps, { key: null, result: steps });

it('a large core keeps the impossible answer and the operations nearest to the anomaly, in order of time', async () => {
  const core = Array.from({ length: 40 }, (_, index) => index);
  const data = await trialWith({ operations: core.map((at) => read(at, null)) });
  const { operations, total } = selectShownCore(data, anomaly(40, { core, culprit: 0 }));
  expect({ total, shown: operations.map(({ index }) => index) }).toEqual({ total: 40, shown: [0, ...core.slice(5)] });
  const withStates = anomaly(40, { core, culprit: 39, facts: { possibleStates: ['2'] } });
  expect(selectShownCore(data, withStates).operations.map(({ index }) => index)).toEqual(core.slice(-8));
});

it('a transaction is cut to the steps and the elements that matter', () => {
  const list = [1, 2, 3, 4, 5];
  const whole = transaction(1, ['r', 'x', list], ['append', 'y', 1], ['r', 'z', list]);
  const steps = [
    [0, 0, 3],
    [1, 1, 1],
    [0, 2, 9],
  ] as const;
  expect(trimToRelevantSteps(whole, anomaly(1, { facts: { steps } })).result).toEqual([
    ['r', 'x', ['…', 2, 3, 4, '…']],
    ['r', 'z', ['…', 4, 5]],
  ]);
});

it.each<{ name: string; operations: Operation[]; arrows: string[] }>([
  {
    name: 'write skew',
    operations: [
      transaction(1, ...[...'abcdex'].map((key) => ['r', key, []]), ['append', 'y', 1]),
      transaction(1, ['r', 'y', []], ['append', 'x', 2]),
      transaction(2, ['r', 'x', [2]], ['r', 'y', [1]]),
    ],
    arrows: ['A read x → [] did not see B append 2 to x', 'B read y → [] did not see A append 1 to y'],
  },
  {
    name: 'a lost update',
    operations: [
      transaction(1, ['r', 'x', []], ['append', 'x', 1]),
      transaction(1, ['r', 'x', []], ['append', 'x', 2]),
    ],
    arrows: ['A read x → [] did not see B append 2 to x', 'B read x → [] did not see A append 1 to x'],
  },
  {
    name: 'an aborted read',
    operations: [
      { ...transaction(1, ['append', 'x', 1]), outcome: 'fail', result: null },
      transaction(2, ['r', 'x', [1]]),
    ],
    arrows: ['A append 1 to x was seen by B read x → [1]'],
  },
])('the arrows of $name join the steps that prove it', async ({ operations, arrows }) => {
  const data = await trialWith({ operations }, 'list-append');
  const graph = buildTransactionGraph(createReportContext(data), data.verdict.anomalies[0]!)!;
  const stepAt = ({ box, line }: { box: number; line: number }) =>
    `${graph.boxes[box]?.letter} ${graph.boxes[box]?.lines[line]?.text}`;
  expect(graph.arrows.map(({ from, phrase, to }) => `${stepAt(from)} ${phrase} ${stepAt(to)}`).sort()).toEqual(arrows);
});
