/** An oracle that proves nothing would let every verdict through. */

import { describe, expect, it } from 'vitest';
import type { Json } from '../../../history/operation.ts';
import { apply, GARBAGE, INVENTED } from '../store/data-types.ts';
import type { Answer } from '../store/journal.ts';
import { proofsIn } from './proofs.ts';

type Call = readonly [f: string, value?: Json];

/** What a correct store answers to one client. Each answer is marked as wrong, so that only the rules decide. */
function journalOf(calls: readonly Call[]): Answer[] {
  let state: Json = null;
  return calls.map(([f, value = null]) => {
    const [after, result] = apply(state, { f, key: 'k', value });
    state = after;
    return { client: 'a', f, key: 'k', value, result, isWrong: true, isLost: false };
  });
}

const SAMPLES: readonly (readonly [name: string, change: string, values: Json[], question: Call, wrong: Json])[] = [
  ['a stale read', 'write', [1, 2], ['read'], 1],
  ['a lost write', 'write', [1], ['read'], null],
  ['an invented value', 'write', [1], ['read'], INVENTED],
  ['a lost element', 'add', [1, 2], ['read'], [2]],
  ['a lost increment', 'inc', [1, 2], ['read'], 2],
  ['a duplicated append', 'append', ['x '], ['get'], 'x x '],
  ['an offset that is given twice', 'append', [1], ['append', 2], 0],
  ['an ID that is given twice', 'generate', [null], ['generate'], 1],
  ['a lost transaction', 'txn', [[['append', 'x', 1]]], ['txn', [['r', 'x', null]]], [['r', 'x', null]]],
];

describe.each(SAMPLES)('%s', (_, change, values, question, wrong) => {
  const correct = journalOf([...values.map((value): Call => [change, value]), question, question]);
  const answering = (result: Json) => correct.map((one, at) => (at === values.length ? { ...one, result } : one));

  it('is a contradiction, unlike the correct answer', () => {
    expect(proofsIn(answering(wrong)).contradiction).toMatchObject({ f: question[0], result: wrong });
    expect(proofsIn(correct)).toEqual({ contradiction: null, garbage: null });
  });

  it('proves nothing if it may never have arrived', () => {
    expect(proofsIn(answering(wrong).slice(0, -1)).contradiction).toBeNull();
  });

  it('is told apart from garbage', () => {
    expect(proofsIn(answering(GARBAGE))).toMatchObject({ contradiction: null, garbage: { result: GARBAGE } });
  });
});

it('excuses a stale read that may have overlapped the write', () => {
  const journal = journalOf([['write', 1], ['write', 2], ['read'], ['read']]);
  const overlapping = journal.map((one) => (one.f === 'read' ? { ...one, client: 'b', result: 1 } : one));
  expect(proofsIn(overlapping).contradiction).toBeNull();
});
