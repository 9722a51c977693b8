/**
 * Detects unknown status words in the result field of an imported history, and suggests the `--columns` flag that reads
 * them as outcomes. A put returns no text of its own, so if its result is a word that nobody wrote, that may be a
 * status.
 */

import type { Json, Operation } from '../../../operation.ts';
import { returnsFoundValue } from '../../../operation-names.ts';
import { buildAlternative, findPositions, type Suspicion } from '../doubt.ts';
import { type OutcomeMark, sanitiseFieldName, toMarkWord } from '../marks.ts';
import { suspectOutcomeField } from './outcome-field.ts';

const WORDS_MAX = 4;

/** @param field what the imported file calls its result field, such as "output" */
export function suspectStatusInResult(
  field: string,
  operations: readonly Operation[],
  wasWritten: (value: Json) => boolean,
): Suspicion | null {
  const isPutWithUnwrittenResult = (operation: Operation): boolean =>
    operation.f === 'put' &&
    operation.outcome === 'ok' &&
    typeof operation.result === 'string' &&
    !wasWritten(operation.result);
  const positions = findPositions(operations, isPutWithUnwrittenResult);
  const words = new Set(positions.map((at) => operations[at]?.result));
  if (words.size === 0 || words.size > WORDS_MAX) return null;
  const reads = findPositions(operations, (operation) => returnsFoundValue(operation.f) && words.has(operation.result));
  if (reads[0] === undefined) {
    const atCompletion = operations.map((operation) => (isPutWithUnwrittenResult(operation) ? operation.result : null));
    return suspectOutcomeField({ name: field, atInvocation: [], atCompletion }, operations, wasWritten, false);
  }
  // Reads return such a word too, so the whole field holds outcomes. The first read's word is taken for success.
  const value = operations[reads[0]]?.result ?? null;
  const marks = [...words].map(
    (word): OutcomeMark => ({ field, word: toMarkWord(word), meaning: word === value ? 'ok' : 'info' }),
  );
  const { condition, columns } = buildAlternative(marks);
  return {
    field,
    value,
    positions: reads,
    choices: [{ condition, columns: `outcome=${sanitiseFieldName(field)},${columns}` }],
  };
}
