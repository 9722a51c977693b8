import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../../../checker/files/check-history.ts';
import { judge } from '../../../../checker/judge.ts';
import { readHistory } from '../../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../../../history/formats/writers/ndjson.ts';
import { FINAL_READ, type Operation } from '../../../../history/operation.ts';
import { formatOperationLabel } from '../../../../reports/wording.ts';

/** Turns are written as "0+6" (client 0 adds 6), "1=6" (reads 6), "1!6" (a marked read) and "1=?" (a timeout). */
const historyOf = (turns: string): Operation[] =>
  turns.split(' ').map(([process, sign, amount], index) => ({
    index,
    process: Number(process),
    f: sign === '+' ? 'add' : 'read',
    key: null,
    value: sign === '+' ? Number(amount) : sign === '!' ? FINAL_READ : null,
    outcome: amount === '?' ? 'info' : 'ok',
    result: sign === '+' || amount === '?' ? null : Number(amount),
    error: null,
    invokedAt: 2 * index,
    completedAt: 2 * index + 1,
    node: null,
  }));

it.each([
  ['a stale read without a mark', '0+2 1+3 1=3 0!5 1!5', /^pass$/],
  ['a wrong marked read before a right one', '0+2 0!0 0!2', /^violation/],
  ['a client that went on under a new number', '0+2 1=? 0!2 3!2', /^pass$/],
  ['a marked read that was repeated under a new number', '0+2 0!2 1!? 3!2', /^pass$/],
  ['a marked read that timed out', '0+2 0!2 1!?', /^unknown.*process 1/],
  ['a marked read before a change', '0+2 1!2 0+3 0!5', /^unknown.*process 1/],
  ['a client without a marked read', '0+2 1=0 0!2', /^pass.*client 1$/],
  ['a client that was not read again', '0+2 1=0 0+3 0=5', /^unknown.*process 1/],
  ['a client that timed out early and was replaced', '0+2 1=? 0+3 0=5 3=5', /^pass$/],
  ['two that timed out and one replacement', '0+2 2=0 1=? 2=? 0+3 0=5 3=5', /^unknown.*process 1/],
  ['a last read that timed out, without marks', '0+2 1=? 0=2 3=2', /^unknown.*process 1/],
  ['a client that only wrote', '0+2 0+3 1=5', /^pass.*client 0$/],
])('judges %s', async (_name, turns, expected) => {
  const history = {
    operations: historyOf(turns),
    format: 'ndjson',
    initialUnknown: false,
    notes: [],
    lineOf: () => null,
  };
  const { outcome, verdict } = await checkHistory('run', history, { model: 'pn-counter' });
  // Every pass of this model says so.
  const reasons = verdict?.reasons.filter((text) => text !== 'not judged: any read before the final ones');
  expect([outcome, ...(reasons ?? [])].join(' ')).toMatch(expected);
});

it('holds every read to a linearizable model, marked or not', async () => {
  const outcomes = ['0+2 0=2 0!2', '0+2 0=0 0!2', '0+2 0=2 0!0'].map(
    async (turns) => (await judge(historyOf(turns))).outcome,
  );
  expect(await Promise.all(outcomes)).toEqual(['pass', 'violation', 'violation']);
});

it('keeps the mark in exports and labels', async () => {
  const operations = historyOf('0+2 0!2 1!?');
  for (const write of [writeNdjson, writeJepsenEdn])
    expect((await readHistory(Readable.from(write(operations)))).operations).toEqual(operations);
  expect([...writeJepsenEdn(operations)].join('').split('\n')[2]).toMatch(/:value nil, .*:final\? true}$/);
  expect(operations.map(formatOperationLabel)).toEqual(['add 2', 'final read → 2', 'final read ?']);
});
