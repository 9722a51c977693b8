/**
 * Sentences that were stored without codes are still understood, and nothing that is recorded today is read that way.
 */

import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { readHistory } from '../../../history/files/read-history.ts';
import { buildVerdictReasons, reasonFor, reasonsOf } from '../../../history/reasons/reason.ts';
import { historySourceOf } from '../../../trial/imported/history-source.ts';

const INTERRUPTED = 'the trial was interrupted before its end';

it('a stored sentence gets its code', () => {
  expect(reasonsOf({ reasons: [INTERRUPTED] })).toMatchObject([{ code: 'interrupted' }]);
});

it("an error or a hint in the same words does not get that sentence's code", () => {
  expect([reasonFor(new Error(INTERRUPTED)), ...reasonsOf(buildVerdictReasons([INTERRUPTED]))]).toMatchObject([
    { code: 'other' },
    { code: 'other' },
  ]);
});

function storedTraits(more: object) {
  const spec = { history: 'h.edn', format: 'jepsen-edn', model: 'auto', operations: 1, ...more };
  return historySourceOf({ spec, workload: null })?.notation?.traits;
}

it('an imported history that was stored with notes only has their traits', () => {
  const untold = '1 operation has no :value that says what was found, taken as nil (the first, read, on line 2)';
  const notes = [
    'the file has no times: the positions of events stand for them',
    'the file seems to be an excerpt, so what the store held at its start is unknown',
    '1 drain is read as 1 dequeue during the drain, in any order',
    untold,
  ];
  expect(storedTraits({ notes })).toEqual({ timeless: true, excerpt: true, drained: true, untold });
});

it('the traits of a history that is imported today do not depend on its notes', async () => {
  const lines = [
    '{:process 0, :type :ok, :f :enqueue, :value 1}',
    '{:process 1, :type :invoke, :f :drain, :value nil}',
    '{:process 1, :type :ok, :f :drain, :value [1]}',
  ];
  const { notation } = await readHistory(Readable.from([lines.join('\n')]));
  expect(storedTraits({ notes: [], notation })).toEqual({ timeless: true, excerpt: true, drained: true });
});
