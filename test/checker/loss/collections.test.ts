import { describe, expect, it } from 'vitest';
import { findLostQueueElements, findMissedSetElements } from '../../../checker/loss/collections.ts';
import type { Json, Operation } from '../../../history/operation.ts';

type Step = readonly [outcome: Operation['outcome'], f: string, value: Json, result: Json];

/** Operations one after the other. */
function operationsOf(steps: readonly Step[]): Operation[] {
  return steps.map(([outcome, f, value, result], index) => ({
    ...{ index, process: 0, f, key: 'k', value, result, outcome, error: null, node: null },
    ...{ invokedAt: index * 10, completedAt: outcome === 'info' ? null : index * 10 + 5 },
  }));
}
function lostIn(...steps: readonly Step[]): number[] {
  const operations = operationsOf(steps);
  const missed = findMissedSetElements(operations).map(({ write }) => write);
  return [...missed, ...findLostQueueElements(operations)].map(({ index }) => index);
}

describe('a confirmed write is lost', () => {
  it('if the last read of its set does not have it', () => {
    const adds = [1, 2, 3].map((value) => ['ok', 'add', value, null] as const);
    expect(lostIn(...adds, ['ok', 'read', null, [1]], ['ok', 'read', null, [3, 1]])).toEqual([1]);
    expect(lostIn(...adds, ['ok', 'read', null, null])).toEqual([0, 1, 2]);
  });

  it('but not if it was never confirmed, or no read followed', () => {
    expect(
      lostIn(
        ['info', 'add', 1, null],
        ['fail', 'add', 2, null],
        ['ok', 'add', 4, null],
        ['ok', 'read', null, [4]],
        ['ok', 'add', 3, null],
      ),
    ).toEqual([]);
  });

  it('if the queue is empty and nobody dequeued it', () => {
    const enqueues = [1, 2, 3].map((value) => ['ok', 'enqueue', value, null] as const);
    expect(lostIn(...enqueues, ['ok', 'dequeue', null, 2])).toEqual([]);
    expect(lostIn(...enqueues, ['ok', 'dequeue', null, 2], ['ok', 'dequeue', null, null])).toEqual([0, 2]);
  });

  it('but not if an unanswered request may have taken it', () => {
    const enqueues = [1, 2, 3].map((value) => ['ok', 'enqueue', value, null] as const);
    expect(lostIn(...enqueues, ['info', 'dequeue', null, null], ['ok', 'dequeue', null, null])).toEqual([1, 2]);
  });
});
