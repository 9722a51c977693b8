/**
 * The search for one key of the kv model whose string grows by appends. Every order of appends gives another state,
 * which defeats memoization. So this runs the general search, but merges what no output tells apart: all strings that
 * nobody will read become one "lost" state (next-target.ts), and writes that nobody saw get the same effect.
 */

import type { Model, Value } from '../model.ts';
import { createGeneralSearch } from '../search/general.ts';
import type { Relaxation, Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { hasSubstringAt } from '../value.ts';
import { LOST_STRING, NextTargetCheck } from './next-target.ts';
import type { StringSemantics } from './semantics.ts';

/** Looking for unseen writes cannot be interrupted, so it stops after this many characters. */
const SCANNED_MAX = 2 ** 26;

/** @returns the search for a history of such operations on one key */
export const createAppendFastPath = <I, O>(
  model: Model<Value, I, O>,
  semantics: StringSemantics<I, O>,
): ((timeline: Timeline<I, O>, relaxation?: Relaxation<Value>) => Search) => {
  const modelWithLostState: Model<Value, I, O> = {
    ...model,
    step(state, input, output) {
      if (state !== LOST_STRING || semantics.appends(input) === undefined) return model.step(state, input, output);
      return semantics.target(input, output) === undefined ? state : undefined;
    },
  };
  return (timeline, relaxation = {}) => {
    const deadEnds = new NextTargetCheck(timeline, semantics, relaxation.optional ?? null);
    const haveAllReturned = timeline.completed === timeline.operations.length;
    const merged = haveAllReturned ? modelWithLostState : mergeUnseenWrites(modelWithLostState, timeline, semantics);
    return createGeneralSearch(merged, timeline, relaxation, deadEnds, 'append-only strings');
  };
};

/**
 * A write whose text is in no answer and no comparison always leads to the lost string, so all such appends have one
 * effect, and all such puts another. They cannot be dropped: one of them may be the reason why a cas was refused.
 */
const mergeUnseenWrites = <I, O>(
  model: Model<Value, I, O>,
  { operations }: Timeline<I, O>,
  semantics: StringSemantics<I, O>,
): Model<Value, I, O> => {
  const seen = operations
    .flatMap(({ input, output }) => semantics.compares(input) ?? semantics.target(input, output) ?? [])
    .filter((text, at, texts) => !hasSubstringAt(texts[at + 1] ?? '', text, 0));
  const length = seen.reduce((sum, text) => sum + text.length, 0);
  let scanned = 0;
  const isUnseen = (piece: string | undefined): boolean => {
    if (piece === undefined || piece === '') return false;
    scanned += length;
    return scanned < SCANNED_MAX && !seen.some((text) => text.includes(piece));
  };
  return {
    ...model,
    effect(input, output) {
      const isBlind = semantics.compares(input) === undefined && semantics.target(input, output) === undefined;
      if (isBlind && isUnseen(semantics.appends(input))) return 'unseen append';
      return isBlind && isUnseen(semantics.resets(input, output)) ? 'unseen put' : model.effect?.(input, output);
    },
  };
};
