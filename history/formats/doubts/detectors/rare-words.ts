/**
 * The last detector that is tried on an ignored field of an imported history. If a few ok operations have another value
 * there than most operations of their function, it suggests the `--columns` flag that makes them indeterminate. That is
 * weak evidence, so it counts only if such an operation is among the few that show a violation.
 */

import { groupBy } from '../../../lists.ts';
import type { Json, Operation } from '../../../operation.ts';
import { returnsFoundValue } from '../../../operation-names.ts';
import { buildAlternative, findPositions, isLabel, type Suspicion } from '../doubt.ts';
import { NO_WORD, type OutcomeMark, toMarkWord } from '../marks.ts';
import { hasAnswer } from '../no-outcome.ts';
import type { UnreadField } from '../unread-fields.ts';

const WORDS_MAX = 12;
/** At least this share of a function's operations must be alike. */
const USUAL_SHARE = 0.75;

export function suspectRareWords(
  { name: field, atCompletion }: UnreadField,
  operations: readonly Operation[],
  wasWritten: (value: Json) => boolean,
): Suspicion | null {
  // A word is the field's normalised value, or NO_WORD if it is empty.
  const wordAt = (at: number): string => toMarkWord(atCompletion[at], operations[at]?.key);
  const successful = findPositions(operations, ({ outcome }) => outcome === 'ok');
  const byFunction = [...groupBy(successful, (at) => `${operations[at]?.f}`)];
  const rare = byFunction.flatMap(([f, all]) =>
    [...groupBy(findOutliers(all, atCompletion, wasWritten), wordAt)].map(([word, group]) => ({ f, word, group })),
  );
  if (rare.length === 0) return null;
  // An operation that returned data did succeed, so its word is no failure. But reads may not use the field at all.
  const wordsOnAnswers = new Set(findPositions(operations, hasAnswer).map(wordAt));
  const suspects = rare.filter(
    ({ f, word }) =>
      !wordsOnAnswers.has(word) || (word === NO_WORD && wordsOnAnswers.size === 1 && !returnsFoundValue(f)),
  );
  const positions = suspects.flatMap(({ group }) => group);
  if (positions[0] === undefined || suspects.length > WORDS_MAX) return null;
  const marks = suspects.map(({ f, word }): OutcomeMark => ({ meaning: 'info', field, word, functions: [f] }));
  return {
    field,
    value: atCompletion[positions[0]] ?? null,
    positions,
    choices: [buildAlternative(marks)],
    countsOnlyInProof: true,
  };
}

/**
 * The positions that lack the majority value. If values differ everywhere, as serial numbers do, those without a value.
 */
function findOutliers(
  all: readonly number[],
  values: UnreadField['atCompletion'],
  wasWritten: (value: Json) => boolean,
): number[] {
  const valueAt = (at: number): Json => values[at] ?? null;
  const areFew = (group: readonly number[]): boolean => group.length <= (1 - USUAL_SHARE) * all.length;
  // Boyer and Moore's vote finds a majority without a table of all values.
  let majority: Json = null;
  let votes: number = 0;
  for (const at of all) {
    if (votes === 0) majority = valueAt(at);
    votes += valueAt(at) === majority ? 1 : -1;
  }
  const others = all.filter((at) => valueAt(at) !== majority);
  const isRising = all.every(
    (at, nth) => typeof values[at] === 'number' && Number(values[at]) >= Number(values[all[nth - 1] ?? at]),
  );
  // Neither a node name such as "n2" nor a rising counter is an outcome.
  if (areFew(others) && !isLabel(majority) && !isRising) return others;
  const empty = all.filter((at) => (values[at] ?? '') === '');
  // A field that holds only written values is probably the previous value, which is empty on a key's first write.
  return empty.length > 0 && areFew(empty) && !all.every((at) => !values[at] || wasWritten(valueAt(at))) ? empty : [];
}
