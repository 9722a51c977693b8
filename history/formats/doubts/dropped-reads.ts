/** A read with an error is not judged. If we do not know the error, it may be the store's way to say that it found nothing. */

import { groupBy } from '../../lists.ts';
import type { Json, Operation } from '../../operation.ts';
import { findsSomething, putsValue } from '../../operation-names.ts';
import { isUnderstood } from '../dialect/words.ts';
import { choiceOf, isLabel, type Suspicion } from './doubt.ts';
import { type Mark, NO_WORD, wordOf } from './marks.ts';
import type { UnreadField } from './sightings.ts';

const WORDS_MAX = 20;

/**
 * Suspects the words of a field that stand on dropped reads, and neither on a write nor on an operation that succeeded.
 * @param dropped the positions of these reads, each with whether its record has a value
 * @param isError whether the field is known to hold an error or a status
 */
export function wordsOnDroppedReads(
  { name: field, answered }: UnreadField,
  operations: readonly Operation[],
  dropped: ReadonlyMap<number, boolean>,
  isError: boolean,
): Suspicion | null {
  const wordAt = (at: number): string => wordOf(answered[at], operations[at]?.key);
  const isStrange = (value: Json = null): boolean =>
    typeof value === 'string' ? !isUnderstood(value) && (isError || !isLabel(value)) : typeof value !== 'object';
  const byWord = groupBy(
    [...dropped.keys()].filter((at) => wordAt(at) !== NO_WORD && isStrange(answered[at])),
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
    else if (!findsSomething(f)) onUpdates.add(word);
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
}
