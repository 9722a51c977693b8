/** An operation with an error has no answer to judge. But the error may be the store's way to say "nothing" or "no". */

import { groupBy } from '../../lists.ts';
import type { Json, Operation } from '../../operation.ts';
import { hasRole, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { isUnderstood, saysNoAnswer } from '../dialect/words.ts';
import { choiceOf, isLabel, type Suspicion } from './doubt.ts';
import { type Mark, NO_WORD, wordOf } from './marks.ts';
import type { UnreadField } from './sightings.ts';

const WORDS_MAX = 20;

/**
 * @param dropped the positions of the operations that failed, each with whether its record has a value
 * @param isError whether the field is known to hold an error or a status
 */
type WordFinder = (
  field: UnreadField,
  operations: readonly Operation[],
  dropped: ReadonlyMap<number, boolean>,
  isError: boolean,
) => Suspicion | null;

/** Suspects the words that stand on dropped reads, and neither on a write nor on an operation that succeeded. */
export const wordsOnDroppedReads: WordFinder = ({ name: field, answered }, operations, dropped, isError) => {
  const wordAt = (at: number): string => wordOf(answered[at], operations[at]?.key);
  const isStrange = (value: Json = null): boolean =>
    typeof value === 'string' ? !isUnderstood(value) && (isError || !isLabel(value)) : typeof value !== 'object';
  const byWord = groupBy(
    [...dropped.keys()].filter(
      (at) => returnsFoundValue(`${operations[at]?.f}`) && wordAt(at) !== NO_WORD && isStrange(answered[at]),
    ),
    wordAt,
  );
  const ofSuccess = new Set<string>();
  const onUpdates = new Set<string>();
  for (let at = 0; at < operations.length && byWord.size > 0; at++) {
    const { f, outcome } = operations[at] as Operation;
    const word = wordAt(at);
    // An outcome has one word for success, or none. A serial number has many.
    if (outcome === 'ok' && word !== NO_WORD && ofSuccess.add(word).size > 1) return null;
    if (outcome === 'ok' || putsValue(f)) byWord.delete(word);
    else if (!returnsFoundValue(f)) onUpdates.add(word);
  }
  const marks = [...byWord].slice(0, WORDS_MAX).map(
    ([word, positions]): Mark => ({
      meaning: positions.some((at) => dropped.get(at)) ? 'ok' : 'absent',
      field,
      word,
      functions: onUpdates.has(word) ? [...new Set(positions.map((at) => `${operations[at]?.f}`))] : undefined,
    }),
  );
  const positions = [...byWord.values()].flat();
  if (positions[0] === undefined) return null;
  return { field, value: answered[positions[0]] ?? null, positions, choices: [choiceOf(marks)] };
};

const tries = hasRole('tries');
/** The store may have turned the request down, or a promise was rejected for a timeout. */
const REJECTED = /\b(?:err)?(?:rejected|denied|declined)\b/;

/** Suspects the words that stand only on failed swaps and lock requests, and "rejected" on any update. */
export const wordsOnDroppedUpdates: WordFinder = ({ name: field, answered }, operations, dropped, isError) => {
  const wordAt = (at: number): string => wordOf(answered[at], operations[at]?.key);
  const isSuspect = (at: number): boolean => {
    const [{ f, outcome }, value = null] = [operations[at] as Operation, answered[at]];
    if (typeof value === 'object' || value === '' || saysNoAnswer(String(value))) return false;
    return tries(f)
      ? isError || !isLabel(value)
      : outcome === 'info' && !returnsFoundValue(f) && REJECTED.test(wordAt(at));
  };
  const byWord = groupBy([...dropped.keys()].filter(isSuspect), wordAt);
  const ofSuccess = new Set<string>();
  const onOthers = new Set<string>();
  for (let at = 0; at < operations.length && byWord.size > 0; at++) {
    const { f, outcome } = operations[at] as Operation;
    const word = wordAt(at);
    if (!isError && outcome === 'ok' && word !== NO_WORD && ofSuccess.add(word).size > 1) return null;
    if (!tries(f)) onOthers.add(word);
    if (outcome === 'ok' || (!dropped.has(at) && !REJECTED.test(word))) byWord.delete(word);
  }
  const words = [...byWord.keys()].filter((word) => !onOthers.has(word) || REJECTED.test(word)).slice(0, WORDS_MAX);
  const positions = words.flatMap((word) => byWord.get(word) ?? []);
  if (positions[0] === undefined) return null;
  const answers = choiceOf(words.map((word) => ({ field, word, meaning: onOthers.has(word) ? 'fail' : 'refused' })));
  const unknown = choiceOf(words.map((word) => ({ field, word, meaning: 'info' })));
  // A failure that is known to be definite stays so.
  const isOpen = positions.every((at) => operations[at]?.outcome === 'info');
  const choices = isOpen ? [answers, { ...unknown, stricter: answers }] : [answers];
  return { field, value: answered[positions[0]] ?? null, positions, choices };
};
