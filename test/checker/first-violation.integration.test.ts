/** One confirmed violation decides a history, so it must not wait for keys that are hard to search. */

import { expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import { createUserModel } from '../../checker/models/registry.ts';
import type { Operation } from '../../history/operation.ts';

const STEPS_MAX = 300_000;

/** Each order of the notes gives another state, and the search knows no shortcut for this model. */
const model = createUserModel('notes', {
  init: () => '',
  step: (state, { f, value }, result) => (f === 'note' ? `${state}${value}` : result === state ? state : undefined),
});

/** Notes that all overlap, or that follow each other, and then a read. */
function notes(key: string, count: number, overlap: boolean, isRight: boolean): Omit<Operation, 'index'>[] {
  const values = Array.from({ length: count }, (_, at) => at);
  const common = { key, outcome: 'ok', error: null, node: null, value: null, result: null } as const;
  const end = 10 * count;
  return [
    ...values.map((at) => {
      const times = { invokedAt: 10 * at, completedAt: overlap ? end : 10 * at + 5 };
      return { ...common, ...times, process: at, f: 'note', value: at };
    }),
    {
      ...common,
      process: 0,
      f: 'read',
      result: isRight ? values.join('') : '?',
      invokedAt: end + 1,
      completedAt: end + 2,
    },
  ];
}

const judgeKeys = (keys: readonly Omit<Operation, 'index'>[][], onlyPass = false) =>
  judge(
    keys
      .flat()
      .sort((a, b) => a.invokedAt - b.invokedAt)
      .map((one, index) => ({ ...one, index, process: index })),
    { model, stepsMax: STEPS_MAX, onlyPass },
  );

const hard = (key: string) => notes(key, 14, true, false);

it('hard keys get a short search after a violation, and the verdict counts them', async () => {
  const verdict = await judgeKeys([
    hard('a'),
    hard('b'),
    notes('wrong', 20, false, false),
    notes('ok', 5, false, true),
  ]);
  expect(verdict).toMatchObject({ outcome: 'violation', anomalies: [{ key: 'wrong' }] });
  expect(verdict.codedReasons).toMatchObject([{ code: 'keys-undecided', data: { count: 2 } }]);
  expect(verdict.statistics.steps).toBeLessThan(STEPS_MAX / 5);
});

it('a long but easy key is decided before many short and hard ones have used up the limit', async () => {
  const many = Array.from({ length: 30 }, (_, at) => hard(`k${at}`));
  expect((await judgeKeys([...many, notes('wrong', 20, false, false)])).outcome).toBe('violation');
});

it('easy keys are still decided after a violation', async () => {
  const verdict = await judgeKeys([
    notes('a', 2, false, false),
    notes('b', 4, true, false),
    notes('c', 9, false, true),
  ]);
  expect(verdict.anomalies.map(({ key }) => key).sort()).toEqual(['a', 'b']);
  expect(verdict.reasons).toEqual([]);
});

it('a check that asks only for a pass ends at the first rejection', async () => {
  const verdict = await judgeKeys([hard('a'), notes('wrong', 2, false, false)], true);
  expect(verdict.outcome).toBe('unknown');
  expect(verdict.statistics.steps).toBeLessThan(100);
});
