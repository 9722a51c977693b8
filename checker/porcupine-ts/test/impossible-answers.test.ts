import { describe, expect, it } from 'vitest';
import { check } from '../src/check.ts';
import type { Value } from '../src/model.ts';
import { type CounterInput, type CounterOutput, counter, findImpossibleCount } from '../src/models/counter.ts';
import { queue } from '../src/models/queues.ts';
import { set } from '../src/models/set.ts';
import type { CheckOperation } from '../src/operation.ts';
import { textbookSearch } from '../src/textbook-search.ts';
import { buildTimeline } from '../src/timeline.ts';
import { randomHistory } from './histories.ts';
import { longerHistory } from './longer-histories.ts';
import { LONGER_CASES } from './longer-subjects.ts';
import { counterSubject } from './subjects.ts';

const HISTORIES = 400;

type Counts = readonly CheckOperation<CounterInput, CounterOutput>[];

/**
 * Counts the random counter histories in which a result is declared impossible, and how many of those claims are wrong.
 */
const countClaims = (change: (operations: Counts) => Counts): { claims: number; wrong: number } => {
  const subject = counterSubject();
  const counts = { claims: 0, wrong: 0 };
  for (let seed = 0; seed < HISTORIES; seed++) {
    const shape = { operations: 9, processes: 4, openPercent: 20, wrongPercent: 60 };
    const operations = randomHistory(subject, shape, seed);
    if (findImpossibleCount(buildTimeline(change(operations))) < 0) continue;
    counts.claims++;
    if (textbookSearch(subject.model, operations).outcome !== 'violation') counts.wrong++;
  }
  return counts;
};

/** By default, each operation follows the previous one. */
const buildSequentialHistory = <I, O>(
  ...operations: readonly { input: I; output?: O; open?: true }[]
): CheckOperation<I, O>[] =>
  operations.map(({ input, output, open }, id) => ({
    id,
    process: id,
    input,
    output,
    call: 2 * id,
    return: open ? null : 2 * id + 1,
  }));

describe('an impossible result', () => {
  it('is never reported for a linearizable counter history', () => {
    const { claims: count, wrong } = countClaims((operations) => operations);
    expect(wrong).toBe(0);
    expect(count).toBeGreaterThan(10);
  });

  it('would be reported wrongly if open operations were ignored', () => {
    const returned = (operations: Counts): Counts => operations.filter((one) => one.return !== null);
    expect(countClaims(returned).wrong).toBeGreaterThan(0);
  });

  it('for a counter lies outside the range of all possible increments and decrements', () => {
    const add = (amount: number) => ({ input: { f: 'add', amount } as const, output: null });
    const read = (output: number) => ({ input: { f: 'read' } as const, output });
    const findImpossible = (amounts: readonly number[], count: number): number =>
      findImpossibleCount(
        buildTimeline(buildSequentialHistory<CounterInput, number | null>(...amounts.map(add), read(count))),
        10,
      );
    expect([12, 13, 5, 4].map((count) => findImpossible([2, -5], count))).toEqual([-1, 2, -1, 2]);
    // Floating-point sums depend on the order of addition.
    expect(findImpossible([0.1, 0.2], 11)).toBe(-1);
    expect(findImpossible([Number.MAX_SAFE_INTEGER, 1], -3)).toBe(-1);
  });

  it('decides a history too hard to search, and forms a core on its own', () => {
    // Forty open takes and puts of few values: too many orders for any search, and one take of a value that was never
    // put.
    const crowd = Array.from({ length: 1500 }, (_, id) => ({
      id,
      process: id,
      input: id % 2 === 0 ? ({ f: 'put', value: id % 10 } as const) : ({ f: 'take' } as const),
      output: id % 2 === 0 ? null : id % 30 === 29 ? undefined : ((((id * 7) % 5) * 2) as Value),
      call: id,
      return: id % 30 === 29 ? null : id + 45,
    }));
    const stray = { id: 1500, process: 1, input: { f: 'take' } as const, output: 99, call: 1600, return: 1601 };
    const { outcome, partitions } = check(queue(), [...crowd, stray], { stepsMax: 1_000_000, explainMax: 1 });
    expect(outcome).toBe('violation');
    expect(partitions[0]!.violation).toMatchObject({
      core: [1500],
      minimal: true,
      confirmedBy: 'enumeration',
      stuckAt: 1500,
    });
  });

  it.each(['queue', 'stack'])('decides a %s of unique values in which many takes never returned', (name) => {
    const { subject } = LONGER_CASES[`${name}, unique values`]!;
    const { operations } = longerHistory(subject, { operations: 1000, clients: 7 }, 13);
    const [part] = check(subject.model, operations, { stepsMax: 100_000 }).partitions;
    expect(part!.violation).toMatchObject({ confirmedBy: 'enumeration' });
  });

  it('from a whole-set read forms a core on its own, without the adds of the other elements', () => {
    const adds = Array.from({ length: 60 }, (_, value) => ({
      id: value,
      process: value,
      input: { f: 'add', value } as const,
      output: null,
      call: value,
      return: 100,
    }));
    const output = [...adds.keys(), 99];
    const read = { id: 60, process: 60, input: { f: 'read' } as const, output, call: 60, return: 101 };
    const [part] = check(set(), [...adds, read]).partitions;
    expect(part!.violation).toMatchObject({ core: [60], minimal: true, confirmedBy: 'enumeration' });
  });

  it('has a core without the writers whose amounts cannot add up to it', () => {
    const adds = Array.from({ length: 5 }, (_, at) => ({ input: { f: 'add', amount: at + 1 } as const, output: null }));
    const history = buildSequentialHistory<CounterInput, number | null>(...adds, {
      input: { f: 'read' },
      output: 5000,
    });
    expect(check(counter(), history).partitions[0]!.violation).toMatchObject({ core: [5], minimal: true });
  });
});
