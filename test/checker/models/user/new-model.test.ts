import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../../../checker/files/check-history.ts';
import { translateOperations } from '../../../../checker/linearizability.ts';
import type { HistoryModel } from '../../../../checker/models/history-model.ts';
import { createUserModel, resolveModel } from '../../../../checker/models/registry.ts';
import { readHistory } from '../../../../history/files/read-history.ts';

const max = createUserModel('max', {
  init: () => 0,
  step: (state, { f, value }, result) => {
    if (f === 'raise') return Math.max(Number(state), Number(value));
    return result === undefined || result === state ? state : undefined;
  },
});

it.each([
  ['highest,,5', 'pass'],
  ['highest,,3', 'violation'],
  ['raise,6,done', 'vacuous'],
])('a model with operation names of its own: raising to 5, then %s is %s', async (second, outcome) => {
  const table = `client,operation,value,result,start,end\n0,raise,5,,0,1\n1,${second},2,3\n`;
  const history = await readHistory(Readable.from([table]));
  expect(await checkHistory('max.csv', history, { model: max })).toMatchObject({ outcome });
});

it('a model without describe is explained with its operation names, not JSON', async () => {
  const table = 'client,operation,value,result,start,end\n0,raise,5,,0,1\n1,highest,,0,2,3\n';
  const { verdict } = await checkHistory('max.csv', await readHistory(Readable.from([table])), { model: max });
  expect(verdict?.anomalies[0]?.argument.at(-1)?.text).toBe('Then highest → 0 is impossible.');
});

it('with one column for arguments and results, the roles of a new model say which is which', async () => {
  const { operations } = await readHistory(
    Readable.from(['client,op,value,start,end\n0,raise,5,0,1\n1,highest,5,2,3\n']),
  );
  const model = {
    ...(resolveModel(max, operations) as HistoryModel),
    functions: { raise: 'puts', highest: 'reads' },
  } as const;
  expect(translateOperations(operations, model).map(({ output }) => output)).toEqual([null, 5]);
});

it.each([
  [2, 'pass'],
  [1, 'violation'],
])('ids in the value column: 1, then %i is a %s', async (id, outcome) => {
  const table = `client,op,value,start,end\n0,generate,1,0,1\n1,generate,${id},2,3\n`;
  const checked = async (options = {}) =>
    checkHistory('ids.csv', await readHistory(Readable.from([table]), options), {});
  // The values might be arguments, so they count as ids only if the user says so.
  expect((await checked()).error).toContain('expected an id');
  expect(await checked({ columns: 'result=value' })).toMatchObject({ outcome });
});
