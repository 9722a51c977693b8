import { expect, it } from 'vitest';
import type { IoEvent } from '../../../history/io-events.ts';
import { planWithoutFileCalls } from '../../../series/debug/earlier-numbers.ts';

const EVENTS = (['open', 'sync', 'rename', 'remove', 'sync', 'open', 'sync'] as const).map(
  (kind, index): IoEvent => ({ kind, number: index + 1, at: index, node: 'n1', file: 'log', end: null }),
);

const translate = (events: readonly IoEvent[], event: number) =>
  planWithoutFileCalls({ events, total: 7, fileCallCount: 4 }, () => ({ gdb: { points: [event], onStopped() {} } })).gdb
    ?.points[0];

it('stops at the event that version 0.3 gave a number, even if the oldest events were dropped', () => {
  expect([1, 2, 3].map((number) => translate(EVENTS, number))).toEqual([2, 5, 7]);
  expect(translate(EVENTS.slice(3), 2)).toBe(5);
  expect(() => translate(EVENTS.slice(3), 1)).toThrow('leaves that event out');
});
