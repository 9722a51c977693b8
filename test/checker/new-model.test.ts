import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../checker/check-files.ts';
import { addModel } from '../../checker/user-model.ts';
import { readHistory } from '../../history/read-history.ts';

addModel('max', {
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
  expect(await checkHistory('max.csv', history, { model: 'max' })).toMatchObject({ outcome });
});
