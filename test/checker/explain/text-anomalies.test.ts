import { expect, it } from 'vitest';
import type { CheckedCall } from '../../../checker/explain/detection.ts';
import { type CheckedModel, tryEveryOrder } from '../../../checker/explain/proof.ts';
import { findTextAnomalies } from '../../../checker/explain/texts.ts';
import { kv } from '../../../checker/porcupine-ts/src/models/kv.ts';
import { createRandom, randomHistory } from '../../../checker/porcupine-ts/test/histories.ts';
import { randomStore } from '../../../checker/porcupine-ts/test/outage-subjects.ts';
import { seriesLength } from '../../series-length.ts';

const HISTORIES = Number(process.env.PORCUPINE_HISTORIES ?? seriesLength({ suite: 1000, nightly: 3000 }));
const model = kv() as CheckedModel;

const findProvedAnomaly = (calls: readonly CheckedCall[]) =>
  [...findTextAnomalies({ calls, initial: null, recorded: [], finalFrom: Infinity, isOutOfTime: () => false })].find(
    ({ proof = [] }) => tryEveryOrder(model, proof) !== null,
  )?.kind;

it('proves nothing about a correct history whose texts repeat and overlap', () => {
  for (let seed = 0; seed < HISTORIES; seed++) {
    const shape = { operations: 12, processes: 4, openPercent: 20, wrongPercent: 0 };
    expect(
      findProvedAnomaly(randomHistory(randomStore(createRandom(seed), null), shape, ~seed)),
      `seed ${seed}`,
    ).toBeUndefined();
  }
});

it.each([
  ['one text is a prefix of another', 'append v1, append v12, get v1'],
  ['a text is both put and appended', 'append x, put x, put a, append b, get a'],
  ['the key was deleted before', 'delete, append a, append b, get a'],
])('finds a stale read without a search where %s', (_, requests) => {
  const calls = requests.split(', ').map((request, id): CheckedCall => {
    const [f = '', value = null] = request.split(' ');
    return { id, process: 0, input: { f, key: 'k', value }, output: f === 'get' ? value : null, call: id, return: id };
  });
  expect(findProvedAnomaly(calls)).toBe('stale-read');
});
