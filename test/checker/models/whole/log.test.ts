import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judgeOrError } from '../../../../checker/judge.ts';
import type { Operation } from '../../../../history/operation.ts';

type Step = Partial<Operation> & Pick<Operation, 'f' | 'value' | 'result'>;

const append = (value: string, result: number | null, rest: Partial<Operation> = {}): Step => ({
  f: 'append',
  value,
  result,
  ...rest,
});

/** `messages` is written as "0a 1b". */
function poll(value: number, messages: string, rest: Partial<Operation> = {}): Step {
  const result = [...messages.matchAll(/(\d+)(\S+)/g)].map(([, offset, message = '']) => [Number(offset), message]);
  return { f: 'poll', value, result, ...rest };
}

function judgeSteps(steps: readonly Step[]): string {
  const usual = { process: 0, key: 'k', outcome: 'ok', error: null, node: 'n1' } as const;
  const history = steps.map((step, index) => ({
    ...usual,
    index,
    invokedAt: 2 * index,
    completedAt: 2 * index + 1,
    ...step,
  }));
  const verdict = judgeOrError(history, { model: 'log' });
  if (verdict instanceof Error) throw verdict;
  const { anomalies, outcome } = verdict;
  return anomalies[0]?.shape ?? outcome;
}

const AB = [append('a', 0), append('b', 5)];
const N2 = { node: 'n2', process: 1 };

describe('the log model', () => {
  it.each<[string, string, Step[]]>([
    ['a node that catches up', 'pass', [...AB, poll(0, ''), poll(0, '0a'), poll(1, '5b'), poll(6, '')]],
    ['a client that turns to another node', 'pass', [...AB, poll(0, ''), poll(0, '0a 5b', { node: 'n2' })]],
    ['a log that nobody read to its end', 'unknown', [...AB, poll(0, '0a')]],
    ['a stale poll that ends an interrupted trial', 'unknown', [...AB, poll(5, '')]],
    ['an empty log', 'vacuous', [append('a', null, { outcome: 'info' }), poll(0, '')]],
    ['a missing start', 'lost-message', [...AB, poll(0, '5b')]],
    ['a missing end', 'lost-message', [...AB, poll(0, '0a'), poll(1, '')]],
    ['a loss on one node', 'lost-message', [...AB, poll(0, '', N2), poll(0, '0a 5b')]],
    ['a gap in one poll', 'skipped-message', [...AB, poll(0, '5b'), poll(0, '0a 5b')]],
    ['a repeated append', 'duplicate-message', [...AB, poll(0, '0a 4b 5b')]],
    ['an offset given twice', 'offset-conflict', [...AB, append('c', 5)]],
    ['a poll in the wrong order', 'reordered-message', [...AB, poll(0, '5b 0a')]],
    ['a poll that starts early', 'reordered-message', [...AB, poll(1, '0a 5b')]],
    ['appends in the wrong order', 'reordered-message', [...AB, append('c', 3), poll(0, '0a 3c 5b')]],
    ['a refused message', 'failed-add-seen', [append('a', null, { outcome: 'fail' }), poll(0, '0a')]],
    ['an invented message', 'never-added', [...AB, poll(0, '0a 1x')]],
    ['a message before its append', 'added-later', [poll(0, '0a'), ...AB]],
  ])('judges %s as %s', (_name, expected, steps) => expect(judgeSteps(steps)).toBe(expected));

  it('finds a committed offset that is too high, even if messages were never polled', () => {
    expect(judgeSteps([...AB, { f: 'list_committed_offsets', value: null, result: 5 }])).toBe('commit-too-high');
  });

  it('refuses histories that it cannot judge', () => {
    expect(() => judgeSteps([append('a', 0), append('a', 1)])).toThrow('unique');
    expect(() => judgeSteps([append('a', null)])).toThrow('an offset');
    expect(() => judgeSteps([{ f: 'poll', value: 0, result: ['a'] }])).toThrow('[[offset, message]');
  });

  it('passes any correct log, and notices any acknowledged message that a final read lacks', async () => {
    const turn = fc.record({
      gap: fc.nat(2),
      fate: fc.constantFrom('ok', 'kept', 'dropped'),
      from: fc.nat(30),
      most: fc.nat(4),
    });
    const property = fc.property(fc.array(turn), (turns) => {
      const offsets = [0];
      const text = (some: number[]): string => some.map((offset) => `${offset}m${offset}`).join(' ');
      const steps = [append('m0', 0)];
      let offset = 0;
      for (const { gap, fate, from, most } of turns) {
        steps.push(poll(from, text(offsets.filter((one) => one >= from).slice(0, most))));
        offset += 1 + gap;
        steps.push(append(`m${offset}`, offset, { outcome: fate === 'ok' ? 'ok' : 'info' }));
        if (fate !== 'dropped') offsets.push(offset);
      }
      const ending = (kept: number[]) => judgeSteps([...steps, poll(0, text(kept)), poll((kept.at(-1) ?? -1) + 1, '')]);
      expect(ending(offsets)).toBe('pass');
      for (const { result } of steps.filter(({ outcome }) => outcome === 'ok'))
        expect(ending(offsets.filter((one) => one !== result))).toMatch(/lost|skipped/);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});
