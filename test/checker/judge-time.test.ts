import { expect, test, vi } from 'vitest';
import { judge } from '../../checker/judge.ts';
import type { Operation } from '../../history/operation.ts';

/** The time that passes with each clock read. */
const LOOK_MS = 0.5;
const SLOW_LOOK_MS = 100;

/** Sequential puts and takes; the last take returns the second-to-last value. */
function row(key: string, length: number): Operation[] {
  return Array.from({ length }, (_, at) => {
    const f = at % 2 === 0 ? 'enqueue' : 'dequeue';
    const value = (at >> 1) % 5;
    const result = at === length - 1 ? (value + 4) % 5 : value;
    return {
      index: 0,
      process: 0,
      f,
      key,
      value: f === 'enqueue' ? value : null,
      outcome: 'ok',
      result: f === 'dequeue' ? result : null,
      error: null,
      invokedAt: at * 10,
      completedAt: at * 10 + 5,
      node: null,
    };
  });
}

function numberOperations(...keys: readonly Operation[][]): Operation[] {
  return keys
    .flat()
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((operation, index) => ({ ...operation, index }));
}

/** Measures a check on a fake clock that advances with the work done. */
async function judgeWithin(operations: readonly Operation[], timeMs: number, lookMs = LOOK_MS) {
  let looks = 0;
  const clock = (): number => lookMs * looks;
  const watch = vi.spyOn(performance, 'now').mockImplementation(() => {
    looks++;
    return clock();
  });
  try {
    return { verdict: await judge(operations, { timeMs }), ms: clock() };
  } finally {
    watch.mockRestore();
  }
}

test('the time limit also covers explanations that find no small core', async () => {
  for (const timeMs of [400, 2000]) {
    const { verdict, ms } = await judgeWithin(numberOperations(row('k', 1200)), timeMs);
    expect(verdict.outcome).toBe('violation');
    expect(ms).toBeLessThan(1.2 * timeMs);
  }
});

test('failing keys share the remaining time', async () => {
  const easy: Operation[] = row('easy', 2);
  const { verdict, ms } = await judgeWithin(numberOperations(row('a', 600), row('b', 600), easy), 1500);
  expect(verdict.outcome).toBe('violation');
  expect(verdict.keys.find(({ key }) => key === 'easy')?.valid).toBe(false);
  expect(ms).toBeLessThan(1.2 * 1500);
});

test('a timeout message quotes the original limit', async () => {
  // The time is up at the second clock read, before anything is decided.
  const { verdict } = await judgeWithin(numberOperations(row('k', 200)), 1.2 * SLOW_LOOK_MS, SLOW_LOOK_MS);
  expect(verdict.reasons[0]).toContain(`out of time after ${1.2 * SLOW_LOOK_MS} ms; at peak concurrency`);
  expect(verdict.keys[0]?.reason).toContain(`out of time after ${1.2 * SLOW_LOOK_MS} ms`);
});

test('a stale read among repeated values is identified within the time limit', async () => {
  const operations = row('x', 20_000).map((one) => ({ ...one, f: one.f === 'enqueue' ? 'write' : 'read' }));
  const { verdict } = await judgeWithin(numberOperations(operations), 2000);
  expect(verdict.anomalies).toMatchObject([{ shape: 'stale-read', culprit: 19_999 }]);
});
