/**
 * A put returns no text of its own. If its result is a word that nobody wrote, that may be a status that we do not
 * know.
 */

import type { Json, Operation } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import { choiceOf, positionsOf, type Suspicion } from './doubt.ts';
import { likelyMarks } from './likely-marks.ts';
import { type Mark, plainName, wordOf } from './marks.ts';

const WORDS_MAX = 4;

/** @param field the file's name for the result */
export function likelyStatus(
  field: string,
  operations: readonly Operation[],
  isData: (value: Json) => boolean,
): Suspicion | null {
  const hasWord = (one: Operation): boolean =>
    one.f === 'put' && one.outcome === 'ok' && typeof one.result === 'string' && !isData(one.result);
  const positions = positionsOf(operations, hasWord);
  const words = new Set(positions.map((at) => operations[at]?.result));
  if (words.size === 0 || words.size > WORDS_MAX) return null;
  const reads = positionsOf(operations, (one) => returnsFoundValue(one.f) && words.has(one.result));
  if (reads[0] === undefined) {
    const answered = operations.map((one) => (hasWord(one) ? one.result : null));
    return likelyMarks({ name: field, asked: [], answered }, operations, isData, false);
  }
  const value = operations[reads[0]]?.result ?? null;
  const marks = [...words].map(
    (word): Mark => ({ field, word: wordOf(word), meaning: word === value ? 'ok' : 'info' }),
  );
  const { condition, columns } = choiceOf(marks);
  return {
    field,
    value,
    positions: reads,
    choices: [{ condition, columns: `outcome=${plainName(field)},${columns}` }],
  };
}
