import { expect, test } from 'vitest';
import { judge } from '../../../checker/judge.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import type { Operation } from '../../../history/operation.ts';

const OPERATIONS = 40;
const CLIENTS = 5;

/** Overlapping adds and reads of a counter, all correct except that one acknowledged add is lost. */
function buildCounterHistory(seed: number): Operation[] {
  let randomState = seed;
  const nextInt = (sides: number): number => {
    randomState = (Math.imul(randomState, 1_103_515_245) + 12_345) >>> 0;
    return (randomState >>> 16) % sides;
  };
  const free = new Array<number>(CLIENTS).fill(0);
  const drawn = Array.from({ length: OPERATIONS }, (_, at) => {
    const process = at % CLIENTS;
    const invokedAt = (free[process] as number) + nextInt(300);
    const point = invokedAt + 1 + nextInt(300);
    const completedAt = point + 1 + nextInt(300);
    free[process] = completedAt + 1;
    return {
      process,
      f: ['add', 'read', 'add-and-get'][nextInt(3)] as string,
      amount: 1 + nextInt(9),
      invokedAt,
      point,
      completedAt,
    };
  });
  const lost = drawn.findLastIndex(({ f }, at) => f === 'add' && at < OPERATIONS - CLIENTS);
  const results = new Map<number, number>();
  let count = 0;
  const inOrder = drawn.map((one, at) => ({ ...one, at })).sort((a, b) => a.point - b.point);
  for (const { at, f, amount } of inOrder) {
    if (f !== 'read' && at !== lost) count += amount;
    if (f !== 'add') results.set(at, count);
  }
  return drawn
    .map((one, at) => ({ ...one, result: results.get(at) ?? null }))
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map(({ process, f, amount, invokedAt, completedAt, result }, index) => {
      const value = f === 'read' ? null : amount;
      const times = { invokedAt, completedAt };
      return { index, process, f, key: null, value, outcome: 'ok', result, error: null, ...times, node: null };
    });
}

const startOf = ({ facts }: Anomaly): number | null => {
  const { startsFrom } = facts as { startsFrom?: { operation: number } };
  return startsFrom?.operation ?? null;
};

test('an explanation gives the observed state that later results contradict, and does not blame the observer', async () => {
  let begun = 0;
  for (let seed = 0; seed < 60; seed++) {
    const operations = buildCounterHistory(seed);
    const { anomalies } = await judge(operations, { model: 'counter' });
    for (const anomaly of anomalies) {
      const start = startOf(anomaly);
      if (start === null) continue;
      begun++;
      const texts = anomaly.argument.map(({ text }) => text);
      expect(texts[0], `seed ${seed}`).toBe(`After this operation the state was ${operations[start]?.result}.`);
      expect(texts.join(' '), `seed ${seed}`).not.toMatch(/At first|the state is 0/);
      expect(anomaly.core, `seed ${seed}`).toContain(start);
      expect(anomaly.culprit, `seed ${seed}`).not.toBe(start);
      expect(anomaly.argument[0]?.operations, `seed ${seed}`).toEqual([start]);
    }
  }
  expect(begun).toBeGreaterThan(0);
});
