import { describe, expect, it } from 'vitest';
import type { QueueInput, QueueOutput } from '../../src/models/queues.ts';
import type { CheckOperation } from '../../src/operation.ts';
import { createRepeatedQueueSearch } from '../../src/queues/repeated-values.ts';
import { createGeneralSearch } from '../../src/search/general.ts';
import type { Search } from '../../src/search/search.ts';
import { buildTimeline } from '../../src/timeline.ts';
import { verify } from '../../src/verify.ts';
import { createRandom, randomHistory } from '../histories.ts';
import { seriesLength } from '../series-length.ts';
import { queueSubject } from '../subjects.ts';

/** The long run uses more histories, and different ones. */
const HISTORIES = seriesLength({ suite: 400, nightly: 1500 });

const subject = queueSubject();

interface Drawn {
  readonly operations: readonly CheckOperation<QueueInput, QueueOutput>[];
  readonly optional: Uint8Array;
}

/** Some open operations have a known result: if they took effect, they did so with that result. */
const drawCase = (seed: number): Drawn => {
  const random = createRandom(~seed);
  const shape = { operations: 8 + random.nextInt(10), processes: 4, openPercent: 10, wrongPercent: 80 };
  const operations = randomHistory(subject, shape, seed).map((one) =>
    random.nextInt(12) === 0 ? { ...one, return: null } : one,
  );
  const share = random.nextInt(10);
  return { operations, optional: Uint8Array.from(operations, () => (random.nextInt(10) < share ? 1 : 0)) };
};

const outcomeOf = (search: Search): string => search.advance(Number.POSITIVE_INFINITY, () => false);

const general = ({ operations, optional }: Drawn): string =>
  outcomeOf(createGeneralSearch(subject.model, buildTimeline(operations), { optional }));

const inQueueOrder = ({ operations, optional }: Drawn): string =>
  outcomeOf(createRepeatedQueueSearch(buildTimeline(operations) as never, optional)!);

const countWrong = (variant: (drawn: Drawn) => string): { wrong: number; violations: number; passes: number } => {
  const count = { wrong: 0, violations: 0, passes: 0 };
  for (let seed = 0; seed < HISTORIES; seed++) {
    const history = drawCase(seed);
    const outcome = general(history);
    count[outcome === 'pass' ? 'passes' : 'violations']++;
    if (variant(history) !== outcome) count.wrong++;
  }
  return count;
};

describe('the queue-order search with optional operations', () => {
  it('agrees with the general search', () => {
    const { wrong, violations, passes } = countWrong(inQueueOrder);
    expect(wrong).toBe(0);
    expect(Math.min(violations, passes)).toBeGreaterThan(HISTORIES / 10);
  });

  it('returns, for a pass, an order that includes every required operation', () => {
    let passes = 0;
    for (let seed = 0; seed < HISTORIES; seed++) {
      const { operations, optional } = drawCase(seed);
      const timeline = buildTimeline(operations);
      const search = createRepeatedQueueSearch(timeline as never, optional)!;
      if (outcomeOf(search) !== 'pass') continue;
      passes++;
      const order = Array.from(search.linearization());
      const used = new Set(order);
      const left = operations.filter((_, at) => used.has(at) || optional[at] === 0);
      const wrong = verify(
        subject.model,
        left,
        order.map((at) => operations[at]!.id),
      );
      expect(wrong, `seed ${seed}`).toBeNull();
    }
    expect(passes).toBeGreaterThan(HISTORIES / 10);
  });

  it('would fail this test if optional operations could take effect at any later time', () => {
    const late = ({ operations, optional }: Drawn): string =>
      inQueueOrder({
        operations: operations.map((one, at) => (optional[at] === 1 ? { ...one, return: null } : one)),
        optional,
      });
    expect(countWrong(late).wrong).toBeGreaterThan(0);
  });

  it('would fail this test if optional operations were required or forbidden', () => {
    const bound = (history: Drawn): string => inQueueOrder({ ...history, optional: history.optional.map(() => 0) });
    const gone = ({ operations, optional }: Drawn): string => {
      const kept = operations.filter((_, at) => optional[at] === 0);
      return inQueueOrder({ operations: kept, optional: new Uint8Array(kept.length) });
    };
    expect(countWrong(bound).wrong).toBeGreaterThan(0);
    expect(countWrong(gone).wrong).toBeGreaterThan(0);
  });
});
