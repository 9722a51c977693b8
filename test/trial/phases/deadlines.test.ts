import { expect, it } from 'vitest';
import { MS, SECOND } from '../../../history/time-units.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { runCoroutine } from '../../../trial/phases/coroutine.ts';
import { Deadlines } from '../../../trial/phases/deadlines.ts';
import type { Clock } from '../../../world/world.ts';

/** When the last look began, in seconds, for a store that never recovers. */
function findLastLook(params?: FaultRecord['params']): number {
  let now = 10 * SECOND;
  const clock = {
    now: () => now,
    after(delayNs: number, done: () => void) {
      now += delayNs;
      done();
    },
  } as Clock;
  const deadlines = new Deadlines(clock, 2000);
  if (params)
    deadlines.onFault({ kind: 'clock', params, targets: ['n1'], startedAt: 5 * SECOND, endedAt: now } as never);
  runCoroutine(
    deadlines.poll(() => 'down', { pauseNs: () => 700 * MS }),
    () => {},
  );
  return now / SECOND;
}

it('the last attempt begins just after the deadline', () => {
  expect(findLastLook()).toBeGreaterThan(12);
  expect(findLastLook()).toBeCloseTo(12);
});

it.each([
  [{ pattern: 'jump', offsetMs: 60_000 }, 72],
  [{ pattern: 'jump', offsetMs: -60_000 }, 12],
  [{ pattern: 'strobe', offsetMs: -60_000 }, 72],
  [{ pattern: 'drift', offsetMs: 60_000 }, 42],
] as const)('after a clock fault with %j, the time that healing stepped back is added', (params, seconds) => {
  expect(findLastLook(params)).toBeCloseTo(seconds);
});

it('a wait may count from before the start of its trial', () => {
  expect(new Deadlines({} as Clock, 30_000).after(-20 * SECOND)).toBe(10 * SECOND);
});
