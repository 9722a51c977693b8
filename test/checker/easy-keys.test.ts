import { expect, test } from 'vitest';
import { LONG_HISTORY_OPERATIONS } from '../../checker/easy-keys.ts';
import { judge } from '../../checker/judge.ts';
import { generateBusyHistory } from '../../checker/porcupine-ts/bench/histories.ts';
import type { Verdict } from '../../checker/verdict.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { operation } from '../history/formats/text.ts';

const SIZE = LONG_HISTORY_OPERATIONS + 450;

/** Writes and reads in turn, on keys of 200 operations. The reads at these indexes find the write before last. */
const history = (...stale: number[]): Operation[] =>
  Array.from({ length: SIZE }, (_, index) => {
    const fields = index % 2 === 0 ? { f: 'write', value: index } : { result: index - (stale.includes(index) ? 3 : 1) };
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return operation({ index, key: `k${Math.floor(index / 200)}`, ...times, ...fields });
  });

test('a long history passes only if every key does, the first and the last included', async () => {
  expect(await judge(history())).toMatchObject({
    outcome: 'pass',
    statistics: { operations: SIZE, concurrencyMax: 1 },
  });
  const stale = [3, 20_003, SIZE - 1];
  const { anomalies } = await judge(history(...stale));
  expect(anomalies.map(({ shape, culprit }) => [shape, culprit])).toEqual(stale.map((index) => ['stale-read', index]));
});

/** Overlapping operations on two sets, of which some time out. A number and its text are different elements. */
function generateSetHistory(): Operation[] {
  const members = new Set<string>();
  let count = 0;
  const calls = generateBusyHistory<Pick<Operation, 'f' | 'key' | 'value'>, boolean>(
    { operations: SIZE, clients: 4, openPercent: 2 },
    (random) => {
      const number = (count++ >> 4) + random.nextInt(2);
      const f = ['add', 'remove', 'contains'][random.nextInt(3)] as string;
      return { f, key: random.nextInt(2) === 0 ? null : 'a', value: [number, `${number}`][random.nextInt(2)] as Json };
    },
    ({ f, key, value }) => {
      const name = JSON.stringify([key, value]);
      if (f === 'contains') return members.has(name);
      return f === 'remove' ? members.delete(name) : members.size < members.add(name).size;
    },
  );
  return calls.map(({ id: index, process, input, output, call: invokedAt, return: completedAt }) => {
    const outcome = completedAt === null ? 'info' : 'ok';
    return operation({ index, process, ...input, outcome, result: output ?? null, invokedAt, completedAt });
  });
}

const omitEffort = ({ keys, statistics, judging: _, ...verdict }: Verdict) => ({
  ...verdict,
  keys: keys.map((key) => ({ ...key, ms: 0 })),
  statistics: { ...statistics, steps: 0, ms: 0 },
});

const FOUND = { f: 'contains', key: null, outcome: 'ok', result: true } as const;
const FAILED_ADD = { f: 'add', key: null, outcome: 'fail', result: null } as const;
const SET_HISTORY = generateSetHistory();
const [FIRST_KEY = null, LATER_KEY = null] = new Set(SET_HISTORY.map(({ key }) => key));

test.each<[string, Verdict['outcome'], Partial<Operation>[]]>([
  ['correct answers', 'pass', []],
  ['an element that nobody added', 'violation', [{ ...FOUND, value: -1 }]],
  [
    'an element whose add failed',
    'violation',
    [
      { ...FAILED_ADD, value: -1 },
      { ...FOUND, value: -1 },
    ],
  ],
  [
    'an element of the other set',
    'violation',
    [
      { ...FOUND, f: 'add', key: 'a', value: -1 },
      { ...FOUND, value: -1 },
    ],
  ],
  [
    'violations on both keys',
    'violation',
    [
      { ...FOUND, key: LATER_KEY, value: -1 },
      { ...FOUND, key: FIRST_KEY, value: -1 },
    ],
  ],
  [
    'two invalid operations',
    'broken',
    [
      { ...FOUND, value: null },
      { ...FOUND, value: 1, completedAt: null },
    ],
  ],
])('a long set with %s gets the verdict of the full search', async (_what, outcome, added) => {
  const operations = SET_HISTORY.concat(
    added.map((fields, at) => {
      const index = SIZE + at;
      return operation({ index, invokedAt: 10 * index, completedAt: 10 * index + 5, ...fields });
    }),
  );
  const verdict = await judge(operations, { model: 'set' });
  // A limit on steps turns the first pass off.
  const searched = await judge(operations, { model: 'set', stepsMax: Number.MAX_SAFE_INTEGER });
  expect(verdict.outcome).toBe(outcome);
  expect(omitEffort(verdict)).toEqual(omitEffort(searched));
});

test('a long set that is read whole is not split by element', async () => {
  const operations = Array.from({ length: SIZE }, (_, index) => {
    const fields = index === SIZE - 1 ? { f: 'read', result: [] } : { f: 'add', value: index };
    return operation({ index, invokedAt: 10 * index, completedAt: 10 * index + 5, ...fields });
  });
  expect(await judge(operations, { model: 'set' })).toMatchObject({ outcome: 'violation' });
});
