/**
 * The last resort for a field that does not behave like an outcome: a word that sets a few operations apart from their
 * function.
 */

import { groupBy } from '../../lists.ts';
import type { Json, Operation } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import { choiceOf, isLabel, isSomething, positionsOf, type Suspicion } from './doubt.ts';
import { type Mark, NO_WORD, wordOf } from './marks.ts';
import type { UnreadField } from './sightings.ts';

const WORDS_MAX = 12;
/** At least this share of a function's operations must be alike. */
const USUAL_SHARE = 0.75;

/** @param isData whether some operation wrote this value */
export function rareWords(
  { name: field, answered }: UnreadField,
  operations: readonly Operation[],
  isData: (value: Json) => boolean,
): Suspicion | null {
  const wordAt = (at: number): string => wordOf(answered[at], operations[at]?.key);
  const successful = positionsOf(operations, ({ outcome }) => outcome === 'ok');
  const byFunction = [...groupBy(successful, (at) => `${operations[at]?.f}`)];
  const rare = byFunction.flatMap(([f, all]) =>
    [...groupBy(unusual(all, answered, isData), wordAt)].map(([word, some]) => ({ f, word, some })),
  );
  if (rare.length === 0) return null;
  // A read that returned a value did succeed, so its word is no failure. But reads may not use the field at all.
  const answers = positionsOf(operations, (one) => returnsFoundValue(one.f) && isSomething(one.result));
  const ofAnswers = new Set(answers.map(wordAt));
  const odd = rare.filter(
    ({ f, word }) => !ofAnswers.has(word) || (word === NO_WORD && ofAnswers.size === 1 && !returnsFoundValue(f)),
  );
  const positions = odd.flatMap(({ some }) => some);
  if (positions[0] === undefined || odd.length > WORDS_MAX) return null;
  const marks = odd.map(({ f, word }): Mark => ({ meaning: 'info', field, word, functions: [f] }));
  return { field, value: answered[positions[0]] ?? null, positions, choices: [choiceOf(marks)], needsProof: true };
}

/** Those that lack the usual value. If values differ everywhere, as serial numbers do, those that have none. */
function unusual(all: readonly number[], values: UnreadField['answered'], isData: (value: Json) => boolean): number[] {
  const valueAt = (at: number): Json => values[at] ?? null;
  const areFew = (some: readonly number[]): boolean => some.length <= (1 - USUAL_SHARE) * all.length;
  // Boyer and Moore's vote finds a majority without a table of all values.
  let usual: Json = null;
  let lead: number = 0;
  for (const at of all) {
    if (lead === 0) usual = valueAt(at);
    lead += valueAt(at) === usual ? 1 : -1;
  }
  const others = all.filter((at) => valueAt(at) !== usual);
  const isRising = all.every(
    (at, nth) => typeof values[at] === 'number' && Number(values[at]) >= Number(values[all[nth - 1] ?? at]),
  );
  if (areFew(others) && !isLabel(usual) && !isRising) return others;
  const empty = all.filter((at) => (values[at] ?? '') === '');
  // The first write of a key replaces no value.
  return empty.length > 0 && areFew(empty) && !all.every((at) => !values[at] || isData(valueAt(at))) ? empty : [];
}
