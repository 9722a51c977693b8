/**
 * The checker learns nothing from the result of an operation that has an error. But in an imported history, an unknown
 * error may be the store's way to say "not found" or "the cas did not match", and dropping it could hide a violation.
 *
 * These detectors find such words (normalised values of a field; NO_WORD if it is empty). They suggest marks:
 * `--columns` entries such as `absent=error:errgone`, which read a word as a result. Labels such as "n2" are not
 * suspects.
 */

import { groupBy } from '../../../lists.ts';
import type { Json, Operation } from '../../../operation.ts';
import { hasRole, putsValue, returnsFoundValue } from '../../../operation-names.ts';
import { isUnderstoodError, saysNoAnswer } from '../../dialect/vocabulary.ts';
import { buildAlternative, isLabel, type Suspicion } from '../doubt.ts';
import { NO_WORD, type OutcomeMark, toMarkWord } from '../marks.ts';
import type { UnreadField } from '../unread-fields.ts';

const WORDS_MAX = 20;

/**
 * @param unexplainedFailures the positions of the operations that failed for no known reason, each with whether its
 * record has a value
 * @param isErrorField whether the field is known to hold an error or a status
 */
type WordDetector = (
  field: UnreadField,
  operations: readonly Operation[],
  unexplainedFailures: ReadonlyMap<number, boolean>,
  isErrorField: boolean,
) => Suspicion | null;

/** Suspects the words that occur on failed reads, and neither on a write nor on an operation that succeeded. */
export const suspectFailedReads: WordDetector = (
  { name: field, atCompletion },
  operations,
  unexplainedFailures,
  isErrorField,
) => {
  const wordAt = (at: number): string => toMarkWord(atCompletion[at], operations[at]?.key);
  const isUnknownWord = (value: Json = null): boolean =>
    typeof value === 'string'
      ? !isUnderstoodError(value) && (isErrorField || !isLabel(value))
      : typeof value !== 'object';
  const byWord = groupBy(
    [...unexplainedFailures.keys()].filter(
      (at) => returnsFoundValue(`${operations[at]?.f}`) && wordAt(at) !== NO_WORD && isUnknownWord(atCompletion[at]),
    ),
    wordAt,
  );
  const wordsOnSuccess = new Set<string>();
  const wordsOnUpdates = new Set<string>();
  for (let at = 0; at < operations.length && byWord.size > 0; at++) {
    const { f, outcome } = operations[at] as Operation;
    const word = wordAt(at);
    // An outcome has one word for success, or none. A serial number has many.
    if (outcome === 'ok' && word !== NO_WORD && wordsOnSuccess.add(word).size > 1) return null;
    if (outcome === 'ok' || putsValue(f)) byWord.delete(word);
    else if (!returnsFoundValue(f)) wordsOnUpdates.add(word);
  }
  const marks = [...byWord].slice(0, WORDS_MAX).map(
    ([word, positions]): OutcomeMark => ({
      meaning: positions.some((at) => unexplainedFailures.get(at)) ? 'ok' : 'absent',
      field,
      word,
      functions: wordsOnUpdates.has(word) ? [...new Set(positions.map((at) => `${operations[at]?.f}`))] : undefined,
    }),
  );
  const positions = [...byWord.values()].flat();
  if (positions[0] === undefined) return null;
  return { field, value: atCompletion[positions[0]] ?? null, positions, choices: [buildAlternative(marks)] };
};

const isConditional = hasRole('tries');
/** Ambiguous: the store may have refused the request, or a JavaScript Promise was rejected by a timeout. */
const REJECTED = /\b(?:err)?(?:rejected|denied|declined)\b/;

/** Suspects the words that occur only on failed cas and lock requests, and "rejected" on any update. */
export const suspectFailedUpdates: WordDetector = (
  { name: field, atCompletion },
  operations,
  unexplainedFailures,
  isErrorField,
) => {
  const wordAt = (at: number): string => toMarkWord(atCompletion[at], operations[at]?.key);
  const isSuspect = (at: number): boolean => {
    const { f, outcome } = operations[at] as Operation;
    const value = atCompletion[at] ?? null;
    if (typeof value === 'object' || value === '' || saysNoAnswer(String(value))) return false;
    return isConditional(f)
      ? isErrorField || !isLabel(value)
      : outcome === 'info' && !returnsFoundValue(f) && REJECTED.test(wordAt(at));
  };
  const byWord = groupBy([...unexplainedFailures.keys()].filter(isSuspect), wordAt);
  const wordsOnSuccess = new Set<string>();
  const wordsOnUnconditional = new Set<string>();
  for (let at = 0; at < operations.length && byWord.size > 0; at++) {
    const { f, outcome } = operations[at] as Operation;
    const word = wordAt(at);
    if (!isErrorField && outcome === 'ok' && word !== NO_WORD && wordsOnSuccess.add(word).size > 1) return null;
    if (!isConditional(f)) wordsOnUnconditional.add(word);
    if (outcome === 'ok' || (!unexplainedFailures.has(at) && !REJECTED.test(word))) byWord.delete(word);
  }
  const words = [...byWord.keys()]
    .filter((word) => !wordsOnUnconditional.has(word) || REJECTED.test(word))
    .slice(0, WORDS_MAX);
  const positions = words.flatMap((word) => byWord.get(word) ?? []);
  if (positions[0] === undefined) return null;
  const asDefinite = buildAlternative(
    words.map((word) => ({ field, word, meaning: wordsOnUnconditional.has(word) ? 'fail' : 'refused' })),
  );
  const asIndeterminate = buildAlternative(words.map((word) => ({ field, word, meaning: 'info' })));
  // A failure that is known to be definite stays so.
  const areAllIndeterminate = positions.every((at) => operations[at]?.outcome === 'info');
  const choices = areAllIndeterminate ? [asDefinite, { ...asIndeterminate, stricter: asDefinite }] : [asDefinite];
  return { field, value: atCompletion[positions[0]] ?? null, positions, choices };
};
