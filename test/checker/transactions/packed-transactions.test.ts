import { expect, test } from 'vitest';
import { createRandom, drawHistory } from '../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../checker/judge.ts';
import { isPacked, PackedSteps } from '../../../history/formats/builder/packed-steps.ts';
import { type Json, type MutableOperation, type Operation, sortByInvocation } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';

const ROUNDS = seriesLength({ suite: 75, nightly: 300 });

const KINDS = ['list-append', 'rw-register'] as const;
const ODD: readonly Json[] = [null, 7, -0, 2 ** 40, 'r', 'w', 'append', [], [1], [[1]], [null], ['1'], { a: 1 }];

async function verdictOn(operations: readonly Operation[], model: string) {
  const verdict = await judge(operations, { model });
  return { ...verdict, statistics: { ...verdict.statistics, ms: 0 } };
}

test.each(KINDS)('packing changes neither the steps nor the verdict, even of garbled answers: %s', async (kind) => {
  const draw = createRandom(2);
  const garbled = (item: Json): Json => (draw(50) === 0 ? structuredClone(ODD[draw(ODD.length)] ?? null) : item);
  const outcomes = new Set<string>();
  let packedCount = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const plain = drawHistory(kind, draw).map(({ result = [], completedAt = null, ...one }): MutableOperation => {
      const answer = draw(10) === 0 ? null : result.map((step) => step.map(garbled));
      return { ...one, index: 0, f: 'txn', key: null, result: answer, error: null, completedAt, node: null };
    });
    sortByInvocation(plain);
    const steps = new PackedSteps();
    const packed = plain.map((one) => steps.pack(one));
    packedCount += packed.filter(isPacked).length;
    expect(packed.map((one) => ({ ...one }))).toEqual(plain);
    const model = KINDS[draw(6)] ?? 'auto';
    const verdict = await verdictOn(plain, model);
    expect(await verdictOn(packed, model), `round ${round}`).toEqual(verdict);
    outcomes.add(verdict.outcome);
  }
  expect([...outcomes]).toEqual(expect.arrayContaining(['pass', 'violation', 'broken']));
  expect(packedCount).toBeGreaterThan((5 * ROUNDS) / 3);
});
