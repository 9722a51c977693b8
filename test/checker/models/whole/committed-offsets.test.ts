import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { logModel } from '../../../../checker/models/whole/log.ts';
import type { Invocation, Json, Operation } from '../../../../history/operation.ts';
import { COMMIT, LIST_COMMITTED } from '../../../../history/operation-names.ts';
import { kafka } from '../../../../workload/kafka.ts';
import { WorkloadRun } from '../../../../workload/run.ts';

type Step = Partial<Operation> & Pick<Operation, 'f'>;

const USUAL = { process: 0, key: 'k', value: null, result: null, outcome: 'ok', error: null, node: 'n1' } as const;
const OFFSETS = [0, 10, 20, 30];
const SENDS = OFFSETS.map((offset): Step => ({ f: 'send', value: offset, result: offset }));

const poll = (process: number): Step => ({ f: 'poll', process, value: 0, result: OFFSETS.map((one) => [one, one]) });
const commit = (process: number, value: number, rest: Partial<Operation> = {}): Step => ({
  f: COMMIT,
  process,
  value,
  ...rest,
});
const consume = (process: number, offset: number): Step[] => [poll(process), commit(process, offset)];
const list = (result: Json, rest: Partial<Operation> = {}): Step => ({
  f: LIST_COMMITTED,
  process: 9,
  result,
  ...rest,
});

function judgeLog(history: readonly Operation[]): string {
  const { anomalies, outcome } = logModel.judge(history, { model: 'log' });
  return anomalies[0]?.shape ?? outcome;
}

describe('committed offsets', () => {
  it.each<[string, string, Step[]]>([
    ['the highest commit', 'pass', [...consume(1, 20), ...consume(2, 10), list(20)]],
    ['the latest commit', 'pass', [...consume(1, 20), ...consume(2, 10), list(10)]],
    ['either of two concurrent commits', 'pass', [poll(1), poll(2), commit(1, 10), commit(2, 20), list(10)]],
    ['a commit that timed out', 'pass', [poll(1), commit(1, 10, { outcome: 'info' }), ...consume(2, 20), list(10)]],
    ['the next offset to consume', 'pass', [...consume(1, 20), list(21)]],
    ['nothing for a commit of 0', 'pass', [...consume(1, 0), list(null)]],
    ['a node that catches up', 'pass', [...consume(1, 20), list(-1), list(20)]],
    ['a listing before the acknowledgement', 'unknown', [poll(1), list(null), commit(1, 20)]],
    ['a stale listing of a consumer', 'unknown', [...consume(1, 20), list(null, { process: 1 })]],
    ['a stale listing, and then no answer', 'unknown', [...consume(1, 20), list(0), list(null, { outcome: 'info' })]],
    ['a discarded commit', 'lost-commit', [...consume(1, 20), list(null)]],
    ['an overwritten commit', 'lost-commit', [...consume(1, 10), ...consume(2, 20), list(10)]],
    ['a commit that one node lacks', 'lost-commit', [...consume(1, 20), list(0, { node: 'n2' }), list(20)]],
    ['an offset beyond an uncommitted message', 'commit-too-high', [...consume(1, 10), list(21)]],
  ])('judges %s as %s', (_, expected, steps) => {
    const history = [...SENDS, ...steps].map((step, index) => ({
      ...USUAL,
      index,
      invokedAt: 2 * index,
      completedAt: 2 * index + 1,
      ...step,
    }));
    expect(judgeLog(history)).toBe(expected);
  });

  it('has the final reads wait for exactly those listings that the checker rejects, and never for a correct store', async () => {
    const property = fc.property(fc.nat(), fc.array(fc.nat(2), { minLength: 150, maxLength: 200 }), (seed, turns) => {
      const run = new WorkloadRun(kafka, { seed, keys: 1, operationsPerKey: 1000 });
      const history: Operation[] = [];
      const log: Json[] = [];
      let now = 0;
      let latest = 0;
      const apply = ({ f, value }: Invocation): Json => {
        if (f === 'send') return log.push(value) - 1;
        if (f === 'poll') return [...log.entries()].slice(Number(value));
        if (f === COMMIT) latest = Number(value);
        return f === COMMIT ? null : latest;
      };
      /** Others may run between an operation's start, its effect and its answer. */
      function* operate(process: number, asked: Invocation, answer = apply): Generator<void> {
        const index = history.length++;
        const invokedAt = now++;
        yield;
        const result = answer(asked);
        yield;
        run.onCompleted(process, asked, { outcome: 'ok', result, error: null });
        history[index] = { ...USUAL, ...asked, index, process, result, invokedAt, completedAt: now++ };
      }
      const open: Generator<void>[] = [];
      for (const [count, client] of turns.entries())
        if (open[client]?.next().done ?? true) open[client] = operate(client, run.next(client, count));
      for (const steps of open) Array.from(steps ?? []);
      Array.from(operate(9, { f: 'poll', key: 'k1', value: 0 }));
      const listing = { f: LIST_COMMITTED, key: 'k1', value: null };
      expect(run.readOn(listing, latest)).toBeNull();
      for (let listed = 0; listed <= latest; listed++) {
        Array.from(operate(9, listing, () => listed));
        expect(judgeLog(history) === 'lost-commit').toBe(run.readOn(listing, listed) === 'behind');
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 100 });
  });
});
