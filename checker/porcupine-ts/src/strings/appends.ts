/**
 * The linearizability search for one key of the kv model whose string grows by appends. Every order of appends gives
 * another state, which defeats memoization. But if appends of "a" and "b" are overwritten before any read, "ab" and
 * "ba" are equivalent. So this runs the general search with two reductions: all strings that nobody will read become
 * the one state LOST_STRING (next-target.ts detects them), and writes that nobody saw become interchangeable.
 *
 * Soundness rests on three assumptions:
 *
 * 1. The string changes only by gaining an operation's `appendedText`, or by becoming its `replacementText`.
 * 2. An operation depends on the string only through its `observedText` (the text that its output reveals) or its
 *    `comparedText` (the expected value of a cas).
 * 3. The model treats LOST_STRING as unequal to every value, so no get returns it and no cas matches it.
 */

import type { Model, Value } from '../model.ts';
import { createGeneralSearch } from '../search/general.ts';
import type { Relaxation, Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { hasSubstringAt } from '../value.ts';
import { LOST_STRING, NextTargetCheck } from './next-target.ts';
import type { StringSemantics } from './semantics.ts';

/**
 * Looking for unseen writes cannot be interrupted, so it stops after this many characters. Further writes count as
 * seen, which only costs time.
 */
const SCANNED_CHARACTERS_MAX = 2 ** 26;

/**
 * Returns a function that creates the search for one key's history. Its `relaxation` serves the shrinking of a
 * violation: it can set another initial value, and mark operations that need not take effect.
 */
export const createAppendFastPath = <I, O>(
  model: Model<Value, I, O>,
  semantics: StringSemantics<I, O>,
): ((timeline: Timeline<I, O>, relaxation?: Relaxation<Value>) => Search) => {
  const modelWithLostState: Model<Value, I, O> = {
    ...model,
    step(state, input, output) {
      if (state !== LOST_STRING || semantics.appendedText(input) === undefined) return model.step(state, input, output);
      // An append leaves a lost string lost. It is illegal (undefined) if it returned the new value, since that reads
      // it.
      return semantics.observedText(input, output) === undefined ? state : undefined;
    },
  };
  return (timeline, relaxation = {}) => {
    const lookahead = new NextTargetCheck(timeline, semantics, relaxation.optional ?? null);
    const haveAllReturned = timeline.completed === timeline.operations.length;
    const merged = haveAllReturned ? modelWithLostState : mergeUnseenWrites(modelWithLostState, timeline, semantics);
    return createGeneralSearch(merged, timeline, relaxation, lookahead, 'append-only strings');
  };
};

/**
 * Overrides `effect`, the label by which the search recognises interchangeable operations. A write whose text is in no
 * output and no comparison always leads to the lost string, so all such appends get one label, and all such puts
 * another. They cannot be dropped: one of them may be the reason why a cas was refused.
 */
const mergeUnseenWrites = <I, O>(
  model: Model<Value, I, O>,
  { operations }: Timeline<I, O>,
  semantics: StringSemantics<I, O>,
): Model<Value, I, O> => {
  const seenTexts = operations
    .flatMap(({ input, output }) => semantics.comparedText(input) ?? semantics.observedText(input, output) ?? [])
    // A text that is a prefix of the next one has no substring of its own, so it need not be scanned.
    .filter((text, at, texts) => !hasSubstringAt(texts[at + 1] ?? '', text, 0));
  const seenCharacters = seenTexts.reduce((sum, text) => sum + text.length, 0);
  let scannedCharacters = 0;
  const isUnseen = (writtenText: string | undefined): boolean => {
    if (writtenText === undefined || writtenText === '') return false;
    scannedCharacters += seenCharacters;
    return scannedCharacters < SCANNED_CHARACTERS_MAX && !seenTexts.some((text) => text.includes(writtenText));
  };
  return {
    ...model,
    effect(input, output) {
      const isBlind =
        semantics.comparedText(input) === undefined && semantics.observedText(input, output) === undefined;
      if (isBlind && isUnseen(semantics.appendedText(input))) return 'unseen append';
      return isBlind && isUnseen(semantics.replacementText(input, output))
        ? 'unseen put'
        : model.effect?.(input, output);
    },
  };
};
