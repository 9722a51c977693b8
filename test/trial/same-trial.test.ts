import { expect, it } from 'vitest';
import type { Verdict } from '../../checker/verdict.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { digestAnswers, isSameTrial } from '../../trial/determinism.ts';

const answering = (result: Json) => ({
  traceHash: 'same',
  answersDigest: digestAnswers([{ index: 0, outcome: 'ok', result } as Operation], {
    anomalies: [],
  } as unknown as Verdict),
});

it.each<[Json, Json]>([
  [[['r', 'x', [1, 2, 4]]], [['r', 'x', [1, 3, 4]]]],
  [{ a: 1 }, { b: 1 }],
  [1.25, 1.5],
])('runs with one trace hash are different trials if they answer %j and %j', (one, other) => {
  expect(isSameTrial(answering(one), answering(one))).toBe(true);
  expect(isSameTrial(answering(one), answering(other))).toBe(false);
});
