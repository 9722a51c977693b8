import fc from 'fast-check';
import { expect, test } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { accountOf } from '../../reports/trial/sentence/anomaly-sentence.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { carriedOut, type Drawn, drawnOperation, hasOrder } from '../checker/random-histories.ts';

/** The named operations, and as a plain write each other one that could explain one of their answers. */
function withWrites(named: readonly Operation[], all: readonly Operation[]): Operation[] {
  const explains = (written: Json, { f, value, result, outcome, error }: Operation): boolean => {
    if (f !== 'cas') return f === 'read' && result === written;
    const [expected] = value as readonly Json[];
    return error === 'mismatch' ? expected !== written : outcome === 'ok' && expected === written;
  };
  const writes = all.flatMap((one) => {
    if (named.includes(one) || one.f === 'read' || one.outcome === 'fail') return [];
    const [before, value = null] = one.f === 'cas' ? (one.value as readonly Json[]) : [undefined, one.value];
    return before !== value && named.some((answer) => explains(value, answer)) ? [{ ...one, f: 'write', value }] : [];
  });
  return [...named, ...writes];
}

/** With slow writes, only reads show which value is the newer one. */
const slowWrite = (one: Drawn): Drawn =>
  one.kind === 'write' ? { ...one, start: one.start % 5, length: 60 } : { ...one, length: 1, lie: one.b };

test('the operations that a sentence about a register names are a violation by themselves', async () => {
  const samples = fc.sample(fc.array(drawnOperation(2), { minLength: 4, maxLength: 8 }), { seed: 1, numRuns: 1500 });
  let withThree = 0;
  for (const drawn of samples.flatMap((one) => [one, one.map(slowWrite)])) {
    const operations = carriedOut(drawn);
    if (hasOrder(operations)) continue;
    const verdict = await judge(operations, { model: 'cas-register', initial: null });
    const data = { ...trialOfHistory('h', operations, verdict, {}, []), placeOf: (index: number) => `<${index}>` };
    // "No possible order" leaves its operations to the picture.
    for (const anomaly of verdict.anomalies.filter(({ shape }) => shape !== 'no-order'))
      for (const detail of ['full', 'brief'] as const) {
        const { fact } = accountOf(data, anomaly, detail);
        const named = operations.filter(({ index }) => fact.includes(`<${index}>`));
        expect(hasOrder(withWrites(named, operations)), `${fact} ${JSON.stringify(operations)}`).toBe(false);
        if (detail === 'full' && named.length === 3) withThree++;
      }
  }
  expect(withThree).toBeGreaterThan(0);
});
