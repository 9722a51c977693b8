import { expect, it } from 'vitest';
import { findEveryAnomaly } from '../../checker/every-anomaly.ts';
import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { examineTrial } from '../../series/identity/examine.ts';

type Step = readonly [f: string, value: Json, result?: Json, key?: string];

const buildSerialHistory = (steps: readonly Step[]): Operation[] =>
  steps.map(([f, value, result = null, key = 'k'], index) => {
    const times = { invokedAt: 2 * index, completedAt: 2 * index + 1 };
    return { index, process: 0, f, key, value, result, outcome: 'ok', error: null, node: 'n1', ...times };
  });
const read = (result: Json, key = 'k'): Step => ['read', null, result, key];
const staleRead = (key = 'k'): Step[] => [['write', 1, null, key], ['write', 2, null, key], read(1, key)];
const staleKeys = Array.from({ length: 12 }, (_, n) => staleRead(`k${n}`)).flat();

function examine(steps: readonly Step[], options: JudgeOptions, timeMs = 60_000) {
  const { anomalies, isComplete } = findEveryAnomaly(buildSerialHistory(steps), options, timeMs);
  return { kinds: [...new Set(anomalies.map(({ shape }) => shape))], isComplete };
}

it.each<[string, JudgeOptions, Step[]]>([
  ['many other keys', { model: 'register' }, [...staleKeys, read(7, 'z')]],
  ['another on its key', { model: 'register' }, [...staleRead(), read(7)]],
  ['another under a weak model', { model: 'register', expect: ['sequential'] }, [...staleRead(), read(7)]],
  ['an invented element', { model: 'set-full' }, [['add', 1], read([7])]],
  [
    'an invented message',
    { model: 'total-queue' },
    [
      ['enqueue', 1],
      ['dequeue', null, 7],
      ['dequeue', null],
    ],
  ],
  ['a job done twice', { model: 'jobs', expect: ['exactly-once'] }, [['submit', 1], ['submit', 2], read([1, 1])]],
  [
    'a wrong poll',
    { model: 'log' },
    [
      ['append', 'a', 0],
      ['append', 'b', 0],
      [
        'poll',
        0,
        [
          [0, 'a'],
          [1, 'c'],
        ],
      ],
    ],
  ],
])('finds the anomaly that a verdict omits behind %s', async (_, options, steps) => {
  const { anomalies } = await judge(buildSerialHistory(steps), options);
  const reported = [...new Set(anomalies.map(({ shape }) => shape))];
  const { kinds, isComplete } = examine(steps, options);
  expect({ reported: reported.length, found: kinds.length, isComplete }).toEqual({
    reported: 1,
    found: 2,
    isComplete: true,
  });
});

it.each([
  [1, 'stale-read'],
  [7, 'never-written'],
])('many wrong reads of %i are only of the kind %s', (value, kind) => {
  const reads = Array.from({ length: 600 }, (_, n) => read(n % 2 === 0 ? value : 2));
  expect(examine([['write', 1], ['write', 2], ...reads], { model: 'register' })).toEqual({
    kinds: [kind],
    isComplete: true,
  });
});

it('is incomplete if time runs out, or if an answer is malformed', () => {
  expect(examine(staleKeys, { model: 'register' }, 0).isComplete).toBe(false);
  for (const model of ['set', 'set-full'])
    expect(examine([['add', 1], read('garbled'), read([7])], { model }).isComplete).toBe(false);
});

it.each<[string, Step[], string[]]>([
  ['reads that disagree about it are the same symptom', [read(3), read(2)], ['stale-read']],
  [
    'a wrongly refused compare-and-set is another',
    [read(3), read(3), ['write', 4], read(4), ['cas', [4, 5], false]],
    ['stale-read', 'refused-cas'],
  ],
])('after a stale read and a slow write, %s', async (_, steps, kinds) => {
  const history = buildSerialHistory([...staleRead(), ['write', 3], ...steps]).map((operation) =>
    operation.value === 3 ? { ...operation, completedAt: 11 } : operation,
  );
  const verdict = await judge(history, { model: 'cas-register' });
  const symptoms = examineTrial(trialOfHistory('', history, verdict, { storeKey: 'a store' }, []), {});
  expect(symptoms.map(({ identified }) => identified?.anomaly.shape)).toEqual(kinds);
});
